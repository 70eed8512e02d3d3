package io.trino.sql.ir.optimizer.rule;

import io.trino.Session;
import io.trino.sql.PlannerContext;
import io.trino.sql.ir.Expression;
import io.trino.sql.ir.optimizer.IrOptimizerRule;
import io.trino.sql.planner.Symbol;
import io.trino.sql.planner.SymbolAllocator;
import java.util.Map;
import java.util.Optional;

/**
 * Takes the name of one of Trino's rules for expressions, and does nothing. Each release uses one of the constructors, and
 * one of the methods.
 */
public class DisabledRule implements IrOptimizerRule {
    public DisabledRule() {}

    public DisabledRule(PlannerContext context) {}

    public Optional<Expression> apply(Expression expression, Session session, Map<Symbol, Expression> bindings) {
        return Optional.empty();
    }

    public Optional<Expression> apply(Expression expression, Session session, SymbolAllocator symbols, Map<Symbol, Expression> bindings) {
        return Optional.empty();
    }
}
