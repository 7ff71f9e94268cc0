package io.millrace.clustertests.simulation;

import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.PlacementGuard;
import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.Placements;
import io.millrace.coordination.time.Deadline;
import io.millrace.storage.call.NodeCalls;
import io.millrace.storage.mergescheduler.Merges;
import io.millrace.storage.mergescheduler.TargetDisk;
import io.millrace.storage.move.MergeEffect;
import io.millrace.storage.move.MoveLimits;
import io.millrace.storage.move.MoveRoute;
import io.millrace.storage.move.MovedRows;
import io.millrace.storage.move.MovedTable;
import io.millrace.storage.move.ShardMoves;
import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import io.millrace.storage.replica.BlockInserter;
import io.millrace.storage.replica.InsertTarget;
import io.millrace.storage.replica.PreparedParts;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.shardcommit.Intake;
import io.millrace.storage.shardcommit.ParticipantCall;
import io.millrace.storage.shardcommit.Participants;
import io.millrace.storage.shardcommit.ShardRows;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/** The sharded tables of one process, and its inserts and moves, as the database would run them. On the fibers of that process. */
final class ShardProcess {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final List<MergeEffect> EFFECTS = List.of(MergeEffect.values());
    private static final MoveLimits LIMITS = new MoveLimits(TIMEOUT, Duration.ofSeconds(2), 2_000, 60);

    private final ShardWork work;
    private final String shard;
    private final BlockInserter inserter;
    private final ReplicaContext context;
    private final NodeCalls calls;
    private final Merges merges;
    private final Map<UUID, TableReplica> replicas;
    private final Placements placements;
    private final ShardMoves moves;

    /** Serves calls from now on. */
    ShardProcess(ShardWork work, String shard, BlockInserter inserter, NodeCalls calls, Merges merges,
            Map<UUID, TableReplica> replicas) {
        this.work = work;
        this.shard = shard;
        this.inserter = inserter;
        this.context = inserter.context();
        this.calls = calls;
        this.merges = merges;
        this.replicas = replicas;
        this.placements = new Placements(context.znodes(), context.ticker());
        this.moves = new ShardMoves(context, calls, placements, merges::newAllowance, LIMITS);
        for (ShardedTable table : ShardedTable.values()) {
            merges.register(replica(table), work::recipe);
        }
        ParticipantCall.serve(calls, inserter, rows -> new Intake.Taken(targets(rows.get()), List.of(), () -> {}));
        moves.serve(this::moved);
    }

    String shard() {
        return shard;
    }

    TableReplica replica(ShardedTable table) {
        return replicas.get(table.id());
    }

    /** @param looseShard gets all rows of the table without a key */
    Oracle.Outcome insert(String token, List<Long> ids, String looseShard) {
        Participants holders = new Participants(context, calls, token);
        try (PreparedParts parts = prepare(token, ids, looseShard, holders)) {
            holders.awaitPrepared();
            return commit(parts);
        } catch (RetriableException refused) {
            return Oracle.Outcome.FAILED;
        }
    }

    private PreparedParts prepare(String token, List<Long> ids, String looseShard, Participants holders) {
        try {
            Placement placement = placements.cached(ShardedTable.PLACED.id()).orElseThrow().value();
            SortedMap<String, ByteWriter> routed = new TreeMap<>();
            for (long id : ids) {
                route(ShardedTable.PLACED, id, placement.shardOf(ShardedTable.slotOf(id)), routed);
                route(ShardedTable.LOOSE, id, looseShard, routed);
            }
            ByteWriter own = routed.remove(shard);
            routed.forEach((other, rows) -> holders
                    .send(new ShardRows(other, work.nodesOf(other), out -> out.accept(rows.copyBytes()))));
            PreparedParts parts = inserter.prepare(token, own == null ? List.of() : targets(own.copyBytes()));
            parts.alsoCommit(holders);
            PlacementGuard guard = new PlacementGuard(placements, context.ticker());
            guard.add(ShardedTable.PLACED.id(), Optional.of(placement), false);
            parts.guardBy(guard);
            return parts;
        } catch (RetriableException refused) {
            holders.release(true);
            throw refused;
        }
    }

    private static void route(ShardedTable table, long id, String shard, Map<String, ByteWriter> routed) {
        ByteWriter out = routed.computeIfAbsent(shard, _ -> new ByteWriter(64));
        out.text(table.name());
        out.i64(id);
    }

    private List<InsertTarget> targets(byte[] routed) {
        SortedMap<ShardedTable, List<Message>> rows = new TreeMap<>();
        for (ByteReader in = new ByteReader(routed); in.remaining() > 0;) {
            rows.computeIfAbsent(ShardedTable.valueOf(in.text()), _ -> new ArrayList<>())
                    .add(Message.inserted(in.i64()));
        }
        List<InsertTarget> targets = new ArrayList<>();
        rows.forEach((table, messages) -> targets.add(new InsertTarget(replica(table),
                Rows.forTarget(Tables.SPLIT, Rows.block(messages), List.of()), "", 0, Optional.empty())));
        return targets;
    }

    private Oracle.Outcome commit(PreparedParts parts) {
        Deadline deadline = Deadline.after(context.ticker(), TIMEOUT);
        while (true) {
            Oracle.Outcome late;
            try {
                return parts.commit(List.of()) instanceof CommitOutcome.Committed ? Oracle.Outcome.OK
                        : Oracle.Outcome.FAILED;
            } catch (StaleBlockException stale) {
                return Oracle.Outcome.FAILED;
            } catch (RetriableException absent) {
                late = Oracle.Outcome.FAILED;
            } catch (UnknownOutcomeException perhaps) {
                late = Oracle.Outcome.UNKNOWN;
            }
            if (deadline.isPassed() || !deadline.sleep(Duration.ofMillis(200))) {
                return late;
            }
        }
    }

    /** Moves some of this shard's slots or parts. Returns whether rows have moved. */
    boolean move(ShardedTable table, String toShard, Dice dice) {
        MovedRows rows = new MovedRows.Parts(dice.spread(1, 20_000), MergeEffect.KEEPS_ROWS);
        if (table == ShardedTable.PLACED) {
            Set<Integer> slots = placements.read(table.id())
                    .orElseThrow()
                    .value()
                    .slotsOf(shard)
                    .stream()
                    .filter(_ -> dice.oneIn(2))
                    .collect(Collectors.toSet());
            rows = new MovedRows.OfSlots(ShardedTable.KEY, ShardedTable.SLOTS, slots,
                    new MutationCommand(List.of(), List.of(), 0, true,
                            SlotRecipe.deleting(slot -> !slots.contains(slot))),
                    MutationCommand.ofMove("moved", 0, SlotRecipe.deleting(slots::contains)), _ -> false,
                    EFFECTS.get(dice.next31() % EFFECTS.size()));
        }
        return !moves.run(moved(table.id()), new MoveRoute(shard, toShard, () -> work.nodesOf(toShard)), rows, _ -> {})
                .isEmpty();
    }

    private MovedTable moved(UUID table) {
        SlotRecipe recipe = work.recipe();
        return new MovedTable(table.toString(), replicas.get(table), merges.find(table).orElseThrow(), recipe,
                recipe::sortKey, TargetDisk.LOCAL);
    }
}
