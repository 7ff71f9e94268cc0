package io.millrace.lake.data;

import io.millrace.lake.schema.LakeValues;
import io.millrace.values.calendar.CivilDate;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.hash.MurmurHash;
import io.millrace.values.text.ByteSink;
import java.math.BigDecimal;
import java.math.BigInteger;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;

/** One of Iceberg's transforms, on bytes: the library's own need an object for each value. */
interface PartitionTransform {
    long MICROS_PER_HOUR = 3_600_000_000L;

    /**
     * @param value as in Parquet; it may be changed
     * @param out   gets the result as Iceberg stores a single value
     */
    void put(ByteSink value, ByteSink out);

    /** @param transform as in a table's metadata, such as {@code bucket[16]} */
    static PartitionTransform of(String transform, Type source) {
        String[] words = transform.split("[\\[\\]]");
        return switch (words[0]) {
            case "identity" -> source instanceof Types.DecimalType decimal
                    ? (value, out) -> out.put(unscaled(decimal, value).toByteArray())
                    : (value, out) -> out.put(value.array(), 0, value.length());
            case "hour" ->
                (value, out) -> out.putLittleEndian(Math.floorDiv(integer(value), MICROS_PER_HOUR), Integer.BYTES);
            case "day" -> (value, out) -> out.putLittleEndian(day(source, value), Integer.BYTES);
            case "month" -> (value, out) -> {
                CivilDate date = CivilDate.of(day(source, value));
                out.putLittleEndian((date.year() - 1970) * 12L + date.month() - 1, Integer.BYTES);
            };
            case "year" ->
                (value, out) -> out.putLittleEndian(CivilDate.of(day(source, value)).year() - 1970, Integer.BYTES);
            case "bucket" -> bucket(source, Integer.parseInt(words[1]));
            case "truncate" -> truncate(source, Integer.parseInt(words[1]));
            default -> throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "The Iceberg table is partitioned by the transform " + transform + ", which is not supported");
        };
    }

    private static long integer(ByteSink value) {
        return LakeValues.integerOf(value.array(), value.length());
    }

    private static BigInteger unscaled(Types.DecimalType type, ByteSink value) {
        return LakeValues.unscaledOf(type, value.array(), value.length());
    }

    private static long day(Type source, ByteSink value) {
        return source instanceof Types.DateType ? integer(value) : Math.floorDiv(integer(value), 24 * MICROS_PER_HOUR);
    }

    private static PartitionTransform bucket(Type source, int count) {
        return (value, out) -> {
            if (source instanceof Types.DecimalType decimal) {
                byte[] shortest = unscaled(decimal, value).toByteArray();
                value.clear();
                value.put(shortest);
            } else if (source instanceof Types.IntegerType || source instanceof Types.DateType) {
                value.putLittleEndian(integer(value) >> Integer.SIZE, Integer.BYTES); // hashed as a long
            }
            out.putLittleEndian((MurmurHash.third32(value.array(), 0, value.length()) & Integer.MAX_VALUE) % count,
                    Integer.BYTES);
        };
    }

    private static PartitionTransform truncate(Type source, int width) {
        return switch (source) {
            case Types.StringType _ -> (value, out) -> {
                int end = 0;
                for (int begun = 0; end < value.length(); end++) {
                    if ((value.array()[end] & 0xC0) != 0x80 && begun++ == width) {
                        break;
                    }
                }
                out.put(value.array(), 0, end);
            };
            case Types.BinaryType _ -> (value, out) -> out.put(value.array(), 0, Math.min(width, value.length()));
            case Types.DecimalType decimal -> {
                BigInteger least = BigInteger.ONE.subtract(BigInteger.TEN.pow(decimal.precision()));
                yield (value, out) -> {
                    BigInteger whole = unscaled(decimal, value);
                    BigInteger cut = whole.subtract(whole.mod(BigInteger.valueOf(width)));
                    if (cut.compareTo(least) < 0) {
                        throw tooSmall(new BigDecimal(whole, decimal.scale()), source, width);
                    }
                    out.put(cut.toByteArray());
                };
            }
            default -> (value, out) -> {
                long whole = integer(value);
                long rest = Math.floorMod(whole, width);
                if (whole < (value.length() == Integer.BYTES ? Integer.MIN_VALUE : Long.MIN_VALUE) + rest) {
                    throw tooSmall(whole, source, width);
                }
                out.putLittleEndian(whole - rest, value.length());
            };
        };
    }

    /** The library wraps such an integer around, and then a filter on a range misses its row. */
    private static UserException tooSmall(Number value, Type source, int width) {
        return new UserException(ErrorCode.VALUE_IS_OUT_OF_RANGE_OF_DATA_TYPE, "The value " + value
                + " has no partition: truncated to a multiple of " + width + " it is too small for Iceberg's "
                + source);
    }
}
