package io.millrace.formats.columnar;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.input.TypedInput;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.ValueText;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.dynamic.MemberPacker;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.dynamic.VariantType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.tuple.TupleType;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A value on its way into JSON, Dynamic or a Variant. It is first read as a value of an ordinary type. Owned by one thread. */
final class SchemalessValue {
    private final ColumnBuilder value;
    private final TypedInput input;
    private final ByteSink bytes = new ByteSink(64);
    private final Runnable store;

    /** @param type from {@link #typeFor} */
    SchemalessValue(String name, DataType type, TypedInput to, FormatSettings settings) {
        if (TypeTraits.plain(to.type()) instanceof JsonType) {
            ValueText text = new ValueText(type, FormatSettings.defaults(settings.zone()));
            ColumnBuilder object = type.newBuilder(1);
            this.value = object;
            this.store = () -> {
                text.writeJson(object.build(), 0, bytes);
                to.putValidText(bytes.array(), 0, bytes.length());
            };
        } else {
            MemberPacker packer = new MemberPacker(type);
            this.value = packer.begin();
            this.store = () -> {
                packer.end(bytes);
                to.putStored(bytes.array(), 0, bytes.length());
            };
        }
        // A list or a record may be NULL in a file, but not in its type.
        this.input = new TypedInput(name, TypeTraits.withoutLowCardinality(type),
                settings.with(FormatSetting.INPUT_FORMAT_NULL_AS_DEFAULT, "1"), value);
    }

    /**
     * The type that the field is read as; null if its values are the target's text.
     *
     * @param isBranch whether the field is part of a union, where ClickHouse names it after its type
     */
    static @Nullable DataType typeFor(ColumnarField field, boolean isBranch, SchemalessType target) {
        DataType own = FieldTypes.of(field);
        if (target instanceof VariantType variant) {
            return variant.members()
                    .stream()
                    .filter(member -> isBranch && member.text().equals(field.name()))
                    .findFirst()
                    .orElseGet(() -> member(own, variant));
        }
        if (target instanceof JsonType && StringType.isStringLike(own)) {
            return null;
        }
        if (target instanceof JsonType && !(own instanceof TupleType || own instanceof MapType)) {
            throw new UserException(ErrorCode.TYPE_MISMATCH, "Cannot store the " + own.text() + " of field "
                    + field.name() + " in JSON: an object is made from a string, a map or a struct");
        }
        return own;
    }

    /** The Variant's member that equals the type, or else its only member of the same sort. */
    private static @Nullable DataType member(DataType own, VariantType variant) {
        for (BiPredicate<DataType, DataType> fits : List.<BiPredicate<DataType, DataType>> of(DataType::equals,
                SchemalessValue::isOfOneSort)) {
            List<DataType> fitting = variant.members().stream().filter(member -> holds(member, own, fits)).toList();
            if (fitting.size() == 1) {
                return fitting.getFirst();
            }
        }
        if (own != StringType.STRING) {
            throw new UserException(ErrorCode.CANNOT_CONVERT_TYPE,
                    "Cannot tell which type of " + variant.text() + " is to hold " + own.text());
        }
        return variant.findMember(own);
    }

    private static boolean holds(DataType member, DataType own, BiPredicate<DataType, DataType> fits) {
        DataType a = TypeTraits.plain(member);
        DataType b = TypeTraits.plain(own);
        if (b.innerTypes().isEmpty()) {
            return fits.test(a, b);
        }
        return a.getClass() == b.getClass() && a.innerTypes().size() == b.innerTypes().size()
                && IntStream.range(0, a.innerTypes().size())
                        .allMatch(i -> holds(a.innerTypes().get(i), b.innerTypes().get(i), fits));
    }

    private static boolean isOfOneSort(DataType member, DataType own) {
        if (own instanceof NumberType) {
            return member instanceof NumberType && member.isWholeNumber() == own.isWholeNumber();
        }
        return member.getClass() == own.getClass() || own instanceof DateTime64Type && member instanceof DateTimeType;
    }

    TypedInput input() {
        return input;
    }

    long sizeBytes() {
        return value.sizeBytes();
    }

    /** Stores the value that was put into {@link #input}. */
    void end() {
        bytes.clear();
        store.run();
        value.clear();
    }
}
