package io.millrace.formats.input;

import io.millrace.formats.columnar.InputSection;
import io.millrace.formats.columnar.SpilledBytes;
import io.millrace.formats.columnar.UnpackBudget;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.Schema;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a body that arrives in chunks, e.g. of an INSERT over HTTP, into blocks of bounded size, without holding the body: only
 * the bytes of the row that is not complete yet, and of the chunk at hand.
 *
 * <p>A row counts only if its text ends before the buffered bytes do, as more bytes might belong to it; one that fails is tried again
 * with twice the bytes, and its error is real when it is the same then. So no format needs to say where its rows end.
 *
 * <p>Parquet, ORC and Arrow give no row before their end. They may be as long as one row, unless there is a file to {@link #spillTo}.
 *
 * <p>Use: {@link #feed} a chunk, take blocks with {@link #next} until it has none, and so on; {@link #finish}, and {@link #next} until
 * it has none. Owned by one thread.
 */
public final class StreamDecoder {
    private static final int MIN_START_BYTES = 64 * 1024;
    /** Longer than any value whose failure may report where the value begins instead of where parsing stopped. */
    private static final int MIN_MORE_BYTES = 4096;
    private static final int ROWS_PER_SIZE_CHECK = 256;

    private final RowReader reader;
    private final ErrorBudget budget;
    private final Supplier<BlockBuilder> blocks;
    private final Limits limits;
    private byte[] buffer = new byte[MIN_START_BYTES];
    private int start;
    private int end;
    private boolean finished;
    private boolean started;
    private boolean ended;
    private boolean suffixChecked;
    private long rowNumber;
    private int waitForBytes = MIN_START_BYTES;
    private @Nullable ParseFailure lastFailure;
    private int lastStart;
    private @Nullable BlockBuilder current;
    private @Nullable Spill spill;
    private long spilledBytes;

    private record Spill(SpilledBytes file, Allowance statement, ColumnarReader reader) {}

    /**
     * When a block is full, and how long one row may be.
     *
     * @param rowCount       rows of a block
     * @param blockSizeBytes heap bytes of a block, roughly
     * @param rowSizeBytes   bytes of a row's text
     */
    public record Limits(int rowCount, long blockSizeBytes, int rowSizeBytes) {
        /** A million rows or 64 MiB; rows up to 512 MiB, or the sixteenth of the heap: each is held several times while it is read. */
        public static final Limits DEFAULT = new Limits(1_048_449, 64L << 20,
                (int) Math.min(512 << 20, Runtime.getRuntime().maxMemory() / 16));

        public Limits {
            if (rowCount < 1 || blockSizeBytes < 1 || rowSizeBytes < 1) {
                throw new IllegalArgumentException("limits must be positive: " + rowCount + " " + blockSizeBytes + " "
                        + rowSizeBytes);
            }
        }
    }

    /**
     * @param blocks   makes the block builders to fill, of {@code schema}
     * @param fallback for the Values format, or null
     * @throws UserException UNKNOWN_FORMAT (73), or the format cannot fill such a schema
     */
    public StreamDecoder(String format, Schema schema, FormatSettings settings, Limits limits,
            Supplier<BlockBuilder> blocks,
            @Nullable ValuesExpressionFallback fallback) {
        this.reader = InputFormats.reader(format, schema, settings, fallback);
        this.budget = new ErrorBudget(settings);
        this.limits = limits;
        this.blocks = blocks;
    }

    /**
     * Lends a file, for a format that needs one. Call before {@link #feed}.
     *
     * @param statement counts what is read back from the file
     */
    public void spillTo(SpilledBytes file, Allowance statement) {
        spill = reader instanceof ColumnarReader columnar ? new Spill(file, statement, columnar) : null;
    }

    /** Adds bytes; they are copied. */
    public void feed(byte[] chunk, int from, int length) {
        if (finished) {
            throw new IllegalStateException("fed after the end");
        }
        if (spill != null && spilledBytes + end - start + length > limits.rowSizeBytes()) {
            spill(spill.file(), chunk, from, length);
            return;
        }
        if (buffer.length - end < length) {
            int kept = end - start;
            if (length > Integer.MAX_VALUE - 16 - kept) {
                throw tooLong(kept);
            }
            byte[] to = buffer.length >= kept + length ? buffer
                    : new byte[Math.max(kept + length, Math.min(buffer.length * 2,
                            1 << 30))];
            System.arraycopy(buffer, start, to, 0, kept);
            buffer = to;
            start = 0;
            end = kept;
        }
        System.arraycopy(chunk, from, buffer, end, length);
        end += length;
    }

    private void spill(SpilledBytes file, byte[] chunk, int from, int length) {
        if (spilledBytes == 0) {
            file.append(buffer, start, end - start);
            spilledBytes = bufferedBytes();
            buffer = new byte[0];
            start = 0;
            end = 0;
        }
        file.append(chunk, from, length);
        spilledBytes += length;
    }

    /** Says that no more bytes come. */
    public void finish() {
        if (spill != null && spilledBytes > 0) {
            spill.reader().readFrom(InputSection.of(spill.file(), spilledBytes, new UnpackBudget(spill.statement())));
        }
        finished = true;
    }

    /** For Parquet, ORC and Arrow, in place of {@link #feed} and {@link #finish}: only the needed parts of the input are read. */
    public void finishWith(InputSection input) {
        ((ColumnarReader) reader).readFrom(input);
        finished = true;
    }

    /** The bad rows skipped so far. */
    public long skippedRowCount() {
        return budget.skipped();
    }

    /**
     * The next block, or null when more bytes are needed, or there are none. After {@link #finish} the last block may be small;
     * empty ones are not given out.
     *
     * @throws UserException a row is bad; rows before it may be in blocks given out already
     */
    public @Nullable BlockBuilder next() {
        try {
            return nextBlock();
        } catch (DecoderUnavailableException e) {
            throw e.toUser("the data");
        }
    }

    private @Nullable BlockBuilder nextBlock() {
        if (!started && !begin()) {
            return null;
        }
        while (!ended) {
            BlockBuilder target = current();
            if (isFull(target)) {
                return handOut();
            }
            if (!finished && end - start < waitForBytes || !row(target)) {
                break;
            }
        }
        if (!finished) {
            return null;
        }
        if (ended && !suffixChecked) {
            suffixChecked = true;
            reader.mayContinue = false;
            try {
                reader.suffix(buffer, start, end);
            } catch (ParseFailure e) {
                throw e.toUser();
            }
        }
        return current == null || current.rowCount() == 0 ? null : handOut();
    }

    private boolean begin() {
        if (!finished && end - start < waitForBytes) {
            return false;
        }
        try {
            int p = reader.prefix(buffer, start, end);
            if (p == end && !finished) {
                more(null);
                return false;
            }
            start = p;
        } catch (ParseFailure e) {
            if (finished || !more(e)) {
                throw e.toUser();
            }
            return false;
        }
        started = true;
        accept(start);
        return true;
    }

    private BlockBuilder current() {
        BlockBuilder target = current;
        if (target == null) {
            target = blocks.get();
            reader.bind(target);
            current = target;
        }
        return target;
    }

    private boolean isFull(BlockBuilder target) {
        int rows = target.rowCount();
        return rows >= limits.rowCount()
                || rows > 0 && rows % ROWS_PER_SIZE_CHECK == 0 && target.sizeBytes() >= limits.blockSizeBytes()
                || reader instanceof ColumnarReader columnar && columnar.hasFilled(limits.blockSizeBytes());
    }

    private @Nullable BlockBuilder handOut() {
        BlockBuilder full = current;
        current = null;
        return full;
    }

    /** Tries a row; false when more bytes are needed. */
    private boolean row(BlockBuilder target) {
        int before = target.rowCount();
        int next;
        reader.mayContinue = !finished;
        try {
            next = reader.row(buffer, start, end, rowNumber);
        } catch (ParseFailure e) {
            target.truncate(before);
            return failed(e);
        }
        if (next == RowReader.NO_ROW) {
            ended = finished || reader.at < end;
            start = reader.at;
            return ended;
        }
        if (next == end && !finished) {
            target.truncate(before);
            more(null);
            return false;
        }
        rowNumber++;
        budget.seen();
        accept(next);
        return true;
    }

    private boolean failed(ParseFailure e) {
        if (!finished && more(e)) {
            return false;
        }
        int next = reader.resync(buffer, start, Math.max(start, e.position()), end);
        if (!finished && next >= end && budget.isForgiving() && reader.canResync()) {
            awaitMore(); // or else the rest of the bad row would be taken for the next one
            return false;
        }
        rowNumber++;
        budget.seen();
        budget.spend(reader, CommonMistakes.explainJson(reader, e, buffer, start, end), rowNumber);
        accept(next);
        return true;
    }

    private void accept(int next) {
        start = next;
        waitForBytes = 1;
        lastFailure = null;
    }

    /** Waits for twice the bytes; false when that was done before and the failure is still the same. */
    private boolean more(@Nullable ParseFailure e) {
        ParseFailure last = lastFailure;
        if (e != null && !e.isCutOff() && last != null && last.code() == e.code()
                && last.position() - lastStart == e.position() - start) {
            return false;
        }
        awaitMore();
        lastFailure = e;
        lastStart = start;
        return true;
    }

    private void awaitMore() {
        if (end - start > limits.rowSizeBytes()) {
            throw tooLong(end - start);
        }
        waitForBytes = (int) Math.min(Math.max((end - start) * 2L, end - start + MIN_MORE_BYTES), Integer.MAX_VALUE);
    }

    private UserException tooLong(int bytes) {
        return new UserException(ErrorCode.TOO_LARGE_STRING_SIZE,
                "Row " + (rowNumber + 1) + " of the input has more than "
                        + Math.min(bytes, limits.rowSizeBytes()) + " bytes, the most that this node reads as one row");
    }

    /** Bytes held in memory. */
    public int bufferedBytes() {
        return end - start;
    }
}
