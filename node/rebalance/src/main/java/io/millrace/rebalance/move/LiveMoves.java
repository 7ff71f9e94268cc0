package io.millrace.rebalance.move;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.member.ClusterLevel;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.ShardState;
import io.millrace.coordination.znode.Versioned;
import io.millrace.database.system.StorageNames;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.move.MoveLimits;
import io.millrace.storage.move.MoveRoute;
import io.millrace.storage.move.MovedRows;
import io.millrace.storage.move.MovedTable;
import io.millrace.storage.move.ShardMoves;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/** Moves between the tables that run on this node and those of other shards. For any thread. */
public final class LiveMoves {
    private final LiveTables tables;
    private final StorageServices storage;
    private final Supplier<QueryContext> contexts;
    private final ShardMoves moves;

    /** This node's replica of a table, at one entry of the catalog. */
    private record OpenTable(TableEntry entry, MergeTreeSource source, MovedTable moved) {}

    public LiveMoves(LiveTables tables, TableServices services) {
        this.tables = tables;
        this.contexts = services.server().contexts();
        this.storage = services.storage();
        this.moves = new ShardMoves(storage.context(), storage.calls(), storage.placements(),
                storage.merging().merges()::newAllowance, MoveLimits.DEFAULT);
    }

    /** Receives the moves of other shards from now on. Once for each node. */
    public void serve() {
        moves.serve(table -> open(table).moved());
    }

    /**
     * Runs one move from this node's shard, on the calling thread. Running a request again never doubles a row.
     * Throws as {@link ShardMoves#run}.
     *
     * @return the bytes that one replica of the target has gained
     */
    public long run(MoveRequest request, MoveWatch watch) {
        OpenTable table = open(request.table());
        String fromShard = storage.macros().shard();
        if (request.toShard().equals(fromShard)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Cannot move rows of table " + table.entry().name()
                    + " to shard " + fromShard + ": node " + storage.nodeName() + " belongs to that shard");
        }
        RowChoice choice = new RowChoice(table.entry(), table.source(), tables, contexts,
                new ClusterLevel(storage.context().znodes()));
        MovedRows rows = switch (request.rows()) {
            case MoveRequest.WholeParts(long aboutBytes) -> choice.wholeParts(aboutBytes);
            case MoveRequest.Slots(Set<Integer> slots) -> choice.slots(
                    storage.placements().read(request.table()).map(Versioned::value).orElse(Placement.KEYLESS), slots,
                    request.toShard());
        };
        List<PartFact> added = moves.run(table.moved(),
                new MoveRoute(fromShard, request.toShard(), () -> receivers(request)),
                rows, watch::sent);
        return added.stream().mapToLong(PartFact::sizeBytes).sum();
    }

    /** A shard that is leaving takes only the strays of slots that it still has. */
    private List<NodeInfo> receivers(MoveRequest request) {
        return storage.topologies()
                .fresh()
                .find(request.toShard())
                .filter(shard -> shard.state() == ShardState.ACTIVE || hasAllSlots(request))
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Cannot move rows to shard " + request.toShard()
                                + ": there is no such shard, or it is leaving the cluster"))
                .liveNodes();
    }

    private boolean hasAllSlots(MoveRequest request) {
        return request.rows() instanceof MoveRequest.Slots(Set<Integer> slots) && storage.placements()
                .read(request.table())
                .filter(placement -> placement.value().slotsOf(request.toShard()).containsAll(slots))
                .isPresent();
    }

    private OpenTable open(UUID id) {
        TableEngine engine = tables.engine(id).orElse(null);
        if (engine == null) {
            throw new UserException(ErrorCode.UNKNOWN_TABLE,
                    "Node " + storage.nodeName() + " has no table with the uuid " + id
                            + ": it was dropped or detached, or could not be opened");
        }
        TableEntry entry = engine.entry();
        if (!(engine.rows() instanceof MergeTreeSource source)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "Cannot move rows of table " + entry.name() + ": its engine is "
                            + entry.engineName() + ", and only tables of the MergeTree family can move");
        }
        TableMerges merges = storage.merging().merges().find(id).orElseThrow(() -> changed(entry));
        MergeRecipe recipe = merges.recipe();
        if (recipe.layout().schemaVersion() != entry.schemaVersion()) {
            throw changed(entry);
        }
        return new OpenTable(entry, source,
                new MovedTable(entry.name().toString(), source.replica(), merges, recipe,
                        source.keys().get()::sortKey, new StorageNames(entry, storage.policies()).targetDisk()));
    }

    private RetriableException changed(TableEntry table) {
        return new RetriableException(
                "table " + table.name() + " is being altered or detached on node " + storage.nodeName());
    }
}
