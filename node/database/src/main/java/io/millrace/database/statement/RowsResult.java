package io.millrace.database.statement;

import io.millrace.database.limit.QuotaAccount;
import io.millrace.database.session.QueryProgress;
import io.millrace.database.session.QueryResult;
import io.millrace.sql.execution.SelectResult;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.SizeLimit;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Rows on their way to a client interface. Owned by that interface's thread. */
final class RowsResult implements QueryResult.Rows {
    /** The target size of a block as text: an interface formats each block in memory. */
    private static final long TEXT_BYTES = 4 << 20;
    private static final int MAX_ROWS = 1 << 20;

    private final BlockStream stream;
    private final Optional<String> format;
    private final QueryContext context;
    private final List<Runnable> closers = new ArrayList<>();
    private final SizeLimit limit;
    private QuotaAccount quota = QuotaAccount.NONE;
    private boolean isEnough;
    private @Nullable Block rest; // rows of the last block that are not returned yet
    private long rows;
    private long bytes;
    private @Nullable Throwable failure;
    private boolean isClosed;
    private Optional<LaterWork> later = Optional.empty();

    RowsResult(BlockStream stream, Optional<String> format, QueryContext context) {
        this.stream = stream;
        this.format = format;
        this.context = context;
        this.limit = SizeLimit.of(SizeLimit.Kind.RESULT, context);
    }

    void goOnWith(LaterWork work) {
        later = Optional.of(work);
    }

    Optional<LaterWork> later() {
        return later;
    }

    void chargeTo(QuotaAccount account) {
        quota = account;
    }

    /** Called once, at the end. */
    void onClose(Runnable closer) {
        closers.add(closer);
    }

    @Override
    public Schema schema() {
        return stream.schema();
    }

    @Override
    public Optional<String> format() {
        return format;
    }

    @Override
    public SettingValues settings() {
        return settingsOf(context);
    }

    /** For the output format and the log: with {@code readonly} if the statement is, whatever its SETTINGS say. */
    static SettingValues settingsOf(QueryContext context) {
        return context.principal().isReadOnly() ? context.settings().with(QuerySettings.READONLY, "1")
                : context.settings();
    }

    @Override
    public @Nullable Block next() {
        try {
            return nextOfStream();
        } catch (RuntimeException | Error e) {
            failure = e;
            throw e;
        }
    }

    /** Why the rows could not be made or sent; null if nothing has failed. */
    @Nullable
    Throwable failure() {
        return failure;
    }

    private @Nullable Block nextOfStream() {
        Block block = rest;
        if (block == null) {
            block = isEnough ? null : stream.next();
            if (block == null) {
                return null;
            }
            quota.addResult(block.rowCount(), block.sizeBytes());
            rows += block.rowCount();
            bytes += block.sizeBytes();
            isEnough = !limit.allows(rows, bytes);
        }
        return firstOf(block);
    }

    /** Returns as many rows as make a text of moderate length; the others are kept for the next call. */
    private Block firstOf(Block block) {
        int most = Math.clamp(TEXT_BYTES * block.rowCount() / Math.max(1, block.sizeBytes()), 1, MAX_ROWS);
        if (block.rowCount() <= most) {
            rest = null;
            return block;
        }
        rest = block.slice(most, block.rowCount());
        return block.slice(0, most);
    }

    @Override
    public <R, X extends Throwable> R during(ScopedValue.CallableOp<R, X> work) throws X {
        try {
            return context.allowance().during(work);
        } catch (Throwable e) {
            failure = e;
            throw e;
        }
    }

    @Override
    public void showRowsBeforeLimit() {
        context.showRowsBeforeLimit();
    }

    @Override
    public Optional<Long> rowsBeforeLimit() {
        return stream instanceof SelectResult select ? select.rowsBeforeLimit() : Optional.empty();
    }

    @Override
    public Optional<Block> totals() {
        return stream instanceof SelectResult select ? select.totals() : Optional.empty();
    }

    @Override
    public Optional<Block> extremes() {
        return stream instanceof SelectResult select ? select.extremes() : Optional.empty();
    }

    @Override
    public QueryProgress progress() {
        return new QueryProgress(context.readRows(), context.readBytes(), 0, 0, rows, bytes, context.elapsedNs(),
                context.allowance().peakBytes());
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            try {
                stream.close();
            } finally {
                closers.forEach(Runnable::run);
            }
        }
    }
}
