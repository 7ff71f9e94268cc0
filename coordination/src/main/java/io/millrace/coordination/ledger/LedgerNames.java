package io.millrace.coordination.ledger;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Keeps the ledgers of several Kafka clusters apart that have groups and topics of equal names. The cluster that had the names
 * first keeps {@code /kafka/<group>/<topic>}; each other one has a path of its own. Who was first is recorded once.
 * Stateless; for any thread.
 */
public final class LedgerNames {
    private static final String ROOT = "/kafka-names";
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final Ledgers ledgers;
    private final Znodes znodes;
    private final Ticker ticker;
    private final Duration timeout;

    LedgerNames(Ledgers ledgers, Znodes znodes, Ticker ticker, Duration timeout) {
        this.ledgers = ledgers;
        this.znodes = znodes;
        this.ticker = ticker;
        this.timeout = timeout;
    }

    /**
     * The ledger of a topic partition in a Kafka cluster, as far as it is decided; decides nothing.
     *
     * @param cluster the cluster's id, empty if its brokers report none: then the names alone count
     */
    public LedgerKey find(String cluster, String group, String topic, int topicPartition) {
        LedgerKey named = new LedgerKey(group, topic, topicPartition);
        return cluster.isEmpty() ? named : look(named, cluster).decided().orElse(named);
    }

    /**
     * As {@link #find}, and decides which cluster owns the names if that is still open. Older ledgers
     * belong to the cluster whose topic they count for.
     *
     * @param isOfTopic whether a ledger may count for the caller's topic
     * @param isSure    whether ledgers that all fail that test are another cluster's; if not, they may be of a topic of the same
     *                  cluster that was deleted, and their consumers may be about to notice
     * @return empty if it depends on {@code isSure}
     * @throws RetriableException not decided within the timeout
     */
    public Optional<LedgerKey> claim(String cluster, String group, String topic, int topicPartition,
            Predicate<LedgerState> isOfTopic, boolean isSure) {
        LedgerKey named = new LedgerKey(group, topic, topicPartition);
        if (cluster.isEmpty()) {
            return Optional.of(named);
        }
        Deadline deadline = Deadline.after(ticker, timeout);
        while (true) {
            RuntimeException failure;
            try {
                Found found = look(named, cluster);
                if (found.decided().isPresent()) {
                    return found.decided();
                }
                Map<Integer, Versioned<LedgerState>> before = ledgers.readTopic(group, topic);
                boolean isOurs = before.isEmpty()
                        || before.values().stream().map(Versioned::value).anyMatch(isOfTopic);
                if (!isOurs && !isSure) {
                    return Optional.empty();
                }
                NameOwner owner = found.owner().map(Versioned::value).orElse(NameOwner.NOBODY);
                write(named, found.owner(), isOurs ? owner.ownedBy(cluster) : owner.notOwnedBy(cluster));
                continue; // what is read back is what counts
            } catch (ZnodeConflictException | UnknownOutcomeException | RetriableException e) {
                failure = e;
            }
            if (!Retry.every(PAUSE).pause(deadline)) {
                throw new RetriableException(
                        "the Kafka cluster for the ledgers of " + named.parentPath() + " was not decided within "
                                + timeout,
                        failure);
            }
        }
    }

    /** The id of the Kafka cluster that a ledger counts for; empty if that is not recorded. */
    public String clusterOf(LedgerKey key) {
        return !key.cluster().isEmpty() ? key.cluster()
                : znodes.read(path(key))
                        .map(znode -> NameOwner.CODEC.parse(znode.text(), path(key)).cluster())
                        .orElse("");
    }

    private static String path(LedgerKey named) {
        return ROOT + LedgerKey.below(named.group(), named.topic());
    }

    /**
     * @param decided where the cluster's ledger is; empty if nobody has decided that
     * @param owner   the cluster that owns the names, as stored
     */
    private record Found(Optional<LedgerKey> decided, Optional<Versioned<NameOwner>> owner) {}

    private Found look(LedgerKey named, String cluster) {
        LedgerKey own = named.in(cluster);
        List<Optional<Znode>> found = znodes.readAll(List.of(own.path(), path(named)));
        Optional<Versioned<NameOwner>> owner = found.get(1)
                .map(znode -> new Versioned<>(NameOwner.CODEC.parse(znode.text(), path(named)), znode.version()));
        if (found.getFirst().isPresent()) {
            return new Found(Optional.of(own), owner); // a ledger in the cluster's own path stays in use, whichever cluster owns the names
        }
        return new Found(owner.map(Versioned::value)
                .filter(each -> each.isDecidedFor(cluster))
                .map(each -> each.cluster().equals(cluster) ? named : own), owner);
    }

    private void write(LedgerKey named, Optional<Versioned<NameOwner>> before, NameOwner next) {
        String path = path(named);
        if (before.isEmpty()) {
            znodes.ensurePath(path.substring(0, path.lastIndexOf('/')));
        }
        znodes.multi(List.of(ZnodeOp.put(path, NameOwner.CODEC.text(next), before.map(Versioned::version))));
    }
}
