package io.millrace.coordination.order;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.znode.ZnodeName;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.util.Optional;
import java.util.Set;

/** The log of orders. Stateless; for any thread. */
public record Orders(Znodes znodes, WriterFence fence) {

    private static final String HEAD = "/cluster/orders";

    /**
     * For a commit that moves rows between shards, which must not pass an order.
     *
     * @return empty while one of the shards has an order to run; else a check that fails once a new order is logged
     * @throws RetriableException not known now
     */
    public Optional<ZnodeOp> settled(Set<String> shards) {
        znodes.ensurePath(HEAD);
        int version = znodes.read(HEAD)
                .orElseThrow(() -> new RetriableException("the ZooKeeper server lags: " + HEAD + " is missing"))
                .version();
        return shards.stream().allMatch(shard -> znodes.children(HEAD + "/queues/" + ZnodeName.escape(shard)).isEmpty())
                ? Optional.of(new ZnodeOp.Check(HEAD, version))
                : Optional.empty();
    }
}
