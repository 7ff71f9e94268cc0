package io.millrace.database.table.insert;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.commit.CommitGuard;
import io.millrace.coordination.commit.PlacementGuard;
import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.coordination.commit.ViewsGuard;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.shard.ShardState;
import io.millrace.coordination.shard.Topologies;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
import io.millrace.database.table.distributed.KeyedTables;
import io.millrace.database.table.distributed.Route;
import io.millrace.database.table.distributed.ShardPaths;
import io.millrace.database.table.insert.InsertPlan.Routed;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.storage.shardcommit.Participants;
import io.millrace.storage.shardcommit.ShardAwayException;
import io.millrace.storage.shardcommit.ShardRows;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ColumnBytes;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * All rows that one inserted block gives to its table and to the targets of views, divided by the shard that must store them. Rows that
 * belong to no shard are left to the writing node, such as messages, rows of a KeeperMap, or those of a table with one log for all shards.
 * The inserting thread owns this object.
 */
final class ShardedBlock {
    /**
     * The size of one message with rows for another shard. It is well below the limit of a message, because it is estimated from the
     * average size of a row.
     */
    private static final long MESSAGE_BYTES = 32 << 20;
    /**
     * The most ranges of Kafka offsets that the parts for other shards may record together. Each part's log entry names all ranges of its
     * block, and more would not fit into one ZooKeeper transaction. Above this limit, those parts record none.
     */
    private static final int MAX_RANGES = 2000;

    private final ShardWrites shards;
    private final String ownShard;
    private final boolean isHistory;
    private final List<Routed> own = new ArrayList<>();
    private final SortedMap<String, List<Routed>> others = new TreeMap<>();
    /**
     * For each shard that gets rows, how they were assigned to it: by a sharding key or setting, at random, or as the writer's own shard.
     */
    private final SortedMap<String, List<Route>> routes = new TreeMap<>();
    private boolean isSpread;

    /**
     * Divides the rows of a block by shard.
     *
     * @param isFromKafka whether a consumer has read the block. Rows that a leaving shard would refuse then go to another shard if they
     *     can, because no client could send them again
     * @param isHistory whether a job writes the rows, through a {@link HistoryWriter}. This node's shard takes those even while it is
     *     leaving the cluster, because the moving of its rows waits for the job
     * @param guard is told which tables' maps from sharding key to shard the commit must check
     */
    ShardedBlock(ShardWrites shards, List<Routed> routed, boolean isFromKafka, boolean isHistory,
            PlacementGuard guard) {
        this.shards = shards;
        this.isHistory = isHistory;
        this.ownShard = shards.storage().macros().shard();
        Optional<Route> instead = isFromKafka ? topology().filter(now -> !takesRows(now, ownShard, false))
                .map(now -> shards.router().anyShard(now, shards.storage().context().threads().random().nextLong()))
                : Optional.empty();
        for (Routed each : routed) {
            TableEntry table = each.table().entry();
            Route route = instead.isPresent() && each.route() instanceof Route.Direct && !KeyedTables.isKeyed(table)
                    ? instead.get()
                    : each.route();
            isSpread |= !(route instanceof Route.Direct);
            if (route instanceof Route.Placed placed) {
                guard.add(placed.table(), Optional.of(placed.placement()), false);
            }
            if (ShardPaths.isSharded(table)) {
                add(each, route, guard);
            } else if (!keepsNothing(table)) {
                own.add(each);
            }
        }
    }

    private static boolean keepsNothing(TableEntry table) {
        return table.kind() == TableKind.DISTRIBUTED || table.kind() == TableKind.BUFFER
                || table.kind() == TableKind.NULL;
    }

    private void add(Routed rows, Route route, PlacementGuard guard) {
        TableEntry table = rows.table().entry();
        String shard = route.shardOr(ownShard);
        (shard.equals(ownShard) ? own : others.computeIfAbsent(shard, _ -> new ArrayList<>())).add(rows);
        routes.computeIfAbsent(shard, _ -> new ArrayList<>()).add(route);
        if (!(route instanceof Route.Placed placed && placed.table().equals(table.uuid()))) {
            Optional<Placement> placement = shards.storage().placements().known(table.uuid()).map(Versioned::value);
            guard.add(table.uuid(), placement,
                    placement.isPresent() && shards.hasStrays(table, rows.block(), shard, placement.get()));
        }
    }

    private Optional<Topology> topology() {
        return shards.storage().topologies().known();
    }

    /**
     * Whether a shard takes new rows. A shard that is leaving the cluster takes them only if {@code isAwaited}, which says that they will
     * still be moved out of it: rows whose sharding key is still assigned to that shard, and rows of jobs. A shard that has left takes
     * none.
     */
    static boolean takesRows(Topology topology, String shard, boolean isAwaited) {
        return topology.find(shard).filter(found -> isAwaited || found.state() == ShardState.ACTIVE).isPresent();
    }

    private boolean isPlaced(String shard) {
        return routes.getOrDefault(shard, List.of()).stream().allMatch(Route.Placed.class::isInstance);
    }

    /** Whether a Distributed table has chosen among several shards, so that a repeat of the block may go to others. */
    boolean isSpread() {
        return isSpread;
    }

    /**
     * Returns a guard that checks for views which the block has missed, also in the writer's own shard if that gets no rows. A shard that
     * was added after a POPULATE ended has no record of the new view, so a check of its logs alone would let the block in.
     */
    CommitGuard guardOf(ViewsGuard views) {
        List<TablePath> ownLogs = others.values()
                .stream()
                .flatMap(List::stream)
                .filter(rows -> rows.table().entry().kind() == TableKind.MERGE_TREE)
                .map(rows -> ((MergeTreeSource) rows.table().rows()).replica().path())
                .toList();
        return heads -> {
            ownLogs.stream().distinct().filter(log -> !heads.containsKey(log)).forEach(views::check);
            return views.ops(heads);
        };
    }

    /** Returns the rows that this node writes itself, as one block for each table and each chain of views that leads to it. */
    List<Routed> own() {
        return isSpread ? Routed.joined(own, each -> List.of(each.table(), each.viewPath())) : own;
    }

    /** Returns the rows that are sent to other shards. */
    Stream<Routed> sent() {
        return others.values().stream().flatMap(List::stream);
    }

    /**
     * Returns a test of whether this node's shard has stopped taking these rows. Run the test before the rows are written, and again before
     * each try of the commit, because the node that empties a leaving shard invalidates the commits in flight once the shard's nodes know
     * of it, and counts on no retry following. The test holds no reference to the rows.
     */
    BooleanSupplier isOwnShardClosed() {
        Topologies topologies = shards.storage().topologies();
        boolean hasRows = routes.containsKey(ownShard) || fillsOutbox();
        boolean isAwaited = isHistory || isPlaced(ownShard);
        // The removal of the shard notices placed rows by their placement, and those of a job by the DDL log. It would miss these.
        boolean isOnlyForOutboxes = !isHistory && !routes.containsKey(ownShard);
        return () -> hasRows && topologies.known()
                .filter(now -> !takesRows(now, now.ownShard(), isAwaited)
                        || (isOnlyForOutboxes && now.own().isSealed()))
                .isPresent();
    }

    /**
     * Whether the block puts rows into an outbox of this node's shard, a hidden table in which rows wait to be sent outside the cluster. A
     * shard that is leaving still sends those rows, but one that is sealed or has left may be stopped and dropped at any moment. Only an
     * INSERT straight into a Kafka table sends its rows without the outbox.
     */
    private boolean fillsOutbox() {
        return own.stream()
                .anyMatch(each -> each.table().entry().kind().has(TableKind.Feature.OUTBOX)
                        && (!each.viewPath().isEmpty() || each.table().entry().kind() != TableKind.KAFKA));
    }

    /** Throws if this node already knows of a reason why one of the shards cannot take its rows. */
    void requireShards(boolean isFromKafka) {
        if (isOwnShardClosed().getAsBoolean()) {
            if (routes.getOrDefault(ownShard, List.of()).contains(new Route.Direct())) {
                String why = "Shard " + ownShard
                        + " is being removed from the cluster, or was removed, and takes no rows of its own."
                        + " Write through a Distributed table, or on a node of another shard";
                throw isFromKafka ? new RetriableException(why) : new UserException(ErrorCode.TABLE_IS_READ_ONLY, why);
            }
            if (fillsOutbox() && !routes.containsKey(ownShard)) {
                String why = "Shard " + ownShard
                        + " is being removed from the cluster, or was removed, and takes no rows for a topic or a lake."
                        + " Write on a node of another shard";
                throw isFromKafka ? new RetriableException(why) : new UserException(ErrorCode.TABLE_IS_READ_ONLY, why);
            }
            throw new ShardAwayException(ownShard, "it is being removed from the cluster");
        }
        others.keySet().forEach(this::replicasOf);
    }

    private List<NodeInfo> replicasOf(String name) {
        Topologies topologies = shards.storage().topologies();
        List<NodeInfo> live = liveNodes(topologies.current(), name);
        if (live.isEmpty()) { // perhaps one has just started
            live = liveNodes(topologies.fresh(), name);
        }
        if (live.isEmpty()) {
            throw new ShardAwayException(name,
                    topologies.current().find(name).isPresent() ? "none of its nodes is running"
                            : "it is not in the cluster any more");
        }
        return live;
    }

    private static List<NodeInfo> liveNodes(Topology topology, String shard) {
        return topology.find(shard).map(Shard::liveNodes).orElse(List.of());
    }

    /**
     * Returns the exception for a shard that has taken no rows. It is a {@link StaleBlockException} if routing the rows again may send them
     * elsewhere.
     */
    RetriableException explain(ShardAwayException e) {
        return shards.router().noteAway(e.shard(), routes.getOrDefault(e.shard(), List.of()))
                ? new StaleBlockException(String.valueOf(e.getMessage()))
                : e;
    }

    /**
     * Sends each other shard its rows. A node there writes them as parts, which join this block's commit.
     *
     * @param wanted the settings under which that node is to write the rows
     */
    void send(Participants holders, Shipment.Terms wanted, Function<Routed, Optional<BlockHash>> hashes) {
        Shipment.Terms terms = sent().count() * wanted.ranges().size() <= MAX_RANGES ? wanted
                : new Shipment.Terms(wanted.isFromKafka(), List.of(), wanted.maxPartitions(), wanted.optimize(),
                        wanted.limits());
        others.forEach((shard, pieces) -> {
            List<Routed> all = Routed.joined(pieces, each -> List.of(each.table(), each.viewPath()));
            Shipment shipment = new Shipment(terms, isPlaced(shard),
                    all.stream().map(each -> load(each, hashes.apply(each))).toList());
            holders.send(new ShardRows(shard, replicasOf(shard), out -> {
                out.accept(Shipment.CODEC.encode(shipment));
                for (int i = 0; i < all.size(); i++) {
                    send(all.get(i).block(), shipment.loads().get(i).messageCount(), out);
                }
            }));
        });
    }

    private static Shipment.Load load(Routed rows, Optional<BlockHash> hash) {
        TableEntry table = rows.table().entry();
        Block block = rows.block();
        return new Shipment.Load(table.uuid(), table.name().toString(), Shipment.StoredColumn.of(table, block.schema()),
                rows.viewPath(), rows.viewVersion(), hash,
                Math.clamp(Math.ceilDiv(block.sizeBytes(), MESSAGE_BYTES), 1, block.rowCount()));
    }

    private static void send(Block rows, int messageCount, Consumer<byte[]> out) {
        for (long i = 0; i < messageCount; i++) {
            Block piece = rows.slice((int) (i * rows.rowCount() / messageCount),
                    (int) ((i + 1) * rows.rowCount() / messageCount));
            out.accept(Allowance.leaving(_ -> 0, () -> ColumnBytes.encode(piece.columns())));
        }
    }
}
