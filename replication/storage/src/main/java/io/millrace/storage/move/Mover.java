package io.millrace.storage.move;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.FenceToken;
import io.millrace.coordination.log.Mutation;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.oncluster.ClusterQueue;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.merge.MergePolicy;
import io.millrace.storage.merge.MergedRows;
import io.millrace.storage.merge.SortedRows;
import io.millrace.storage.replica.ReplicaChanges;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The steps of one move, on a replica of the source. Used once, by one thread. */
final class Mover implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Mover.class);
    /** Shorter than the life of a new part, so that the plan holds it before it is merged. */
    private static final Duration LOOK_PAUSE = Duration.ofMillis(50);
    private static final int MAX_ROUNDS = 30;
    /** After so many rounds the mover freezes however much is left: the writers are faster than it is. */
    private static final int CALM_ROUNDS = 8;
    private static final int FEW_PARTS = 100;
    /** A report may cost a round trip to another node. */
    private static final int REPORT_BYTES = 1 << 20;

    private final MoveContext context;
    private final MovedTable table;
    private final MoveRoute route;
    private final MovedRows rows;
    private final Allowance allowance;
    private final LongConsumer progress;
    private final String token;
    private final CopyPlan plan;
    private final PlacementTurn placement;
    private final ClusterQueue orders;
    private Deadline nextLook;
    private Deadline nextReport;
    private long untoldBytes;
    /** The fraction of the source's rows that is expected to move. */
    private double share = 1;
    /** Rows from later blocks are sent without a limit on the rate. */
    private long lastLimitedBlock = Long.MAX_VALUE;

    Mover(MoveContext context, MovedTable table, MoveRoute route, MovedRows rows, Allowance allowance,
            LongConsumer progress) {
        this.context = context;
        this.table = table;
        this.route = route;
        this.rows = rows;
        this.allowance = allowance;
        this.progress = progress;
        this.token = ReplicaChanges.MOVE_TOKEN_PREFIX + context.node().partIds().get();
        this.plan = new CopyPlan(table, rows, () -> { report(0); allowance.nextBatch(); });
        this.placement = new PlacementTurn(context, table, route, rows);
        this.orders = new ClusterQueue(context.node().znodes(), context.node().fence());
        this.nextLook = context.deadline(Duration.ZERO);
        this.nextReport = nextLook;
    }

    List<PartFact> run() {
        long firstIndex = catchUp();
        Placement before = placement.read();
        if (rows instanceof MovedRows.OfSlots of) {
            long owned = of.slots().stream().filter(slot -> before.shardOf(slot).equals(route.fromShard())).count();
            if (owned == 0 && before.isEnforced()) {
                return List.of(); // moved already
            }
            share = Math.max((double) of.slots().size() / of.slotCount(),
                    (double) owned / Math.max(1, before.slotsOf(route.fromShard()).size()));
            requireFewPartitions();
        } else if (!pickParts()) {
            return List.of();
        }
        MoveMessage.Open opening = new MoveMessage.Open(table.replica().tableId(), token, table.schemaVersion(),
                (long) (share * plan.left().stream().mapToLong(CopyPlan.Piece::localBytes).sum()));
        context.reach(MoveFailpoints.BEFORE_OPEN);
        try (Receivers receivers = new Receivers(context, route, opening, this::checkpoint)) {
            MoveMessage.Agreed target = receivers.open(); // step 1
            if (target.path().equals(table.replica().path())) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "Cannot move rows of table " + table.name()
                        + ": both shards have all of them, because they share the ZooKeeper path " + target.path());
            }
            context.reach(MoveFailpoints.AFTER_OPEN);
            return inRounds(receivers, new MoveCommit(context, table, rows, token, target), firstIndex);
        }
    }

    private void requireFewPartitions() {
        int count = table.replica().storage().index().partitions().size();
        int most = context.limits().maxPartitions(rows.mergeEffect());
        if (count > most) {
            throw new UserException(ErrorCode.LIMIT_EXCEEDED,
                    "Cannot move slots of table " + table.name() + ": it has " + count
                            + " partitions in shard " + route.fromShard() + ", and one transaction takes " + most
                            + ". Drop old partitions, or copy the rows into a table with a coarser PARTITION BY");
        }
    }

    /** Returns whether the plan has parts. Merges with parts that stay may have taken away those that it had. */
    private boolean pickParts() {
        if (rows instanceof MovedRows.Parts whole && plan.parts().isEmpty()) {
            plan.take(PartPick.closestTo(whole.aboutBytes(), table.replica().storage().partSet(),
                    context.limits().maxWholeParts()));
            table.requireAsBefore();
            boolean hasParts = !plan.left().isEmpty();
            plan.update();
            return hasParts;
        }
        return true;
    }

    private List<PartFact> inRounds(Receivers receivers, MoveCommit commit, long firstIndex) {
        for (int round = 1; round <= MAX_ROUNDS; round++) {
            long bytesBefore = bytesLeft();
            awaitSource();
            copy(receivers, bytesLeft()); // step 2
            var _ = receivers.hold(plan.copies()); // so that no freeze waits for a large fetch
            reportNow();
            awaitOrders();
            catchUp();
            boolean isLittleLeft = bytesLeft() <= context.limits().littleBytes() && plan.left().size() <= FEW_PARTS;
            // Rows that come in many table partitions make many copies in each round.
            boolean isCrowded = plan.copies().size() + 2 * plan.left().size() > context.limits().maxCopies();
            if ((isLittleLeft || isCrowded || round >= CALM_ROUNDS) && finish(receivers, commit)) {
                List<PartFact> copies = plan.copies().stream().map(PartRecord::fact).toList();
                apply(receivers);
                return copies;
            }
            if (bytesLeft() > bytesBefore / 2) {
                lastLimitedBlock = firstIndex;
            }
            if (!pickParts()) {
                return List.of();
            }
        }
        throw new RetriableException(
                "the parts of table " + table.name() + " change faster than they are copied to shard "
                        + route.toShard() + "; " + bytesLeft() + " bytes are left after " + MAX_ROUNDS + " rounds");
    }

    private long bytesLeft() {
        return plan.left().stream().mapToLong(CopyPlan.Piece::sizeBytes).sum();
    }

    /** Returns the applied index. */
    private long catchUp() {
        long appliedIndex = table.sync(context.limits().maxWait());
        plan.update();
        return appliedIndex;
    }

    private void awaitSource() {
        long appliedIndex = table.replica().view().appliedIndex();
        await(() -> plan.missing(appliedIndex)
                .map(part -> "part " + part.name() + " is not on this node; see system.replication_queue")
                .or(() -> rekeying().map(mutation -> "mutation " + mutation.name()
                        + " may change the sharding key, and is not finished; see system.mutations")));
    }

    private Optional<Mutation> rekeying() {
        return rows instanceof MovedRows.OfSlots of
                ? plan.parts()
                        .stream()
                        .flatMap(part -> plan.programsFor(part).stream())
                        .distinct()
                        .filter(mutation -> of.mayRekey().test(mutation.command()))
                        .findFirst()
                : Optional.empty();
    }

    private void awaitOrders() {
        await(() -> noNewOrder().isPresent() ? Optional.empty()
                : Optional.of("a statement ON CLUSTER has not run in both shards yet"));
    }

    private Optional<ZnodeOp> noNewOrder() {
        return orders.settled(Set.of(route.fromShard(), route.toShard()));
    }

    private void await(Supplier<Optional<String>> obstacle) {
        Deadline deadline = context.maxWait();
        Retry retry = Retry.doubling(Duration.ofMillis(2), LOOK_PAUSE);
        for (Optional<String> why = obstacle.get(); why.isPresent(); why = obstacle.get()) {
            if (!retry.pause(deadline)) {
                throw new RetriableException("rows of table " + table.name() + " cannot be moved now: " + why.get());
            }
            report(0);
            plan.update();
        }
    }

    /** Copies pieces of about this size, but ends with the freeze if it began in one. */
    private void copy(Receivers receivers, long sourceBytes) {
        boolean wasFrozen = placement.isFrozen();
        for (long bytes = 0; bytes < sourceBytes && placement.isFrozen() == wasFrozen;) {
            checkpoint();
            plan.takeUnwanted().forEach(receivers::drop);
            Optional<CopyPlan.Piece> piece = plan.begin(context.limits().maxCopies(), allowance.limitBytes() / 4);
            if (piece.isEmpty()) {
                break;
            }
            context.reach(MoveFailpoints.BEFORE_COPY);
            plan.finish(piece.get(), send(piece.get(), receivers));
            context.reach(MoveFailpoints.AFTER_COPY);
            bytes += piece.get().sizeBytes();
        }
    }

    private Optional<PartRecord> send(CopyPlan.Piece piece, Receivers receivers) {
        List<VisiblePart> parts = piece.parts();
        long heldBytes = parts.size() == 1 ? 0 : MergePolicy.memoryBytes(parts); // a granule of each
        allowance.hold(heldBytes);
        SortedRows sorted = MergedRows.of(parts.stream().map(part -> read(part, piece)).toList());
        double bytesOfRow = (double) piece.sizeBytes() / Math.max(1, piece.rowCount());
        boolean isBegun = false;
        for (KeyedBlock block = sorted.next(); block != null && !piece.isGivenUp(); block = sorted.next()) {
            if (block.rowCount() > 0) {
                if (!isBegun) {
                    receivers.begin(piece.partition(), (long) (share * piece.sizeBytes()), piece.coldDisk());
                    isBegun = true;
                }
                receivers.send(block.block());
                report(piece.minBlock() <= lastLimitedBlock ? (long) Math.ceil(block.rowCount() * bytesOfRow) : 0);
            }
        }
        allowance.hold(-heldBytes);
        return isBegun ? Optional.of(receivers.end()) : Optional.empty();
    }

    private SortedRows read(VisiblePart part, CopyPlan.Piece piece) {
        List<Mutation> programs = new ArrayList<>(plan.programsFor(part.fact()));
        if (rows instanceof MovedRows.OfSlots of) {
            programs.add(new Mutation(Long.MAX_VALUE, 0, of.selection()));
        }
        SortedRows moving = programs.isEmpty() ? table.recipe().read(part)
                : table.recipe().mutator().read(part, programs);
        return () -> {
            checkpoint();
            return piece.isGivenUp() ? null : moving.next();
        };
    }

    /** Steps 3 to 5. Returns whether the move is committed. */
    private boolean finish(Receivers receivers, MoveCommit commit) {
        placement.read();
        boolean freezes = rows instanceof MovedRows.OfSlots;
        if (freezes) {
            if (!placement.freeze()) { // step 3
                return false;
            }
            context.reach(MoveFailpoints.AFTER_FREEZE);
        }
        Deadline end = context.deadline(context.limits().freeze());
        Retry retry = Retry.doubling(Duration.ofMillis(1), LOOK_PAUSE);
        do {
            catchUp();
            copy(receivers, bytesLeft());
            Optional<ZnodeOp> noNewOrder = noNewOrder();
            if (noNewOrder.isEmpty() || rekeying().isPresent() || (!freezes && plan.parts().isEmpty())) {
                break;
            }
            if (plan.left().isEmpty() && tryCommit(receivers, commit, noNewOrder.get())) {
                placement.committed();
                return true;
            }
        } while (placement.isFrozen() == freezes && placement.isCurrent() && retry.pause(end));
        placement.thaw();
        if (freezes) {
            Duration writersTurn = context.limits().freeze().dividedBy(5);
            var _ = context.deadline(writersTurn).sleep(writersTurn); // an interrupt stays set, and ends the next wait
        }
        return false;
    }

    private boolean tryCommit(Receivers receivers, MoveCommit commit, ZnodeOp noNewOrder) {
        List<PartRecord> copies = plan.copies();
        List<ZnodeOp> others = new ArrayList<>(receivers.hold(copies).stream().map(FenceToken::check).toList()); // step 4
        context.reach(MoveFailpoints.AFTER_FENCE_TOKENS);
        others.add(placement.commitOp());
        MoveCommit.Guard guard = commit.guard(plan.parts(), noNewOrder);
        catchUp(); // step 5
        boolean stands = plan.left().isEmpty() && plan.copies().equals(copies) && rekeying().isEmpty()
                && (rows instanceof MovedRows.OfSlots || !plan.parts().isEmpty());
        placement.thawIfLate();
        reportNow();
        return stands && commit.send(guard, others, plan.parts(), copies.stream().map(PartRecord::fact).toList());
    }

    /** Step 6. The move is committed, so nothing may look like a failure of it. */
    private void apply(Receivers receivers) {
        LOG.info("Moved {} parts of table {} to shard {}", plan.copies().size(), table.name(), route.toShard());
        try {
            context.reach(MoveFailpoints.AFTER_COMMIT);
            receivers.apply();
            table.sync(context.limits().maxWait());
            context.reach(MoveFailpoints.AFTER_APPLY);
        } catch (RetriableException | UserException e) {
            LOG.info("The move of table {} is committed, but may not be applied here yet: {}", table.name(),
                    e.getMessage());
        }
    }

    private void checkpoint() {
        allowance.nextBatch();
        report(0);
        if (nextLook.isPassed()) {
            long startNs = context.node().ticker().nanoTime();
            plan.update();
            // With very many parts, checking them must not take most of the time.
            nextLook = context.deadline(LOOK_PAUSE.plusNanos(4 * (context.node().ticker().nanoTime() - startNs)));
        }
    }

    private void report(long sentBytes) {
        placement.thawIfLate();
        untoldBytes += sentBytes;
        if (untoldBytes >= REPORT_BYTES || nextReport.isPassed()) {
            reportNow();
        }
    }

    private void reportNow() {
        if (!placement.isFrozen()) {
            progress.accept(untoldBytes);
            untoldBytes = 0;
            nextReport = context.deadline(LOOK_PAUSE);
        }
    }

    @Override
    public void close() {
        plan.close();
        placement.thaw();
    }
}
