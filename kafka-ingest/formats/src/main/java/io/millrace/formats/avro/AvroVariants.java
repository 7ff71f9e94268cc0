package io.millrace.formats.avro;

import io.millrace.values.column.Shape;
import io.millrace.values.input.TypedInput;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.dynamic.MemberPacker;
import io.millrace.values.type.dynamic.VariantType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.tuple.TupleType;
import io.millrace.values.type.uuid.UuidType;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Chooses the member of a Variant for one branch of a union, or for a value that is in no union. */
final class AvroVariants {
    private AvroVariants() {}

    /** Compiles the step for the member that suits the value best. */
    static AvroStep step(AvroType from, AvroSlot slot, AvroCompiler compiler, AvroColumns columns) {
        List<DataType> members = ((VariantType) slot.plainType()).members();
        DataType member = Stream.concat(ofLogicalType(from.meaning()), ofKind(from))
                .flatMap(wanted -> members.stream().filter(each -> wanted.test(TypeTraits.plain(each))))
                .findFirst()
                .orElseThrow(() -> slot.mismatch(from));
        MemberPacker packer = new MemberPacker(member);
        TypedInput input = new TypedInput(slot.name(), TypeTraits.withoutLowCardinality(member),
                columns.settings.with(FormatSetting.INPUT_FORMAT_NULL_AS_DEFAULT, "1"), packer.begin());
        AvroStep value = compiler.value(from, new AvroSlot(slot.name(), input));
        ByteSink packed = new ByteSink(64);
        return in -> {
            columns.pending.add(packer.begin());
            value.read(in);
            columns.pending.removeLast();
            packed.clear();
            packer.end(packed);
            slot.input().putStored(packed.array(), 0, packed.length());
        };
    }

    private static Stream<Predicate<DataType>> ofLogicalType(String name) {
        return switch (name) {
            case "date" -> Stream.of(DateType.class::isInstance);
            case "decimal" -> Stream.of(DecimalType.class::isInstance);
            case "uuid" -> Stream.of(UuidType.class::isInstance);
            default ->
                name.contains("timestamp") ? Stream.of(DateTime64Type.class::isInstance, DateTimeType.class::isInstance)
                        : Stream.empty();
        };
    }

    private static Stream<Predicate<DataType>> ofKind(AvroType from) {
        return switch (from.kind) {
            case BOOLEAN -> Stream.of(BoolType.BOOL::equals, NumberType.UINT8::equals);
            case INT -> Stream.of(NumberType.INT32::equals, NumberType.INT64::equals, DataType::isWholeNumber,
                    NumberType.FLOAT64::equals);
            case LONG -> Stream.of(NumberType.INT64::equals, NumberType.UINT64::equals, DataType::isWholeNumber);
            case FLOAT -> Stream.of(NumberType.FLOAT32::equals, NumberType.FLOAT64::equals);
            case DOUBLE -> Stream.of(NumberType.FLOAT64::equals);
            case BYTES, STRING -> Stream.of(StringType.STRING::equals);
            case FIXED -> Stream.of(type -> type.shape().equals(new Shape.OfFixedBytes(from.sizeBytes)),
                    StringType.STRING::equals);
            case ENUM -> Stream.of(
                    type -> type instanceof EnumType e && from.names.stream().allMatch(name -> e.entryOf(name) != null),
                    StringType.STRING::equals);
            case ARRAY -> Stream.of(type -> type instanceof ArrayType array && isBest(from.element(), array.element()),
                    ArrayType.class::isInstance);
            case MAP -> Stream.of(type -> type instanceof MapType map && isBest(from.element(), map.value()),
                    MapType.class::isInstance);
            case RECORD -> Stream.of(
                    type -> type instanceof TupleType tuple && Set.copyOf(tuple.names()).equals(Set.copyOf(from.names)),
                    type -> type instanceof TupleType tuple && from.names.containsAll(tuple.names()));
            case NULL, UNION -> Stream.empty();
        };
    }

    private static boolean isBest(AvroType from, DataType type) {
        return ofKind(from).limit(1).anyMatch(wanted -> wanted.test(TypeTraits.plain(type)));
    }
}
