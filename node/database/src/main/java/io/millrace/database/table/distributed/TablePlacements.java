package io.millrace.database.table.distributed;

import io.millrace.coordination.codec.FormatLevel;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.member.ClusterLevel;
import io.millrace.coordination.member.NodeBehind;
import io.millrace.coordination.shard.FirstPlacement;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.Placements;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.database.catalog.Catalog;
import io.millrace.database.catalog.TableEntry;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Makes the placements of a catalog's tables, and ends their enforcement. For any thread; each call blocks its own. */
public record TablePlacements(StorageServices storage, Catalog catalog) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofMillis(10);

    /**
     * The table's placement. If it has none with a key, one is made: ClickHouse's layout if no shard has rows; all slots on the only
     * shard that has; else ClickHouse's layout, not enforced. Rows of the keyed tables behind its views count too. A placement that is
     * there is returned as it is, whatever its key.
     *
     * <p>Writers refuse to make an unenforced placement for keyed tables, but follow one that is there. So call this only when the rows
     * are about to be moved.
     *
     * @throws UserException      SUPPORT_IS_DISABLED (344) while a node is below format level 7
     * @throws RetriableException perhaps not made
     */
    public Versioned<Placement> ensure(TableEntry table, ShardingKey key) {
        return ensure(table, key, _ -> {});
    }

    /** @param require gets the shards that have rows, and may throw to refuse the placement */
    Versioned<Placement> ensure(TableEntry table, ShardingKey key, Consumer<List<String>> require) {
        requireLevel(storage, "The placement of table " + table.name());
        return first().ensure(table.uuid(), key.text(), logsOf(table), require);
    }

    /** Of the table, and of the keyed tables behind its views. */
    public List<String> shardsWithRows(TableEntry table) {
        return first().shardsWithRows(storage.topologies().current(), logsOf(table).get());
    }

    private FirstPlacement first() {
        return new FirstPlacement(storage.context().znodes(), storage.ticker(), storage.nodeName(),
                storage.placements(), storage.topologies());
    }

    private Supplier<Map<TablePath, String>> logsOf(TableEntry table) {
        List<TableEntry> tables = Stream.concat(Stream.of(table), new KeyedTables(catalog).keyedFrom(table).stream())
                .distinct()
                .toList();
        ShardPaths paths = new ShardPaths(storage.context().znodes(), storage.macros());
        return () -> {
            Map<TablePath, String> logs = new TreeMap<>();
            tables.forEach(each -> paths.of(each).forEach(found -> logs.put(found.path(), found.shard())));
            return logs;
        };
    }

    /** @throws UserException SUPPORT_IS_DISABLED (344) */
    static void requireLevel(StorageServices storage, String what) {
        List<NodeBehind> behind = new ClusterLevel(storage.context().znodes()).behind();
        if (!behind.isEmpty()) {
            throw new UserException(ErrorCode.SUPPORT_IS_DISABLED, what + " needs format level " + FormatLevel.CURRENT
                    + " on all nodes. Upgrade these first: " + NodeBehind.text(behind));
        }
    }

    /**
     * Runs something that adds or changes rows of this shard without a look at their slots. The enforcement ends before it, and again
     * after it, since a rebalance may have come between.
     */
    public void runAgainst(TableEntry table, Runnable change) {
        runAgainst(table, _ -> true, change);
    }

    /** @param matters whether the change touches the placement with that key */
    public void runAgainst(TableEntry table, Predicate<String> matters, Runnable change) {
        endEnforcement(table, matters);
        try {
            change.run();
        } catch (RuntimeException e) {
            try {
                endEnforcement(table, matters); // it may have been done in part
            } catch (RuntimeException later) {
                e.addSuppressed(later);
            }
            throw e;
        }
        try {
            endEnforcement(table, matters);
        } catch (RetriableException e) {
            throw new UserException(ErrorCode.UNFINISHED, "The change is made, but the placement of table "
                    + table.name() + " could not be checked after it. Cause: " + e.getMessage(), e);
        }
    }

    private void endEnforcement(TableEntry table, Predicate<String> matters) {
        if (storage.topologies().known().map(Topology::isOneShard).orElse(true)) {
            return;
        }
        Deadline deadline = Deadline.after(storage.ticker(), TIMEOUT);
        Retry.every(PAUSE).call(deadline, List.of(ZnodeConflictException.class, UnknownOutcomeException.class), () -> {
            // Also one that is not enforced is written: a server that lags may show it so.
            storage.placements()
                    .awaitThawed(table.uuid(), deadline)
                    .filter(found -> found.value().hasKey() && matters.test(found.value().key()))
                    .ifPresent(found -> storage.context()
                            .znodes()
                            .multi(List.of(Placements.write(table.uuid(), found.value().withEnforced(false),
                                    found.version()))));
            return table;
        }, (last, _) -> new RetriableException("the placement of table " + table.name() + " could not be written",
                last));
    }
}
