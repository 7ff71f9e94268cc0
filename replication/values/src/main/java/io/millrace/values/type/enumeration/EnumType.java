package io.millrace.values.type.enumeration;

import io.millrace.values.column.Append;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.TextEscapes;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.CastContext;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DataTypeParser;
import io.millrace.values.type.TypeFamily;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.ValueCast;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Named integers of 8 or 16 bits, kept in the order of their values as ClickHouse prints them. */
public final class EnumType implements DataType {
    /** One name and its value. */
    public record Entry(String name, int value) {}

    private final int widthBytes;
    private final List<Entry> entries;
    private final Map<String, Entry> byName = new HashMap<>();
    private final Map<Integer, Entry> byValue = new HashMap<>();

    /**
     * @throws IllegalArgumentException when empty, a name or a value occurs twice, or a value does not fit
     */
    public EnumType(int widthBytes, List<Entry> entries) {
        if (widthBytes != 1 && widthBytes != 2) {
            throw new IllegalArgumentException("Enum width must be 1 or 2 bytes: " + widthBytes);
        }
        if (entries.isEmpty()) {
            throw new IllegalArgumentException("Enum data type cannot be empty");
        }
        this.widthBytes = widthBytes;
        this.entries = entries.stream().sorted(Comparator.comparingInt(Entry::value)).toList();
        int min = widthBytes == 1 ? Byte.MIN_VALUE : Short.MIN_VALUE;
        int max = widthBytes == 1 ? Byte.MAX_VALUE : Short.MAX_VALUE;
        for (Entry e : this.entries) {
            if (e.value() < min || e.value() > max) {
                throw new IllegalArgumentException(
                        "Value " + e.value() + " for element '" + e.name() + "' exceeds range of Enum"
                                + widthBytes * 8);
            }
            if (byName.put(e.name(), e) != null) {
                throw new IllegalArgumentException("Duplicate names in enum: '" + e.name() + "' = " + e.value());
            }
            if (byValue.put(e.value(), e) != null) {
                throw new IllegalArgumentException("Duplicate values in enum: '" + e.name() + "' = " + e.value());
            }
        }
    }

    public int widthBytes() {
        return widthBytes;
    }

    /** In ascending order of value. */
    public List<Entry> entries() {
        return entries;
    }

    public @Nullable Entry entryOf(String name) {
        return byName.get(name);
    }

    public @Nullable Entry entryOf(int value) {
        return byValue.get(value);
    }

    /** What an omitted field becomes: the entry with the smallest value. */
    public int defaultValue() {
        return entries.getFirst().value();
    }

    /** The entries' names as UTF-8, in ascending order of value: for decoders that compare bytes. */
    public List<byte[]> utf8Names() {
        return entries.stream().map(e -> ByteText.encode(e.name())).toList();
    }

    @Override
    public String text() {
        StringBuilder out = new StringBuilder("Enum").append(widthBytes * 8).append('(');
        String separator = "";
        for (Entry e : entries) {
            out.append(separator).append(TextEscapes.quote(e.name())).append(" = ").append(e.value());
            separator = ", ";
        }
        return out.append(')').toString();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof EnumType that && widthBytes == that.widthBytes && entries.equals(that.entries);
    }

    @Override
    public int hashCode() {
        return entries.hashCode() * 31 + widthBytes;
    }

    @Override
    public String toString() {
        return text();
    }

    @Override
    public Shape shape() {
        return new Shape.OfInteger(widthBytes, true, defaultValue());
    }

    @Override
    public ValueReader newReader(ReadContext context, ColumnBuilder to) {
        return new EnumReader(context, to, this);
    }

    @Override
    public ValueWriter newWriter(FormatSettings settings) {
        return new EnumWriter(this, settings);
    }

    @Override
    public @Nullable ValueCast valueCastFrom(DataType from, ZoneId serverZone) {
        if (!NumberRules.isInteger(from)) {
            return null;
        }
        long[] known = entries.stream()
                .mapToLong(Entry::value)
                .filter(v -> v >= 0 || TypeTraits.isSigned(from))
                .toArray();
        return (bits, out) -> {
            boolean isKnown = Arrays.binarySearch(known, bits) >= 0;
            if (isKnown) {
                Append.bits(out, bits);
            }
            return isKnown;
        };
    }

    @Override
    public @Nullable Conversion castFrom(DataType from, CastContext context) {
        if (from instanceof EnumType other) {
            return column -> EnumCasts.byName(column, other, this);
        }
        if (NumberRules.isFloating(from)) {
            Conversion toInt64 = context.between(from, NumberType.INT64);
            return column -> EnumCasts.byValue(toInt64.apply(column), NumberType.INT64, this);
        }
        return NumberRules.isInteger(from) ? column -> EnumCasts.byValue(column, from, this) : null;
    }

    @Override
    public @Nullable Conversion castTo(DataType to, CastContext context) {
        return NumberRules.isNumber(to) ? context.between(NumberRules.integer(true, widthBytes), to) : null;
    }

    @Override
    public @Nullable DataType commonType(List<DataType> types, Function<List<DataType>, DataType> common) {
        return types.stream().allMatch(t -> t instanceof EnumType || StringType.isStringLike(t)) ? StringType.STRING
                : null;
    }

    public static List<TypeFamily> families() {
        return Stream.of("Enum8", "Enum16", "Enum")
                .map(name -> new TypeFamily(List.of(name), name.equals("Enum"), parser -> enumeration(parser, name)))
                .toList();
    }

    private static DataType enumeration(DataTypeParser parser, String name) {
        parser.open(name);
        List<Entry> entries = new ArrayList<>();
        int next = 1;
        do {
            if (parser.peek(')')) {
                break;
            }
            String label = parser.string();
            if (parser.skip('=')) {
                next = parser.integer();
            }
            entries.add(new Entry(label, next++));
        } while (parser.comma());
        parser.close();
        int width = switch (name) {
            case "Enum8" -> 1;
            case "Enum16" -> 2;
            default ->
                entries.stream().allMatch(e -> e.value() >= Byte.MIN_VALUE && e.value() <= Byte.MAX_VALUE) ? 1 : 2;
        };
        return new EnumType(width, entries);
    }
}
