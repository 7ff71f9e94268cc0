package io.millrace.sql.aggregate.collecting;

import io.millrace.sql.aggregate.state.ElementCodec;
import io.millrace.sql.aggregate.state.ValueLayout;
import io.millrace.values.column.Column;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.column.Shape;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.hash.CityHash;
import io.millrace.values.hash.IntHash;
import io.millrace.values.hash.SipHash;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import java.util.List;
import java.util.function.IntToLongFunction;

/** What stands for a row in the states of uniq and uniqExact. The hashes are ClickHouse's, and durable. Owned by one thread. */
final class UniqKeys {
    private final DataType first;
    private final boolean isOneTuple;
    /** One number or UUID. */
    private final boolean isOwnKey;
    private final boolean isOneString;
    private final boolean isContiguous;
    private final ByteSink bytes = new ByteSink(64);

    UniqKeys(List<DataType> types) {
        this.first = types.getFirst();
        Shape shape = first.shape();
        boolean isAlone = types.size() == 1;
        this.isOneTuple = isAlone && shape instanceof Shape.OfTuple;
        this.isOwnKey = isAlone && (ElementCodec.isPlainNumber(first) || shape instanceof Shape.OfLongPair);
        this.isOneString = isAlone && (shape instanceof Shape.OfBytes || shape instanceof Shape.OfFixedBytes);
        this.isContiguous = (isOneTuple ? first.innerTypes() : types).stream()
                .allMatch(t -> ValueLayout.isContiguous(t.shape()));
    }

    boolean isOwnKey() {
        return isOwnKey;
    }

    /** Whether the row's bytes are those of its one string, with no length. */
    boolean isOneString() {
        return isOneString;
    }

    /** The bytes from which SipHash makes the key of a row; valid until the next call. */
    ByteSink encode(Column[] arguments, int row) {
        bytes.clear();
        for (Column argument : arguments) {
            ValueLayout.PADDED.write(argument, row, bytes);
        }
        return bytes;
    }

    /** A hash for each row, of which uniq keeps the low half. */
    IntToLongFunction approximate(Column[] arguments) {
        IntToLongFunction bits = bits(arguments);
        return isOwnKey || isOneString ? row -> IntHash.mix64(bits.applyAsLong(row)) : bits;
    }

    private IntToLongFunction bits(Column[] arguments) {
        if (isOwnKey) {
            return switch (arguments[0]) {
                case FloatColumn c -> row -> Integer.toUnsignedLong(Float.floatToIntBits(c.valueAt(row)));
                case DoubleColumn c -> row -> Double.doubleToLongBits(c.valueAt(row));
                case FixedBytesColumn c -> row -> folded(c, row);
                default -> LongInput.of(arguments[0], first)::at;
            };
        }
        if (!isContiguous) {
            return row -> SipHash.hash128(encode(arguments, row).array(), 0, bytes.length())[0];
        }
        Column[] columns = isOneTuple ? ((TupleColumn) arguments[0]).elements().toArray(Column[]::new) : arguments;
        return row -> {
            long hash = 0;
            for (int c = 0; c < columns.length; c++) {
                hash = c == 0 ? cityHash(columns[c], row) : CityHash.combine(cityHash(columns[c], row), hash);
            }
            return hash;
        };
    }

    private long cityHash(Column column, int row) {
        if (column instanceof StringColumn s) {
            return CityHash.hash(s.bytes(), s.startAt(row), s.lengthAt(row));
        }
        bytes.clear();
        ValueLayout.BARE.write(column, row, bytes);
        return CityHash.hash(bytes.array(), 0, bytes.length());
    }

    private static long folded(FixedBytesColumn column, int row) {
        long bits = 0;
        for (int w = 0; w < column.width() / Long.BYTES; w++) {
            bits ^= column.wordAt(row, w);
        }
        return IntHash.mix64(bits);
    }
}
