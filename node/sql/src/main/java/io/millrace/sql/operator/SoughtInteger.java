package io.millrace.sql.operator;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.number.NumberType;
import java.util.List;
import java.util.stream.Stream;

/** A value that a scanned column must have for a row to pass a filter. A granule without it need not be decoded. */
record SoughtInteger(int column, long value) {
    /** From the terms {@code column = constant} of a condition over the scan's own rows. */
    static List<SoughtInteger> in(Bound condition, Layout scanned) {
        if (!(condition instanceof Bound.Call call)) {
            return List.of();
        }
        List<Bound> sides = call.arguments();
        return switch (call.function().name()) {
            case "and" -> sides.stream().flatMap(term -> in(term, scanned).stream()).toList();
            case "equals" -> Stream
                    .concat(of(sides.getFirst(), sides.getLast(), scanned),
                            of(sides.getLast(), sides.getFirst(), scanned))
                    .toList();
            default -> List.of();
        };
    }

    private static Stream<SoughtInteger> of(Bound column, Bound value, Layout scanned) {
        return column instanceof Bound.Slot slot && value instanceof Bound.Constant constant && isInteger(slot)
                && isInteger(constant)
                        ? Stream.of(new SoughtInteger(scanned.positionOf(slot.id()),
                                LongInput.of(constant.value(), constant.type()).at(0)))
                        : Stream.empty();
    }

    private static boolean isInteger(Bound value) {
        return value.type() instanceof NumberType number && !number.isFloating();
    }
}
