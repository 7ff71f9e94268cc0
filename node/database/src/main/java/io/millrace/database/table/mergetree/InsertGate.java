package io.millrace.database.table.mergetree;

import io.millrace.catalog.definition.EngineName;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableSetting;
import io.millrace.coordination.commit.BlockWindow;
import io.millrace.coordination.commit.WindowLimits;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.ingest.block.FlushDelay;
import io.millrace.storage.quorum.TableQuorum;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.DiskRoom;
import io.millrace.storage.table.InsertRows;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a block must pass on its way into one table: free space, the limits on parts, and its quorum. Any thread. */
public final class InsertGate {
    private static final Logger LOG = LoggerFactory.getLogger(InsertGate.class);
    /** The hashes of a table must fit into one answer of ZooKeeper. */
    private static final int LARGEST_WINDOW = 1_000_000;
    /** Listing more hashes would slow each insert down. */
    private static final int LARGEST_EXACT_WINDOW = 1000;

    private final String table;
    private final BackPressure pressure;
    private final DiskRoom room;
    private final TableQuorum quorum;
    private final OptionalDouble minFreeBytes;
    private final OptionalDouble minFreeRatio;
    /** Empty while an insert uses it, and for a window that is only pruned in the background. */
    private final AtomicReference<@Nullable BlockWindow> exactWindow = new AtomicReference<>();

    public InsertGate(TableEntry entry, TableReplica replica, BackPressure pressure) {
        ReplicaContext context = replica.changes().context();
        this.table = entry.name().toString();
        this.pressure = pressure;
        this.room = context.store().room();
        this.quorum = new TableQuorum(table, replica, isReplicated(entry));
        this.minFreeBytes = number(entry, TableSetting.MIN_FREE_DISK_BYTES_TO_PERFORM_INSERT);
        this.minFreeRatio = number(entry, TableSetting.MIN_FREE_DISK_RATIO_TO_PERFORM_INSERT);
        int maxHashes = windowOf(entry).maxHashes().orElse(LARGEST_WINDOW);
        if (!isReplicated(entry) && maxHashes <= LARGEST_EXACT_WINDOW) {
            exactWindow.set(new BlockWindow(context.znodes(), replica.path(), replica.tableId().toString(), maxHashes));
        }
    }

    /** A table that does not deduplicate by content keeps the default window, for tokens. */
    public static WindowLimits windowOf(TableEntry entry) {
        boolean isReplicated = isReplicated(entry);
        int count = (int) number(entry,
                isReplicated ? TableSetting.REPLICATED_DEDUPLICATION_WINDOW
                        : TableSetting.NON_REPLICATED_DEDUPLICATION_WINDOW)
                .orElse(0);
        OptionalDouble seconds = number(entry, TableSetting.REPLICATED_DEDUPLICATION_WINDOW_SECONDS);
        return new WindowLimits(count == 0 ? OptionalInt.empty() : OptionalInt.of(Math.min(count, LARGEST_WINDOW)),
                isReplicated && seconds.isPresent() ? Optional.of(Duration.ofSeconds((int) seconds.getAsDouble()))
                        : Optional.empty());
    }

    private static boolean isReplicated(TableEntry entry) {
        return EngineName.isReplicated(entry.engine().orElseThrow());
    }

    /** A table that was stored without a check of its settings must still open. */
    private static OptionalDouble number(TableEntry entry, TableSetting setting) {
        String text = setting.writtenIn(entry).orElse("");
        return text.matches("\\d+(\\.\\d*)?([eE][-+]?\\d+)?") ? OptionalDouble.of(Double.parseDouble(text))
                : OptionalDouble.empty();
    }

    public FlushDelay flushDelay() {
        return pressure.flushDelay();
    }

    public TableQuorum quorum() {
        return quorum;
    }

    /**
     * Returns when the rows may be written.
     *
     * @throws UserException      NOT_ENOUGH_SPACE (243), TOO_MANY_PARTS (252)
     * @throws RetriableException the same for a block from Kafka, which its consumer offers again
     */
    public void admit(InsertRows rows, InsertLimits limits) {
        boolean isFromKafka = !rows.sourceRanges().isEmpty();
        double ratio = minFreeRatio.orElse(limits.minFreeRatio());
        long wantedBytes = (long) Math.max(minFreeBytes.orElse((double) limits.minFreeBytes()),
                ratio > 0 ? ratio * room.totalBytes() : 0);
        room.refusal(rows.block().sizeBytes(), wantedBytes).ifPresent(why -> {
            String message = "Cannot insert into table " + table + ". " + why + ". Free some space" + (wantedBytes > 0
                    ? ", or lower min_free_disk_bytes_to_perform_insert and min_free_disk_ratio_to_perform_insert"
                    : "");
            throw isFromKafka ? new RetriableException(message)
                    : new UserException(ErrorCode.NOT_ENOUGH_SPACE, message);
        });
        pressure.admit(rows.partitions().ids(), limits, isFromKafka);
        if (!isFromKafka) {
            pruneExactWindow();
        }
    }

    /** In ClickHouse a block leaves a non-replicated window at once, not in the background. */
    private void pruneExactWindow() {
        BlockWindow window = exactWindow.getAndSet(null);
        if (window == null) {
            return;
        }
        try {
            window.prune();
        } catch (RetriableException e) {
            LOG.debug("The deduplication window of {} is pruned later: {}", table, e.getMessage());
        } finally {
            exactWindow.set(window);
        }
    }
}
