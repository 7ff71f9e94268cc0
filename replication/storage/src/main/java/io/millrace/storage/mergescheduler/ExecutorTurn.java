package io.millrace.storage.mergescheduler;

import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.replica.TableReplica;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which replica does one kind of background work in the table partitions of a table. The replica that ranks first does it, and the others
 * take over when it is left undone. For any thread; may ask ZooKeeper.
 */
public final class ExecutorTurn {
    private static final Logger LOG = LoggerFactory.getLogger(ExecutorTurn.class);
    /** An executor that does less than this in a second counts as stuck. */
    private static final long SLOWEST_BYTES = 1 << 20;

    /** Work that is left to another replica: one of its sources, and since when. */
    private record Expected(PartId source, long sinceNs) {}

    private final MergeContext context;
    private final TableReplica replica;
    private final String work;
    private final Map<String, Expected> expected = new ConcurrentHashMap<>();
    /** Table partitions that this replica works on in place of a stuck one, until it loses a race. */
    private final Set<String> takenOver = ConcurrentHashMap.newKeySet();

    ExecutorTurn(MergeContext context, TableReplica replica, String work) {
        this.context = context;
        this.replica = replica;
        this.work = work;
    }

    /** Whether this replica ranks first, or those before it have left the work on these parts undone for too long. */
    public boolean take(String partition, List<PartFact> sources) {
        long rank = rank(partition);
        if (rank == 0 || takenOver.contains(partition)) {
            return true;
        }
        Expected left = expected.get(partition);
        if (left == null || replica.storage().index().find(left.source()).isEmpty()) {
            expected.put(partition, new Expected(sources.getFirst().partId(), context.nowNs()));
            return false;
        }
        Duration maxWait = timeFor(sources).multipliedBy(rank);
        if (context.nowNs() - left.sinceNs() < maxWait.toNanos()) {
            return false;
        }
        LOG.info("Taking over the {} of partition {} of {} after {} s", work, partition, replica.path(),
                maxWait.toSeconds());
        takenOver.add(partition);
        return true;
    }

    /** How long work on these parts is left to another replica. */
    Duration timeFor(List<PartFact> sources) {
        return context.limits()
                .takeoverAfter()
                .plusSeconds(sources.stream().mapToLong(PartFact::sizeBytes).sum() / SLOWEST_BYTES);
    }

    /** There is no work now. */
    public void expectNothing(String partition) {
        expected.remove(partition);
    }

    /** Ends a takeover. */
    public void giveBack(String partition) {
        takenOver.remove(partition);
    }

    /** How many live replicas come before this one, by rendezvous hashing. */
    long rank(String partition) {
        return ranking(partition).indexOf(replica.replica());
    }

    /** The live replicas and this one, in the order that all of them compute for this piece of work. */
    List<String> ranking(String key) {
        return Stream.concat(replica.changes().livePeers().stream(), Stream.of(replica.replica()))
                .sorted(Comparator.comparing((String name) -> weight(key, name)).reversed())
                .toList();
    }

    private UUID weight(String key, String name) {
        return UUID
                .nameUUIDFromBytes((replica.path().path() + "/" + key + "/" + name).getBytes(StandardCharsets.UTF_8));
    }
}
