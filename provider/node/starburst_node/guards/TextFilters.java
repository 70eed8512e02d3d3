import com.facebook.presto.common.predicate.*;
import com.facebook.presto.spi.*;
import java.util.HashMap;
import java.util.List;

/** Keeps ranges of text from a database, whose collation would drop rows that match. The engine filters them instead. */
final class TextFilters extends Guard {
    TextFilters() {
        super("getTableLayout");
    }

    @Override
    boolean watches(Call call) {
        return call.name().startsWith("getTableLayout") && call.indexOf(Constraint.class) >= 0;
    }

    @Override
    @SuppressWarnings("unchecked")
    void check(Call call) throws Throwable {
        TupleDomain<ColumnHandle> filter = call.argument(Constraint.class).getSummary();
        if (filter.isNone()) {
            return;
        }
        var kept = new HashMap<>(filter.getDomains().get());
        kept.values().removeIf(TextFilters::hasRangeOfText);
        call.arguments[call.indexOf(Constraint.class)] = new Constraint<>(TupleDomain.withColumnDomains(kept));
        Object result = call.proceed();
        var layout = (ConnectorTableLayoutResult) (result instanceof List ? ((List<?>) result).get(0) : result);
        var unfiltered = new ConnectorTableLayoutResult(layout.getTableLayout(), filter);
        call.answer(result instanceof List ? List.of(unfiltered) : unfiltered);
    }

    private static boolean hasRangeOfText(Domain domain) {
        return domain.getType().getTypeSignature().getBase().endsWith("char") && !domain.getValues().isAll()
                && !domain.getValues().getRanges().getOrderedRanges().stream().allMatch(Range::isSingleValue);
    }
}
