package io.trino.sql.planner.iterative.rule;

import io.trino.matching.Captures;
import io.trino.matching.Pattern;
import io.trino.sql.planner.iterative.Rule;
import io.trino.sql.planner.plan.JoinNode;

/** Switches off Trino's rule of this name, which loses the single row of a full join's side if nothing matches it. */
public class ReplaceRedundantJoinWithSource implements Rule<JoinNode> {
    @Override
    public Pattern<JoinNode> getPattern() {
        return Pattern.typeOf(JoinNode.class);
    }

    @Override
    public Result apply(JoinNode join, Captures captures, Context context) {
        return Result.empty();
    }
}
