package io.millrace.sql.aggregate.collecting;

import static io.millrace.sql.aggregate.AggregateDefinition.define;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.AggregateDefinition;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.AggregateUse;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.bitmap.Bitmap;
import io.millrace.sql.function.bitmap.BitmapType;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringInput;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.state.StateType;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** {@code groupBitmap} of integers, and {@code groupBitmapAnd}, {@code Or} and {@code Xor} of bitmaps. The result is the size. */
public final class GroupBitmaps extends Accumulator {
    /** A bitmap is measured again after a change for so many of its bytes, so measuring costs no more than changing. */
    private static final int BYTES_PER_CHANGE = 256;

    private final BitmapType type;
    private final BiConsumer<Bitmap, Bitmap> operation;
    private final boolean takesBitmaps;
    /** Null until a group has a row. */
    private @Nullable Bitmap[] bitmaps = new Bitmap[0];
    private long[] measuredBytes = new long[0];
    private long[] changes = new long[0];
    private long heldBytes;

    private GroupBitmaps(BitmapType type, BiConsumer<Bitmap, Bitmap> operation, boolean takesBitmaps) {
        this.type = type;
        this.operation = operation;
        this.takesBitmaps = takesBitmaps;
    }

    public static List<AggregateDefinition> definitions() {
        return List.of(define(BitmapType.FUNCTION, GroupBitmaps::ofIntegers),
                define("groupBitmapAnd", use -> ofBitmaps(use, Bitmap::and)),
                define("groupBitmapOr", use -> ofBitmaps(use, Bitmap::or)),
                define("groupBitmapXor", use -> ofBitmaps(use, Bitmap::xor)));
    }

    private static AggregateFunction ofIntegers(AggregateUse use) {
        if (!NumberRules.isInteger(use.onlyType())) {
            throw use.illegal(use.onlyType());
        }
        BitmapType type = new BitmapType(use.onlyType());
        return use.function(countType(type), () -> new GroupBitmaps(type, Bitmap::or, false));
    }

    /** Its state is a bitmap like its arguments. */
    private static AggregateFunction ofBitmaps(AggregateUse use, BiConsumer<Bitmap, Bitmap> operation) {
        BitmapType type = BitmapType.ofState(use.onlyType()).orElseThrow(() -> use.illegal(use.onlyType()));
        return new AggregateFunction(countType(type), ((StateType) use.onlyType()).format().layout(),
                () -> new GroupBitmaps(type, operation, true));
    }

    /** ClickHouse always takes the type of the values, in which the count of all UInt8 is 0. */
    private static DataType countType(BitmapType type) {
        return type.widthBytes() < Integer.BYTES ? NumberType.UINT64 : type.values();
    }

    @Override
    protected void resize(int capacity) {
        bitmaps = Arrays.copyOf(bitmaps, capacity);
        measuredBytes = Arrays.copyOf(measuredBytes, capacity);
        changes = Arrays.copyOf(changes, capacity);
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        if (takesBitmaps) {
            StringInput states = StringInput.of(arguments[0]);
            for (int row = 0; row < rowCount; row++) {
                combine(groups[row], type.read(states, row));
            }
            return;
        }
        LongInput values = LongInput.of(arguments[0], type.values());
        for (int row = 0; row < rowCount; row++) {
            Bitmap bitmap = bitmapOf(groups[row]);
            bitmap.add(type.member(values.at(row)));
            noteChanges(groups[row], bitmap, 1);
        }
    }

    private Bitmap bitmapOf(int group) {
        Bitmap bitmap = bitmaps[group];
        if (bitmap == null) {
            bitmap = new Bitmap();
            bitmaps[group] = bitmap;
        }
        return bitmap;
    }

    private void combine(int group, Bitmap other) {
        BiConsumer<Bitmap, Bitmap> step = bitmaps[group] == null ? Bitmap::or : operation;
        Bitmap bitmap = bitmapOf(group);
        step.accept(bitmap, other);
        noteChanges(group, bitmap, 1 + other.sizeBytes() / BYTES_PER_CHANGE);
    }

    private void noteChanges(int group, Bitmap bitmap, long count) {
        changes[group] += count;
        if (changes[group] * BYTES_PER_CHANGE >= measuredBytes[group]) {
            heldBytes -= measuredBytes[group];
            measuredBytes[group] = bitmap.sizeBytes();
            heldBytes += measuredBytes[group];
            changes[group] = 0;
        }
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        Bitmap theirs = ((GroupBitmaps) other).bitmaps[otherGroup];
        if (theirs != null) {
            combine(group, theirs);
        }
    }

    @Override
    public void write(int group, ByteSink out) {
        type.write(Objects.requireNonNullElseGet(bitmaps[group], Bitmap::new), out);
    }

    @Override
    public void read(int group, StateInput in) {
        ByteBuffer bytes = ByteBuffer.wrap(in.bytes(), in.position(), in.remaining());
        combine(group, type.readChecked(bytes));
        in.skip(bytes.position() - in.position());
    }

    @Override
    protected Column finish(int groupCount) {
        return Kernels.longs(countType(type), groupCount, group -> {
            Bitmap bitmap = bitmaps[group];
            return bitmap == null ? 0 : bitmap.size();
        });
    }

    @Override
    public long sizeBytes(int groupCount) {
        return heldBytes + 24L * bitmaps.length;
    }
}
