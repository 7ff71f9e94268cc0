package io.millrace.coordination.oncluster;

import io.millrace.coordination.ddl.DdlResult;
import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * This process's right to work on one ON CLUSTER statement in its shard. Immutable. A write throws a {@link ConflictException} if the claim
 * is lost, and after an {@link UnknownOutcomeException} the statement is claimed anew.
 */
record StatementClaim(ClusterQueue orders, QueueEntry entry, int version) {

    /** Step 2. Empty if the entry is gone, or another live process has claimed it. */
    static Optional<StatementClaim> take(ClusterQueue orders, QueueEntry entry, Predicate<String> isLiveInstance) {
        String own = orders.fence().instanceId();
        return orders.znodes()
                .read(entry.path())
                .filter(found -> found.text().equals(own) || !isLiveInstance.test(found.text()))
                .map(found -> {
                    orders.fence().writeOnce(List.of(new ZnodeOp.SetData(entry.path(), own, found.version())));
                    return new StatementClaim(orders, entry, found.version() + 1);
                });
    }

    /** With all that earlier claims have committed. */
    ShardProgress progress() {
        requireHeld(); // also shows that this server has seen the claim
        return Optional.ofNullable(orders.progress(entry.number(), List.of(entry.shard())).get(entry.shard()))
                .orElseThrow(this::lost);
    }

    List<ZnodeOp> marks(ShardProgress progress) {
        requireHeld(); // or the caller would take the conflict for one with a merge, and try again
        return List.of(new ZnodeOp.Check(entry.path(), version), writing(progress));
    }

    void note(ShardProgress progress) {
        write(new ZnodeOp.Check(entry.path(), version), writing(progress));
    }

    /** Leaves the statement to the next replica. */
    void passOn(ShardProgress progress) {
        write(new ZnodeOp.SetData(entry.path(), "", version), writing(progress));
    }

    /** Step 4. */
    void release(ShardProgress progress) {
        write(new ZnodeOp.Delete(entry.path(), version), writing(progress),
                new ZnodeOp.Create(entry.rest().path(), orders.fence().instanceId(), ZnodeOp.CreateMode.PERSISTENT));
    }

    void end(DdlResult result) {
        write(new ZnodeOp.Delete(entry.path(), version),
                writing(progress().doneBy(orders.fence().node()).ended(result)));
    }

    private void requireHeld() {
        if (orders.znodes().read(entry.path()).filter(found -> found.version() == version).isEmpty()) {
            throw lost();
        }
    }

    private ConflictException lost() {
        return new ConflictException("order " + entry.number() + " is no longer with this node");
    }

    private ZnodeOp writing(ShardProgress progress) {
        return new ZnodeOp.SetData(QueueEntry.progressPath(entry.number(), entry.shard()),
                ShardProgress.CODEC.text(progress),
                Znodes.ANY_VERSION);
    }

    private void write(ZnodeOp... ops) {
        orders.fence().writeOnce(List.of(ops));
    }
}
