package io.millrace.storage.move;

import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.shard.Placements;
import io.millrace.storage.call.PeerCalls;
import io.millrace.storage.call.PeerLostException;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** The moves of one node: it runs them, and receives those of other shards. For any thread. */
public final class ShardMoves {
    private final MoveContext context;

    /** @param allowances gives the memory for one side of one move */
    public ShardMoves(ReplicaContext node, PeerCalls calls, Placements placements, Supplier<Allowance> allowances,
            MoveLimits limits) {
        this.context = new MoveContext(node, calls, placements, allowances, limits);
    }

    /**
     * Receives moves from now on. Call it once.
     *
     * @param tables throws if the table is not open here
     */
    public void serve(Function<UUID, MovedTable> tables) {
        context.service()
                .serve(context.calls(),
                        (first, call) -> Receiver.serve(context, first.as(MoveMessage.Open.class), call, tables));
    }

    /**
     * Runs one move on the calling thread.
     *
     * @param progress receives the bytes that were sent, about as on disk, or 0. It may block to limit the rate, and throw to stop the
     *                 move. It is not called while the placement is frozen, and not called for new rows that come faster than it allows
     * @return the parts that the target has gained
     * @throws UserException           refused; nothing was moved
     * @throws RetriableException      nothing was moved
     * @throws UnknownOutcomeException perhaps committed
     */
    public List<PartFact> run(MovedTable table, MoveRoute route, MovedRows rows, LongConsumer progress) {
        try (Allowance allowance = context.allowances().get();
                Mover mover = new Mover(context, table, route, rows, allowance, progress)) {
            return allowance.during(mover::run);
        } catch (SupersededException e) {
            throw e;
        } catch (ConflictException e) {
            throw new UserException(ErrorCode.ABORTED, "Table " + table.name() + " was dropped during the move", e);
        } catch (PeerLostException | CorruptionException e) {
            throw new RetriableException(
                    "no rows of table " + table.name() + " were moved to shard " + route.toShard() + ": "
                            + e.getMessage(),
                    e);
        }
    }
}
