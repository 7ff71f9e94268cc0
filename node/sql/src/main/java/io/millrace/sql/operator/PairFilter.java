package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.function.logic.LogicFunctions;
import io.millrace.sql.plan.JoinNode;

/**
 * Tries a further condition on pairs of rows whose keys agree. A row of the stream whose pairs all fail it counts as one without a
 * match. Pairs come row after row, but a row's may be cut by the end of a batch. Owned by one join.
 */
final class PairFilter {
    private final Bound condition;
    private final JoinNode.Kind kind;
    private boolean rowPassed;

    PairFilter(Bound condition, JoinNode.Kind kind) {
        this.condition = condition;
        this.kind = kind;
    }

    /**
     * Puts the pairs that come out in front, each row without one as a pair with -1.
     *
     * @param pairs the rows of both sides, where a match of -1 has defaults
     * @param matched set for each row of the held side that a pair of it passed
     * @param rowEnds whether the last pair is its row's last
     * @return how many come out
     */
    int keep(Batch pairs, int[] streamRows, int[] matches, boolean[] matched, boolean rowEnds) {
        int n = pairs.rowCount();
        byte[] truths = LogicFunctions.truths(new Evaluator(pairs).evaluate(condition), condition.type(), n);
        int kept = 0;
        for (int i = 0; i < n; i++) {
            int streamRow = streamRows[i];
            int match = matches[i];
            boolean last = i + 1 < n ? streamRows[i + 1] != streamRow : rowEnds;
            boolean out = false;
            if (match >= 0 && truths[i] == 1) {
                matched[match] = true;
                out = kind != JoinNode.Kind.LEFT_ANTI && !(rowPassed && isAny());
                rowPassed = true;
            } else if (last && !rowPassed && kind.keepsUnmatched()) {
                match = -1;
                out = true;
            }
            rowPassed &= !last;
            if (out) {
                streamRows[kept] = streamRow;
                matches[kept++] = match;
            }
        }
        return kept;
    }

    private boolean isAny() {
        return kind == JoinNode.Kind.LEFT_ANY || kind == JoinNode.Kind.LEFT_SEMI;
    }
}
