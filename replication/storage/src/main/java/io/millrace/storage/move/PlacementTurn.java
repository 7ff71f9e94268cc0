package io.millrace.storage.move;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.FencedWrite;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.Placements;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What one move does with the table's placement: it checks it, freezes it, and gives its next value. Owned by the mover. */
final class PlacementTurn {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementTurn.class);

    private final MoveContext context;
    private final Placements placements;
    private final MovedTable table;
    private final UUID tableId;
    private final MoveRoute route;
    private final MovedRows rows;
    private Optional<Versioned<Placement>> placement = Optional.empty();
    /** Null unless this move may have frozen the placement. */
    private @Nullable Freeze freeze;

    private record Freeze(Versioned<Placement> written, Deadline thawAt) {}

    PlacementTurn(MoveContext context, MovedTable table, MoveRoute route, MovedRows rows) {
        this.context = context;
        this.placements = context.placements();
        this.table = table;
        this.tableId = table.replica().tableId();
        this.route = route;
        this.rows = rows;
    }

    /** Waits for the freeze of any other move, and checks that the placement allows this one. */
    Placement read() {
        placement = placements.awaitThawed(tableId, context.maxWait());
        Placement now = placement.map(Versioned::value).orElse(Placement.KEYLESS);
        switch (rows) {
            case MovedRows.Parts _ -> {
                if (now.hasKey()) {
                    throw refusal("its rows are placed by the key " + now.key() + ", so only slots can move");
                }
            }
            case MovedRows.OfSlots of -> {
                if (!now.key().equals(of.key()) || now.slotCount() != of.slotCount()) {
                    throw refusal(
                            "its rows are not placed by the key " + of.key() + " in " + of.slotCount() + " slots");
                }
                for (int slot : new TreeSet<>(of.slots())) {
                    if (!now.shardOf(slot).equals(route.fromShard()) && !now.shardOf(slot).equals(route.toShard())) {
                        throw refusal("slot " + slot + " belongs to shard " + now.shardOf(slot));
                    }
                }
            }
        }
        return now;
    }

    private UserException refusal(String why) {
        return new UserException(ErrorCode.BAD_ARGUMENTS, "Cannot move rows of table " + table.name() + " from shard "
                + route.fromShard() + " to shard " + route.toShard() + ": " + why + ". Plan the rebalance again");
    }

    /** Step 3. Returns false if another has written the placement since it was read. */
    boolean freeze() {
        Versioned<Placement> before = placement.orElseThrow();
        Versioned<Placement> frozen = new Versioned<>(before.value().frozen(context.node().fence().node()),
                before.version() + 1);
        freeze = new Freeze(frozen, context.deadline(context.limits().freeze()));
        try {
            placement = Optional.of(context.node().fence().write(new FencedWrite<Versioned<Placement>>() {
                @Override
                public List<ZnodeOp> ops() {
                    return List.of(Placements.write(tableId, frozen.value(), before.version()));
                }

                @Override
                public Versioned<Placement> applied(List<String> paths) {
                    return frozen;
                }

                @Override
                public Optional<Versioned<Placement>> find() {
                    return placements.read(tableId).filter(frozen::equals);
                }
            }, context.maxWait()));
            return true;
        } catch (ZnodeConflictException e) {
            freeze = null;
            return false;
        } catch (UnknownOutcomeException e) {
            throw new RetriableException(
                    "ZooKeeper was lost before the move of table " + table.name() + " was committed", e);
        }
    }

    boolean isFrozen() {
        return freeze != null;
    }

    void thawIfLate() {
        if (freeze != null && freeze.thawAt().isPassed()) {
            thaw();
        }
    }

    /** Whether {@link #commitOp} can still succeed. */
    boolean isCurrent() {
        return placements.read(tableId).equals(placement);
    }

    ZnodeOp commitOp() {
        Placement now = placement.map(Versioned::value).orElse(Placement.KEYLESS).thawed();
        Placement next = (rows instanceof MovedRows.OfSlots of ? now.withSlots(of.slots(), route.toShard()) : now)
                .withMoves(now.moves() + 1);
        return placement.map(read -> Placements.write(tableId, next, read.version()))
                .orElseGet(() -> placements.create(tableId, next));
    }

    /** The commit has thawed it. */
    void committed() {
        freeze = null;
    }

    /** Leaves a later freeze alone, which may be that of another move of this node. */
    void thaw() {
        Freeze own = freeze;
        if (own == null) {
            return;
        }
        freeze = null;
        try {
            placements.read(tableId)
                    .filter(own.written()::equals)
                    .ifPresent(now -> placements.thaw(tableId, now));
        } catch (RetriableException e) {
            LOG.info("The placement of table {} is left to its writers to thaw: {}", table.name(), e.getMessage());
        }
    }
}
