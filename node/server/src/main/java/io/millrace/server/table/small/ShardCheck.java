package io.millrace.server.table.small;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.time.Deadline;
import io.millrace.server.table.definition.Macros;
import io.millrace.server.table.definition.TableServices;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Refuses what would miss the rows of other shards. Without ZooKeeper it uses what it saw last. Any thread. */
public final class ShardCheck {
    private static final Logger LOG = LoggerFactory.getLogger(ShardCheck.class);
    private static final Duration MAX_AGE = Duration.ofSeconds(2);

    private final TableServices services;
    private volatile List<String> shardOfEachNode = List.of();
    private volatile @Nullable Deadline validUntil;

    public ShardCheck(TableServices services) {
        this.services = services;
    }

    /** @throws UserException NOT_IMPLEMENTED (48) when the live nodes have several shards */
    public void requireOne(String what) {
        List<String> shards = refresh().stream().distinct().toList();
        if (shards.size() > 1) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    what + " is not supported on a cluster with several shards: " + shards);
        }
    }

    /** @throws UserException NOT_IMPLEMENTED (48) unless exactly one node is live */
    public void requireOneNode(String what) {
        int count = refresh().size();
        if (count != 1) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, what + " needs a cluster of one node, but " + count
                    + " are known to be live. Send the query to each node");
        }
    }

    private List<String> refresh() {
        ReplicaContext node = services.inserter().context();
        Deadline valid = validUntil;
        if ((valid == null || valid.isPassed()) && node.znodes().sessionState().isConnected()) {
            try {
                shardOfEachNode = node.members()
                        .live()
                        .stream()
                        .map(member -> new Macros(member.macros()).shard())
                        .toList();
                validUntil = Deadline.after(node.ticker(), MAX_AGE);
            } catch (RetriableException e) {
                LOG.debug("The shards cannot be listed now: {}", e.getMessage());
            }
        }
        return shardOfEachNode;
    }
}
