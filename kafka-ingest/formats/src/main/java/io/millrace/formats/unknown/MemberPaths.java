package io.millrace.formats.unknown;

import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.tuple.TupleType;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Follows paths such as {@code payload.after.email} through named Tuples. Pure. */
public final class MemberPaths {
    private MemberPaths() {}

    /** The type of the column, or of the element, with this path. */
    public static Optional<DataType> typeAt(List<Field> fields, String path) {
        return fields.stream()
                .flatMap(field -> (path.equals(field.name()) ? Optional.of(field.type())
                        : path.startsWith(field.name() + ".")
                                ? typeAt(membersOf(field.type()), path.substring(field.name().length() + 1))
                                : Optional.<DataType> empty())
                        .stream())
                .findFirst();
    }

    /** None unless it is a named Tuple. */
    public static List<Field> membersOf(DataType type) {
        return TypeTraits.plain(type) instanceof TupleType tuple ? IntStream.range(0, tuple.names().size())
                .mapToObj(i -> new Field(tuple.names().get(i), tuple.elements().get(i)))
                .toList() : List.of();
    }
}
