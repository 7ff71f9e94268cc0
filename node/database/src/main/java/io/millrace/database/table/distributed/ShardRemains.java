package io.millrace.database.table.distributed;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.commit.BlockWindow;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.replica.ReplicaRegistry;
import io.millrace.coordination.replica.ReplicaStatus;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.Placements;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.TableSchema;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Znodes;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.outbox.Outbox;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What ZooKeeper has of one shard, for a node that leaves it: the logs of its tables, and its slots. Every method asks ZooKeeper, may throw
 * {@link RetriableException}, and is harmless to repeat. For any thread.
 */
public final class ShardRemains {
    private static final int MAX_NAMED = 5;

    private final Znodes znodes;
    private final Placements placements;
    private final ShardPaths paths;
    private final Catalog catalog;
    private final String shard;
    private final List<Log> logs;

    /** @param id that the log was created with: the table's, or its outbox's */
    private record Log(TableEntry table, UUID id, TablePath path) {}

    /** Finds the logs. */
    public ShardRemains(Znodes znodes, Placements placements, Macros macros, Catalog catalog, String shard) {
        this.znodes = znodes;
        this.placements = placements;
        this.catalog = catalog;
        this.shard = shard;
        this.paths = new ShardPaths(znodes, macros);
        this.logs = catalog.storedTables()
                .flatMap(table -> table.kind().has(TableKind.Feature.OUTBOX)
                        ? Stream.of(new Log(table, logId(table), TablePath.of(logId(table), shard)))
                        : paths.of(table)
                                .stream()
                                .filter(each -> each.shard().equals(shard))
                                .map(each -> new Log(table, table.uuid(), each.path())))
                .filter(log -> new Tables(znodes).head(log.path()).isPresent())
                .toList();
    }

    /** The id under which a node stores a table's parts. One with an outbox has those of the outbox. */
    public static UUID logId(TableEntry table) {
        return table.kind().has(TableKind.Feature.OUTBOX) ? Outbox.idOf(table.uuid()) : table.uuid();
    }

    public String shard() {
        return shard;
    }

    /** The nodes that have a replica in one of its logs, by name. */
    public List<String> nodes() {
        return logs.stream().flatMap(this::replicas).map(each -> each.state().node()).distinct().sorted().toList();
    }

    public boolean hasLogs() {
        return !logs.isEmpty();
    }

    public boolean hasReplicasBesides(Set<String> nodes) {
        return logs.stream().anyMatch(log -> replicas(log).anyMatch(each -> !nodes.contains(each.state().node())));
    }

    /** What would be lost with the shard, as the end of a sentence that begins with its name; empty if nothing. */
    public Optional<String> loss() {
        return Stream.concat(tablesWithRows().map(tables -> "has rows of " + tables).stream(),
                tablesWithSlots().map(tables -> "is the place for some keys of " + tables).stream())
                .reduce((rows, slots) -> rows + ", and " + slots);
    }

    /** For a message; empty if there are none. */
    public Optional<String> tablesWithRows() {
        Set<UUID> present = catalog.tables().map(TableEntry::uuid).collect(Collectors.toSet());
        return named(
                logs.stream().filter(log -> present.contains(log.table().uuid()) && mayHaveRows(log)).map(Log::table));
    }

    public boolean mayHaveRowsOf(TableEntry table) {
        return logs.stream().anyMatch(log -> log.table().uuid().equals(table.uuid()) && mayHaveRows(log));
    }

    /** For a message; empty if there are none. */
    public Optional<String> tablesWithSlots() {
        return named(catalog.tables().filter(table -> withSlots(table).isPresent()));
    }

    /** @throws io.millrace.coordination.failure.ConflictException one of them is alive */
    public void removeReplicasOf(Set<String> nodes) {
        for (Log log : logs) {
            replicas(log).filter(each -> nodes.contains(each.state().node()))
                    .forEach(each -> new ReplicaRegistry(znodes, log.path()).removeStopped(each.replica()));
        }
    }

    /** Then a new shard of this name begins with empty tables, and does not wait for parts that nobody has. */
    public void deleteLogs() {
        logs.forEach(log -> new Tables(znodes).drop(log.path(), log.id().toString()));
    }

    /** For a shard whose rows have moved away. A repeat of one of its INSERTs is recognized as long as any shard has the block's hash. */
    public void giveBlockHashesTo(Shard heir, Supplier<UUID> uuids) {
        for (Log log : logs) {
            if (log.table().kind() == TableKind.MERGE_TREE) {
                copyBlockHashes(log, paths.pathIn(log.table(), heir));
            }
        }
        giveOutboxHashesTo(heir, uuids);
    }

    /**
    * For a shard that is given up. Its hashes go with it, so that a repeated INSERT brings the lost rows back. But if a rebalance has moved rows of a table, some
    * rows of a block may live on in another shard, which has no hash for them. So the heir gets those hashes, and refuses a repeat.
    */
    public void giveDoubtfulHashesTo(Shard heir) {
        for (Log log : logs) {
            if (log.table().kind() == TableKind.MERGE_TREE
                    && placements.read(log.table().uuid()).filter(found -> found.value().moves() > 0).isPresent()) {
                new BlockWindow(znodes, paths.pathIn(log.table(), heir), log.id().toString(),
                        BlockWindow.DEFAULT_MAX_HASHES).inheritFromLost(log.path());
            }
        }
    }

    /**
     * An INSERT puts its messages into the outbox of the node that runs it, whichever shards get its rows. Only that outbox's hash keeps a
     * repeat from sending them again. A shard has no outbox until it writes a message, so the heir may get its own here.
     */
    public void giveOutboxHashesTo(Shard heir, Supplier<UUID> uuids) {
        for (Log log : logs) {
            if (log.table().kind().has(TableKind.Feature.OUTBOX) && !znodes.children(log.path().blocks()).isEmpty()) {
                TablePath outbox = TablePath.of(log.id(), heir.name());
                var _ = new Tables(znodes).create(outbox, log.id().toString(),
                        new TableSchema(0, Outbox.newSenderId(uuids.get())));
                copyBlockHashes(log, outbox);
            }
        }
    }

    private void copyBlockHashes(Log log, TablePath heir) {
        new BlockWindow(znodes, heir, log.id().toString(), BlockWindow.DEFAULT_MAX_HASHES).inheritFrom(log.path());
    }

    /** No other shard has rows of these slots, so a placement that was enforced stays so. */
    public void giveSlotsTo(List<Shard> heirs) {
        catalog.storedTables()
                .forEach(table -> withSlots(table)
                        .ifPresent(found -> write(table, inherited(found.value(), shard, heirs), found.version())));
    }

    /** For a shard that comes back with rows: placements made during its absence have not accounted for them. */
    public void endEnforcement() {
        catalog.storedTables()
                .forEach(table -> placements.read(table.uuid())
                        .filter(found -> found.value().isGuarded())
                        .ifPresent(found -> write(table, found.value().thawed().withEnforced(false), found.version())));
    }

    private void write(TableEntry table, Placement placement, int expectedVersion) {
        znodes.multiOrRetryLater(List.of(Placements.write(table.uuid(), placement, expectedVersion)),
                "the placement of table " + table.name() + " may not be written");
    }

    /** Each remaining shard gets a run of the slots, by its weight. */
    static Placement inherited(Placement placement, String shard, List<Shard> heirs) {
        List<Integer> slots = List.copyOf(placement.slotsOf(shard));
        long total = heirs.stream().mapToLong(Shard::weight).sum();
        Placement next = placement.thawed().withMoves(placement.moves() + 1);
        long before = 0;
        for (Shard heir : heirs) {
            long upTo = before + heir.weight();
            next = next.withSlots(
                    slots.subList((int) (slots.size() * before / total), (int) (slots.size() * upTo / total)),
                    heir.name());
            before = upTo;
        }
        return next;
    }

    private Optional<Versioned<Placement>> withSlots(TableEntry table) {
        return placements.read(table.uuid()).filter(found -> found.value().slots().contains(shard));
    }

    private boolean mayHaveRows(Log log) {
        return new ReplicaRegistry(znodes, log.path()).mayHaveParts();
    }

    private Stream<ReplicaStatus> replicas(Log log) {
        return new ReplicaRegistry(znodes, log.path()).list().stream();
    }

    /** For a message; empty if there are none. */
    public static Optional<String> named(Stream<TableEntry> tables) {
        List<String> names = tables.map(table -> table.name().toString()).distinct().sorted().toList();
        return names.isEmpty() ? Optional.empty()
                : Optional.of(String.join(", ", names.subList(0, Math.min(MAX_NAMED, names.size())))
                        + (names.size() > MAX_NAMED ? " and " + (names.size() - MAX_NAMED) + " more tables" : ""));
    }
}
