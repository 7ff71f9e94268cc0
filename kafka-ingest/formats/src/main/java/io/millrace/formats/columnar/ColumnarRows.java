package io.millrace.formats.columnar;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.input.TypedInput;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.nio.BufferUnderflowException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;

/** Copies the rows of one file after another into columns. Owned by one thread. */
public final class ColumnarRows {
    /** Limits the growth of the columns, because a few compressed bytes can expand to any number of values. */
    private static final long MAX_GROWTH_BYTES = Math.min(256 << 20, Runtime.getRuntime().maxMemory() / 6);
    private static final int CHECK_EVERY_BYTES = 1 << 20;
    private static final int MIN_COUNTED_BYTES = 1024;

    public record Matching(boolean allowsMissing, boolean ignoresCase) {}

    private final Schema schema;
    private final ColumnarMatcher matcher;
    private final IntConsumer omit;
    private final boolean isNullDefault;
    private final TypedInput[] inputs;
    private final ColumnBuilder[] builders;
    private final List<IntConsumer> copies = new ArrayList<>();
    private int row;
    private int rowCount;
    /** The column being read, or -1. */
    private int column;
    private long uncheckedBytes;
    private long firstSizeBytes;
    private long grownBytes;

    /** @param omit appends the default to the column at a position */
    public ColumnarRows(Schema schema, FormatSettings settings, Matching matching, IntConsumer omit) {
        this.schema = schema;
        this.omit = omit;
        this.isNullDefault = settings.isOn(FormatSetting.INPUT_FORMAT_NULL_AS_DEFAULT);
        this.inputs = new TypedInput[schema.size()];
        this.builders = new ColumnBuilder[schema.size()];
        this.matcher = new ColumnarMatcher(matching, settings, this::countValue);
        for (int i = 0; i < inputs.length; i++) {
            Field field = schema.field(i);
            builders[i] = field.type().newBuilder(0);
            inputs[i] = new TypedInput(field.name(), field.type(), settings, builders[i]);
        }
    }

    public void bind(IntFunction<ColumnBuilder> target) {
        for (int i = 0; i < inputs.length; i++) {
            builders[i] = target.apply(i);
            inputs[i].bind(builders[i]);
        }
        firstSizeBytes = sizeBytes();
        grownBytes = 0;
    }

    /** How much the bound columns had grown when they were last measured, which is after each megabyte or sooner. */
    public long grownBytes() {
        return grownBytes;
    }

    /** Forgets the current file. Call before each one. */
    public void reset() {
        copies.clear();
        matcher.forget();
        row = 0;
        rowCount = 0;
        uncheckedBytes = 0;
        firstSizeBytes = sizeBytes();
    }

    /** Appends a row, or returns false at the end. {@code rowNumber} counts from 0. */
    public boolean read(ColumnarFile file, long rowNumber) {
        try {
            return copyRow(file);
        } catch (UserException e) {
            throw e.withDetail(place(file, rowNumber));
        } catch (IndexOutOfBoundsException | BufferUnderflowException | IllegalArgumentException e) {
            // This is how ByteBuffer, also inside the metadata libraries, reports a bad offset.
            throw new UserException(ErrorCode.INCORRECT_DATA,
                    "Invalid data: an offset or a length is out of range" + place(file, rowNumber), e);
        }
    }

    private String place(ColumnarFile file, long rowNumber) {
        return ": (in " + file.place()
                + (column < 0 ? "" : ", column " + schema.field(column).name() + ", at row " + (rowNumber + 1)) + ")";
    }

    private boolean copyRow(ColumnarFile file) {
        while (row == rowCount) {
            Allowance.checkCurrent();
            copies.clear();
            matcher.forget();
            column = -1;
            row = 0;
            rowCount = file.nextBatch();
            if (rowCount < 0) {
                return false;
            }
            if (rowCount > 0) {
                match(file.fields());
            }
        }
        for (column = 0; column < inputs.length; column++) {
            copies.get(column).accept(row);
        }
        row++;
        return true;
    }

    private void match(List<? extends ColumnarField> fields) {
        boolean hasMatch = false;
        for (column = 0; column < inputs.length; column++) {
            int position = column;
            TypedInput to = inputs[column];
            Runnable onNull = isNullDefault && !to.type().isNullable() ? () -> omit.accept(position) : to::putNull;
            IntConsumer copy = matcher.match(fields, schema.field(column).name(), to, onNull);
            hasMatch |= copy != null;
            copies.add(copy != null ? copy : _ -> omit.accept(position));
        }
        column = -1;
        if (!hasMatch) {
            throw new UserException(ErrorCode.THERE_IS_NO_COLUMN,
                    "No field of the data matches a column. The first fields are "
                            + fields.stream().limit(10).map(ColumnarField::name).toList());
        }
    }

    private void countValue(int lengthBytes) {
        uncheckedBytes += Math.max(MIN_COUNTED_BYTES, lengthBytes);
        if (uncheckedBytes >= CHECK_EVERY_BYTES) {
            uncheckedBytes = 0;
            Allowance.checkCurrent();
            grownBytes = sizeBytes() - firstSizeBytes;
            if (grownBytes > MAX_GROWTH_BYTES) {
                throw new UserException(ErrorCode.TOO_LARGE_STRING_SIZE,
                        "The data expands to more than " + MAX_GROWTH_BYTES
                                + " bytes, the most that this node reads at once");
            }
        }
    }

    private long sizeBytes() {
        long total = matcher.unfinishedBytes();
        for (ColumnBuilder builder : builders) {
            total += builder.sizeBytes();
        }
        return total;
    }
}
