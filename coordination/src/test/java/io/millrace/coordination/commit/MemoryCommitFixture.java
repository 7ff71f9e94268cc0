package io.millrace.coordination.commit;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.znode.Znodes;
import java.time.Instant;
import java.time.InstantSource;

/** A {@link CommitFixture} whose ZooKeeper is in memory. */
abstract class MemoryCommitFixture extends CommitFixture {
    private final MemoryZooKeeper service = new MemoryZooKeeper(InstantSource.fixed(Instant.EPOCH));

    @Override
    protected Znodes connect() {
        return service.connect();
    }

    @Override
    protected void renewSession(Znodes client) {
        ((MemoryZnodes) client).abandonSession();
    }

    Committer otherNode() {
        return new Committer(other, WriterFence.open(other, ticker, "n2", "inst2", newToken(), TIMEOUT), TIMEOUT,
                Failpoints.NONE);
    }
}
