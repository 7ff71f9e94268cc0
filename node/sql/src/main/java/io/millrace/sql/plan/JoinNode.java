package io.millrace.sql.plan;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A hash join: the right side is read whole, then the left side streams by (the other way round for RIGHT).
 *
 * @param leftKeys as many as {@code rightKeys}, of the same types; empty for CROSS
 * @param pairCondition what two rows must fulfil besides equal keys, over both sides' slots; null when that is all
 * @param asof chooses the one match of LEFT_ANY (for ASOF LEFT JOIN) or LEFT_SEMI (for ASOF JOIN); null in other joins
 * @param layout slots of the left side, then of the right, then perhaps one per key (the joined value, as USING shows it)
 * @param unread slots of the layout that no step above reads, and that may therefore have any values
 */
public record JoinNode(PlanNode left, PlanNode right, List<Bound> leftKeys, List<Bound> rightKeys,
        @Nullable Bound pairCondition, @Nullable AsofCondition asof, Kind kind, Layout layout,
        Set<Bound.Slot> unread) implements PlanNode {

    /** Which rows come out. ANY: at most one match per row; SEMI: rows with a match; ANTI: rows without one. */
    public enum Kind {
        INNER, INNER_ANY, LEFT, LEFT_ANY, LEFT_SEMI, LEFT_ANTI, RIGHT, RIGHT_ANY, RIGHT_SEMI, RIGHT_ANTI, FULL, CROSS;

        /** Whether the left side is the one that is held in memory. */
        public boolean isSwapped() {
            return this == RIGHT || this == RIGHT_ANY || this == RIGHT_SEMI || this == RIGHT_ANTI;
        }

        /** Whether rows of the stream come out that have no match. */
        public boolean keepsUnmatched() {
            return this == LEFT || this == LEFT_ANY || this == LEFT_ANTI || this == FULL;
        }

        /** Whether rows of the right side come out that have no match. */
        public boolean keepsUnmatchedRight() {
            return this == RIGHT || this == RIGHT_ANY || this == RIGHT_ANTI || this == FULL;
        }

        /** Whether rows of the left side may go before the join that a filter behind it refuses. */
        public boolean takesFilterOfLeft() {
            return !isSwapped() && this != INNER_ANY && this != FULL;
        }

        public boolean takesFilterOfRight() {
            return isSwapped() || this == INNER || this == CROSS;
        }

        /** The same, seen from the side that streams by. */
        public Kind fromStream() {
            return switch (this) {
                case RIGHT -> LEFT;
                case RIGHT_ANY -> LEFT_ANY;
                case RIGHT_SEMI -> LEFT_SEMI;
                case RIGHT_ANTI -> LEFT_ANTI;
                default -> this;
            };
        }
    }

    public JoinNode(PlanNode left, PlanNode right, List<Bound> leftKeys, List<Bound> rightKeys,
            @Nullable Bound pairCondition, @Nullable AsofCondition asof, Kind kind, Layout layout) {
        this(left, right, leftKeys, rightKeys, pairCondition, asof, kind, layout, Set.of());
    }

    public JoinNode {
        unread = Set.copyOf(unread);
        leftKeys = List.copyOf(leftKeys);
        rightKeys = List.copyOf(rightKeys);
        if (leftKeys.size() != rightKeys.size()) {
            throw new IllegalArgumentException("leftKeys=" + leftKeys.size() + " rightKeys=" + rightKeys.size());
        }
        if (pairCondition != null && (kind == Kind.INNER_ANY || kind == Kind.CROSS)) {
            throw new IllegalArgumentException("a condition on pairs of " + kind);
        }
    }

    @Override
    public List<PlanNode> inputs() {
        return List.of(left, right);
    }

    @Override
    public List<Bound> expressions() {
        return Stream.of(leftKeys, rightKeys, Stream.ofNullable(pairCondition).toList(),
                asof == null ? List.<Bound> of() : List.of(asof.left(), asof.right())).flatMap(List::stream).toList();
    }
}
