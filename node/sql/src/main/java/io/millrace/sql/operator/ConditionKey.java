package io.millrace.sql.operator;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.CallOrigin;
import io.millrace.sql.expression.Fingerprints;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.function.Trait;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Names a condition for the query condition cache. Conditions with one text give the same outcome for the same values, in any query.
 *
 * @param columns of the scan, in the order in which the text numbers them
 */
record ConditionKey(String text, List<Integer> columns) {
    /** Hashing a larger set or constant for each query may cost more than it saves. */
    private static final long MOST_VALUE_BYTES = 64 << 10;

    /** Within a quarter of an hour, the date changes in no zone. */
    static final int DATE_HOLDS_SECONDS = 900;

    /** Empty if the outcome may depend on more than the row, as with a dictionary. */
    static Optional<ConditionKey> of(Bound condition, Layout scanned, QueryContext context) {
        if (Parts.any(condition, part -> !isNameable(part))) {
            return Optional.empty();
        }
        List<Bound.Slot> slots = List.copyOf(Parts.slotsOf(List.of(condition)));
        Fingerprints names = new Fingerprints(slot -> slots.indexOf(slot) + " " + slot.declaredType().text());
        List<String> circumstances = new ArrayList<>(List.of(context.serverZone().getId()));
        Parts.each(condition, part -> {
            if (part instanceof Bound.Call call && call.origin() instanceof CallOrigin.BuiltIn origin) {
                new TreeMap<>(origin.settings().texts()).forEach((name, text) -> circumstances.add(name + "=" + text));
                circumstances.add(call.function().name());
            }
        });
        if (Parts.any(condition, ConditionKey::mayParseTime)) {
            circumstances.add(Long.toString(context.now().getEpochSecond() / DATE_HOLDS_SECONDS));
        }
        return Optional.of(new ConditionKey(names.of(condition, circumstances),
                slots.stream().map(slot -> scanned.positionOf(slot.id())).toList()));
    }

    /** A time that is written without its year gets one from today's date. So whatever makes more than a truth or a text of a text counts. */
    static boolean mayParseTime(Bound part) {
        DataType result = TypeTraits.plain(part.type());
        return part instanceof Bound.Call call && result != NumberType.UINT8 && !StringType.isStringLike(result)
                && call.arguments()
                        .stream()
                        .anyMatch(argument -> !(argument instanceof Bound.Constant) && TypeTraits
                                .contains(argument.type(),
                                        type -> StringType.isStringLike(type) || type instanceof SchemalessType));
    }

    private static boolean isNameable(Bound part) {
        return switch (part) {
            case Bound.Slot _,Bound.Parameter _,Bound.HigherOrder _ -> true;
            case Bound.Constant constant -> constant.value().sizeBytes() <= MOST_VALUE_BYTES;
            case Bound.Membership in -> IntStream.range(0, in.values().size())
                    .allMatch(i -> in.set().values(i).sizeBytes() <= MOST_VALUE_BYTES);
            case Bound.Call call -> !call.function().has(Trait.VOLATILE) && !call.function().has(Trait.PER_QUERY)
                    && (call.origin() instanceof CallOrigin.BuiltIn || call.origin() instanceof CallOrigin.Converted);
        };
    }
}
