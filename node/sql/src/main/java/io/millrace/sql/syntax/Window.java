package io.millrace.sql.syntax;

import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What stands after OVER, or in the WINDOW clause.
 *
 * @param base the named window that this one is or extends
 * @param isBare whether it is only that name, without parentheses
 */
public record Window(@Nullable String base, boolean isBare, List<Expression> partitionBy, List<Query.OrderBy> orderBy,
        @Nullable Extent frame) {
    public Window {
        partitionBy = List.copyOf(partitionBy);
        orderBy = List.copyOf(orderBy);
    }

    /** An element of the WINDOW clause. */
    public record Definition(String name, Window window) {}

    /** {@code ROWS} or {@code RANGE BETWEEN start AND end}. */
    public record Extent(boolean isRange, Edge start, Edge end) {}

    /** @param offset null for UNBOUNDED and CURRENT ROW */
    public record Edge(Side side, @Nullable Expression offset) {
        public static final Edge CURRENT_ROW = new Edge(Side.CURRENT, null);

        private Edge map(UnaryOperator<Expression> change) {
            return offset == null ? this : new Edge(side, change.apply(offset));
        }

        private String text(Function<Expression, String> writer) {
            return side == Side.CURRENT ? "CURRENT ROW"
                    : (offset == null ? "UNBOUNDED" : writer.apply(offset)) + " " + side;
        }
    }

    /** Seen from the current row, in order. */
    public enum Side {
        PRECEDING, CURRENT, FOLLOWING
    }

    /** A copy with each expression changed. */
    public Window map(UnaryOperator<Expression> change) {
        return new Window(base, isBare, partitionBy.stream().map(change).toList(),
                orderBy.stream().map(by -> by.map(change)).toList(),
                frame == null ? null : new Extent(frame.isRange(), frame.start().map(change), frame.end().map(change)));
    }

    /** The expressions of PARTITION BY and ORDER BY. */
    public List<Expression> keys() {
        return Stream.concat(partitionBy.stream(), orderBy.stream().map(Query.OrderBy::expression)).toList();
    }

    String text(Function<Expression, String> writer) {
        StringJoiner out = isBare ? new StringJoiner(" ") : new StringJoiner(" ", "(", ")");
        if (base != null) {
            out.add(SqlText.identifier(base));
        }
        if (!partitionBy.isEmpty()) {
            out.add("PARTITION BY").add(partitionBy.stream().map(writer).collect(Collectors.joining(", ")));
        }
        if (!orderBy.isEmpty()) {
            out.add("ORDER BY")
                    .add(orderBy.stream()
                            .map(by -> writer.apply(by.expression()) + by.directionText())
                            .collect(Collectors.joining(", ")));
        }
        if (frame != null) {
            out.add(frame.isRange() ? "RANGE" : "ROWS")
                    .add("BETWEEN")
                    .add(frame.start().text(writer))
                    .add("AND")
                    .add(frame.end().text(writer));
        }
        return out.toString();
    }
}
