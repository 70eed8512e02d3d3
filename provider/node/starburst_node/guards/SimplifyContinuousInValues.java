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
 * Switches off Trino's rule of this name, which makes `k IN (NULL, 2, 3)` true where k is NULL. Each release uses one of
 * the constructors, and one of the methods.
 */
public class SimplifyContinuousInValues implements IrOptimizerRule {
    public SimplifyContinuousInValues() {}

    public SimplifyContinuousInValues(PlannerContext context) {}

    public Optional<Expression> apply(Expression expression, Session session, Map<Symbol, Expression> bindings) {
        return Optional.empty();
    }

    public Optional<Expression> apply(Expression expression, Session session, SymbolAllocator symbols, Map<Symbol, Expression> bindings) {
        return Optional.empty();
    }
}
