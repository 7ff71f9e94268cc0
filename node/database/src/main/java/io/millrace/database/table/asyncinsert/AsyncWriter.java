package io.millrace.database.table.asyncinsert;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.TableSetting;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.activity.AsyncInsertLog;
import io.millrace.database.session.ClientLink;
import io.millrace.database.table.insert.InsertWriter;
import io.millrace.database.table.insert.SmallInsert;
import io.millrace.database.table.insert.TableWriter;
import io.millrace.formats.input.OmittedMask;
import io.millrace.sql.settings.ExactlyOnce;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An INSERT with {@code async_insert}. If it has one small block, that joins a batch. Owned by the statement's thread. */
public final class AsyncWriter implements InsertWriter {
    private final AsyncInserts queues;
    private final TableEntry table;
    private final SettingValues settings;
    private final BatchLimits limits;
    private final long epoch;
    private final TableWriter writer;
    /** The first block, until it is known to be the only one. */
    private @Nullable SmallInsert held;

    /** @param planner makes the writer of a normal INSERT */
    public AsyncWriter(AsyncInserts queues, TableEntry table, SettingValues settings, TableWriter.Options options,
            Function<TableWriter.Options, TableWriter> planner) {
        this.queues = queues;
        this.table = table;
        this.settings = settings;
        this.limits = BatchLimits.of(settings);
        this.epoch = queues.epoch();
        boolean hasOwnRule = settings.isSet(QuerySettings.ASYNC_INSERT_DEDUPLICATE)
                && settings.get(QuerySettings.DEDUPLICATE_INSERT).equals("backward_compatible_choice");
        this.writer = planner.apply(options.withDeduplication(
                hasOwnRule ? settings.get(QuerySettings.ASYNC_INSERT_DEDUPLICATE) : options.deduplicate(),
                options.token()));
    }

    /** Whether the statement asks for it, or else the table. An insert with {@code insert_quorum} is not gathered, unless it is strict. */
    public static boolean isWanted(TableEntry table, SettingValues settings, TableWriter.Options options) {
        if (options.limits().quorum().isOn() && !ExactlyOnce.isStrict(settings)) {
            return false;
        }
        if (settings.isSet(QuerySettings.ASYNC_INSERT) || !table.kind().has(TableKind.Feature.PARTS)) {
            return settings.get(QuerySettings.ASYNC_INSERT);
        }
        String value = TableSetting.ASYNC_INSERT.textIn(table);
        return value.equals("1") || value.equalsIgnoreCase("true");
    }

    @Override
    public void write(Block block, @Nullable OmittedMask omitted) {
        if (block.rowCount() == 0) {
            return;
        }
        if (writer.writtenRows() == 0 && block.sizeBytes() < limits.maxBytes()) {
            writer.write(block, omitted, small -> held = small); // step 1
        } else {
            stopGathering();
            writer.write(block, omitted);
        }
    }

    /** Earlier inserts of the same client must be stored first. */
    private void stopGathering() {
        SmallInsert first = held;
        held = null;
        if (first != null) {
            queues.flushAnswered(first.tables().toList());
            first.commitAlone();
        }
    }

    /**
     * Call this after the last block. Returns when the client may be answered; throws as {@link TableWriter#write}.
     *
     * @param format of the data, for the system tables
     */
    public void finish(String format, QueryContext context, ClientLink client) {
        if (held == null) {
            return;
        }
        AsyncInserts.Key key = new AsyncInserts.Key(table.uuid(), context.principal().identity(),
                context.principal().chosenRoles(),
                writer.options().withDeduplication(true, ""), limits);
        AsyncInsertLog.Sent sent = new AsyncInsertLog.Sent(context.queryId(), context.currentUser(),
                "INSERT INTO " + SqlText.name(table.name()) + " FORMAT " + format, table.name(), format, writtenRows(),
                writtenBytes());
        writer.setQueued(true);
        Optional<QueuedInsert> queued = queues.offer(key, epoch, held, sent,
                settings.get(QuerySettings.WAIT_FOR_ASYNC_INSERT) || ExactlyOnce.isStrict(settings));
        if (queued.isEmpty()) {
            writer.setQueued(false);
            stopGathering();
        } else if (queued.get().isAwaited) {
            context.allowance().close(); // the queue counts the rows now
            client.releaseSlot();
            await(queued.get());
        } else {
            context.notice(
                    "The rows are not stored yet, because wait_for_async_insert is 0. A crash or an error loses them.");
        }
    }

    private void await(QueuedInsert insert) {
        Duration timeout = timeout(settings);
        if (!insert.awaitFlush(Deadline.after(Ticker.SYSTEM, timeout))) {
            throw new UserException(ErrorCode.TIMEOUT_EXCEEDED,
                    "The insert was not flushed within " + timeout.toMillis()
                            + " ms (wait_for_async_insert_timeout). It stays in the queue and may still be stored");
        }
        insert.throwIfFailed();
    }

    /** How long a statement waits for a flush. */
    public static Duration timeout(SettingValues settings) {
        long ms = Math.min(settings.get(QuerySettings.WAIT_FOR_ASYNC_INSERT_TIMEOUT).toMillis(), Integer.MAX_VALUE);
        return Duration.ofMillis(ms > 0 ? ms : Integer.MAX_VALUE);
    }

    @Override
    public TableDefinition definition() {
        return writer.definition();
    }

    @Override
    public long writtenRows() {
        return writer.writtenRows();
    }

    @Override
    public long writtenBytes() {
        return writer.writtenBytes();
    }
}
