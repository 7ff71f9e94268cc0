package io.millrace.sql.join;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.plan.AsofCondition;
import io.millrace.sql.plan.Equality;
import io.millrace.sql.plan.JoinNode;
import io.millrace.values.column.Column;
import io.millrace.values.type.Columns;
import java.time.ZoneId;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A join as seen from the side that streams by: a RIGHT JOIN is a LEFT one here. Immutable. */
public final class JoinShape {
    private final JoinNode node;
    private final JoinSide stream;
    private final JoinSide held;
    private final List<List<Equality>> alternatives;
    private final ZoneId zone;

    public JoinShape(JoinNode node, ZoneId zone) {
        AsofCondition asof = node.asof();
        JoinSide left = new JoinSide(node.left(), node.leftKeys(), asof == null ? null : asof.left());
        JoinSide right = new JoinSide(node.right(), node.rightKeys(), asof == null ? null : asof.right());
        this.node = node;
        this.stream = node.kind().isSwapped() ? right : left;
        this.held = node.kind().isSwapped() ? left : right;
        this.zone = zone;
        Bound condition = node.pairCondition();
        this.alternatives = condition == null || condition.isVolatile() ? List.of()
                : Equality.ofAlternatives(condition, stream.layout()::has, held.layout()::has);
    }

    /** Of the condition on pairs; the first side of each equality is the stream. */
    List<List<Equality>> alternatives() {
        return alternatives;
    }

    /** How many times the memory of a table without alternatives one with them may need. */
    int memoryFactor() {
        return 1 + alternatives.size();
    }

    ZoneId zone() {
        return zone;
    }

    public JoinSide stream() {
        return stream;
    }

    public JoinSide held() {
        return held;
    }

    /** What decides, besides the plan of the {@link #held} side, how its rows are indexed. */
    public List<Object> buildTerms() {
        AsofCondition asof = node.asof();
        return List.of(kind(), held.keyPositions(), held.asofPosition(), asof != null && asof.looksBack());
    }

    JoinNode.Kind kind() {
        return node.kind().fromStream();
    }

    Layout layout() {
        return node.layout();
    }

    @Nullable
    Bound pairCondition() {
        return node.pairCondition();
    }

    @Nullable
    AsofCondition asof() {
        return node.asof();
    }

    /** Whether the first match of a row of the stream is all that counts. */
    boolean stopsAtFirstMatch() {
        return switch (kind()) {
            case INNER_ANY, LEFT_ANY, LEFT_SEMI, LEFT_ANTI -> true;
            default -> false;
        };
    }

    /** Whether only the query's own thread may try pairs, and only once. */
    boolean isVolatile() {
        Bound condition = node.pairCondition();
        return condition != null && condition.isVolatile();
    }

    /** Makes the output's columns by position, each when it is asked for. The keys behind both sides are {@code keys}. */
    IntFunction<Column> columns(Batch streamed, UnaryOperator<Column> ofStream, Batch table,
            UnaryOperator<Column> ofTable, IntFunction<Column> keys) {
        boolean isSwapped = node.kind().isSwapped();
        int leftCount = (isSwapped ? held : stream).shownCount();
        int bothCount = held.shownCount() + stream.shownCount();
        return position -> {
            if (position >= bothCount) {
                return keys.apply(position - bothCount);
            }
            int own = position < leftCount ? position : position - leftCount;
            return (position < leftCount) == isSwapped ? ofTable.apply(table.columns().get(own))
                    : ofStream.apply(streamed.columns().get(own));
        };
    }

    Batch output(IntFunction<Column> columns, int rowCount) {
        return new Batch(layout(), IntStream.range(0, layout().size()).mapToObj(position -> {
            Bound.Slot slot = layout().slots().get(position);
            return node.unread().contains(slot) ? Columns.defaults(slot.type(), rowCount) : columns.apply(position);
        }).toList(), rowCount);
    }
}
