package io.millrace.values.type.dynamic;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DataTypeParser;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.geo.GeoKind;
import io.millrace.values.type.nothing.NothingType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A value of one of the {@code members}, or NULL.
 *
 * @param members sorted by name; binary formats name a member by its place
 */
public record VariantType(List<DataType> members) implements MixedType {
    /** The place that stands for NULL. */
    public static final int NULL_PLACE = 255;
    public static final VariantType GEOMETRY = new VariantType(Stream.of(GeoKind.values()).map(GeoKind::type).toList());

    public VariantType {
        members = members.stream()
                .filter(type -> type != NothingType.NOTHING)
                .map(VariantType::asMember)
                .distinct()
                .sorted(Comparator.comparing(type -> type.text().getBytes(StandardCharsets.UTF_8),
                        Arrays::compareUnsigned))
                .toList();
        if (members.isEmpty() || members.size() > NULL_PLACE) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "A Variant needs 1 to " + NULL_PLACE + " types, not " + members.size());
        }
    }

    /** As it comes back from its code, which has no Nested. */
    private static DataType asMember(DataType type) {
        if (type.isNullable() || type instanceof MixedType) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Type " + type.text() + " is not allowed inside Variant");
        }
        return withoutNested(TypeCodes.requireCode(type.valueType()));
    }

    private static DataType withoutNested(DataType type) {
        return type.mapInnerTypes(VariantType::withoutNested);
    }

    /** The Variant that holds the values of all these types, which may be Nullable or Variants. */
    public static VariantType holding(Collection<DataType> types) {
        return new VariantType(types.stream()
                .flatMap(type -> type instanceof VariantType v ? v.members.stream()
                        : Stream.of(TypeTraits.withoutNullable(type)))
                .toList());
    }

    static DataType parse(DataTypeParser parser) {
        List<DataType> members = new ArrayList<>();
        if (parser.skip('(')) {
            for (boolean more = true; more && !parser.peek(')'); more = parser.comma()) {
                members.add(parser.type());
            }
            parser.close();
        }
        return new VariantType(members);
    }

    /** The member that is {@code type}, with or without Nullable and LowCardinality; null if there is none. */
    public @Nullable DataType findMember(DataType type) {
        DataType exact = withoutNested(TypeTraits.withoutNullable(type));
        return members.contains(exact) ? exact
                : members.stream()
                        .filter(member -> TypeTraits.plain(member).equals(TypeTraits.plain(type)))
                        .findFirst()
                        .orElse(null);
    }

    /** Whether each value of the type is a value of this one. */
    public boolean holds(DataType type) {
        return type instanceof VariantType other ? members.containsAll(other.members)
                : NothingType.isNothing(type) || findMember(type) != null;
    }

    /** For each group the place of its type, or {@link #NULL_PLACE}. */
    public int[] places(DynamicGroups groups) {
        return IntStream.range(0, groups.size())
                .map(group -> groups.isNull(group) ? NULL_PLACE : members.indexOf(groups.type(group)))
                .toArray();
    }

    @Override
    public List<DataType> argumentTypes() {
        return members;
    }

    @Override
    public String text() {
        return equals(GEOMETRY) ? "Geometry"
                : members.stream().map(DataType::text).collect(Collectors.joining(", ", "Variant(", ")"));
    }

    @Override
    public ValueReader newReader(ReadContext context, ColumnBuilder to) {
        return new VariantReader(context, to, this);
    }

    @Override
    public ValueWriter newWriter(FormatSettings settings) {
        return new DynamicWriter(this, settings);
    }

    @Override
    public @Nullable DataType commonType(List<DataType> types, Function<List<DataType>, DataType> common) {
        return types.stream().allMatch(this::holds) ? this : null;
    }
}
