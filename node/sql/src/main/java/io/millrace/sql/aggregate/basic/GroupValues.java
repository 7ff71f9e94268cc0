package io.millrace.sql.aggregate.basic;

import io.millrace.sql.aggregate.state.ElementCodec;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.sql.aggregate.state.ValueLayout;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import io.millrace.values.type.string.StringType;
import java.util.Arrays;

/** At most one encoded value of any type for each group, and one candidate that may replace one of them. Owned by one thread. */
final class GroupValues {
    private static final int NO_STRING = -1;
    // The flags of the functions that respect NULLs.
    private static final int NOT_SET = 1;
    private static final int SET_TO_NULL = 2;
    private static final int SET = 3;
    private static final byte[] NULL = {1};

    private final DataType type;
    private final boolean respectsNulls;
    /** A String has a length of 4 bytes in place of the flag. */
    private final boolean isString;
    private final ElementCodec codec;
    private final StateInput left = new StateInput();
    private final StateInput right = new StateInput();
    private final StateInput candidate = new StateInput();
    private byte[][] values = new byte[0][];
    private long heldBytes;

    GroupValues(DataType type, boolean respectsNulls) {
        this.type = type;
        this.respectsNulls = respectsNulls;
        this.isString = type == StringType.STRING && !respectsNulls;
        this.codec = new ElementCodec(type.shape(), isString ? ValueLayout.BARE : ValueLayout.ROW_BINARY, false);
    }

    DataType type() {
        return type;
    }

    void resize(int capacity) {
        values = Arrays.copyOf(values, capacity);
    }

    boolean has(int group) {
        return values[group] != null;
    }

    void propose(Column column, int row) {
        ByteSink value = codec.encode(column, row);
        candidate.over(value.array(), 0, value.length());
    }

    void propose(GroupValues other, int otherGroup) {
        candidate.over(other.values[otherGroup]);
    }

    /** Reads a state, and returns whether it has a value. */
    boolean propose(StateInput in) {
        if (isString) {
            long length = in.signed(4);
            in.require(length >= NO_STRING, "a string has a negative length");
            if (length <= 0) {
                return false;
            }
            candidate.over(in.bytes(), in.skip((int) length - 1), in.position());
            in.require(in.signed(1) == 0, "a string does not end in a zero byte");
            return true;
        }
        long flag = respectsNulls ? in.signed(1) : in.flag() ? SET : NOT_SET;
        if (flag == SET) {
            candidate.over(in.bytes(), codec.skip(in), in.position());
        } else if (flag != NOT_SET) {
            in.require(flag == SET_TO_NULL && type.isNullable(), "a flag is unknown");
            candidate.over(NULL);
        }
        return flag != NOT_SET;
    }

    boolean isCandidateBetter(int group, ValueChoice choice) {
        if (!has(group)) {
            return true;
        }
        return choice.replaces(choice.compares() ? codec.compare(atCandidate(), right.over(values[group])) : 0);
    }

    /** Above 0 if the candidate beats the group's value, 0 if they are equal. Every number beats nan. */
    int rankOfCandidate(int group, ValueChoice choice) {
        if (!has(group)) {
            return 1;
        }
        int order = codec.compare(atCandidate(), right.over(values[group]));
        if (choice == ValueChoice.LEAST) {
            return -order; // NaN compares as the greatest value
        }
        boolean hasNan = type.shape() instanceof Shape.OfFloat f
                && (Double.isNaN(atCandidate().floating(f.widthBytes()))
                        || Double.isNaN(right.over(values[group]).floating(f.widthBytes())));
        return hasNan ? -order : order;
    }

    private StateInput atCandidate() {
        return left.over(candidate.bytes(), candidate.position(), candidate.position() + candidate.remaining());
    }

    void takeCandidate(int group) {
        int length = candidate.remaining();
        if (!has(group) || values[group].length != length) {
            Allowance.ask(length);
            heldBytes += has(group) ? length - values[group].length : length + 20L;
            values[group] = new byte[length];
        }
        System.arraycopy(candidate.bytes(), candidate.position(), values[group], 0, length);
    }

    void write(int group, ByteSink out) {
        byte[] value = values[group];
        if (isString) {
            out.putLittleEndian(value == null ? NO_STRING : value.length + 1, 4);
            if (value != null) {
                out.put(value);
                out.put(0);
            }
        } else if (value == null) {
            out.put(respectsNulls ? NOT_SET : 0);
        } else if (type.isNullable() && Arrays.equals(value, NULL)) {
            out.put(SET_TO_NULL);
        } else {
            out.put(respectsNulls ? SET : 1);
            out.put(value);
        }
    }

    /** One row per group; the type's default where there is no value. */
    Column copyValues(int groupCount) {
        ColumnBuilder out = type.newBuilder(groupCount);
        for (int g = 0; g < groupCount; g++) {
            if (has(g)) {
                codec.decode(values[g], 0, values[g].length, out);
            } else {
                out.appendDefault();
            }
        }
        return out.build();
    }

    long sizeBytes() {
        return 4L * values.length + heldBytes;
    }
}
