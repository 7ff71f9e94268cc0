package io.millrace.ingest.connection;

import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.Function;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.StaleMetadataException;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataResponse;

/** The brokers of one table's cluster, asked under the table's client id. For any thread. Methods throw Kafka's exceptions. */
public final class KnownBrokers {
    private final BrokerLink link;
    private final String clientId;
    private final List<Node> bootstrap;
    private final boolean mayBootstrapAgain;
    private final Duration firstPause;
    private final Duration longestPause;
    /** The brokers to ask, best first. Guarded by this. */
    private final SequencedSet<Node> candidates;

    /** @throws KafkaException no name of the bootstrap list can be resolved */
    public KnownBrokers(BrokerLink link, AbstractConfig config, String clientId) {
        this.link = link;
        this.clientId = clientId;
        this.bootstrap = Cluster.bootstrap(bootstrapAddresses(config)).nodes();
        this.mayBootstrapAgain = MetadataRecoveryStrategy.forName(config.getString(
                CommonClientConfigs.METADATA_RECOVERY_STRATEGY_CONFIG)) == MetadataRecoveryStrategy.REBOOTSTRAP;
        this.firstPause = Duration.ofMillis(config.getLong(CommonClientConfigs.RETRY_BACKOFF_MS_CONFIG));
        this.longestPause = Duration.ofMillis(config.getLong(CommonClientConfigs.RETRY_BACKOFF_MAX_MS_CONFIG));
        this.candidates = new LinkedHashSet<>(bootstrap);
    }

    /** @throws KafkaException no name of the bootstrap list can be resolved */
    public static List<InetSocketAddress> bootstrapAddresses(AbstractConfig config) {
        return ClientUtils.parseAndValidateAddresses(config.getList(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG),
                config.getString(CommonClientConfigs.CLIENT_DNS_LOOKUP_CONFIG));
    }

    /** One try. */
    public AbstractResponse ask(Node broker, Lane lane, AbstractRequest.Builder<?> request, Duration timeout) {
        AbstractResponse answer = link.ask(broker, lane, clientId, request, timeout);
        if (answer instanceof MetadataResponse metadata) {
            learn(metadata.brokers());
        }
        return answer;
    }

    /** One try. After a failure, the next one goes to another broker. */
    public AbstractResponse askAny(AbstractRequest.Builder<?> request, Duration timeout) {
        Node broker = best();
        try {
            return ask(broker, broker.id() < 0 ? Lane.BOOTSTRAP : Lane.QUESTIONS, request, timeout);
        } catch (RetriableException | AuthenticationException e) {
            putLast(broker);
            throw e;
        }
    }

    /** Call it when an answer may be out of date. A broker that is cut off from its cluster repeats such an answer for ever. */
    public synchronized void preferAnother() {
        putLast(best());
        candidates.stream().filter(broker -> broker.id() >= 0).findFirst().ifPresent(candidates::addFirst);
    }

    /** The next request goes to another broker than this one, if another is known. */
    public synchronized void avoid(Node broker) {
        if (best().id() == broker.id()) {
            preferAnother();
        }
    }

    public synchronized List<Node> known() {
        return List.copyOf(candidates);
    }

    private synchronized Node best() {
        return candidates.getFirst();
    }

    private synchronized void putLast(Node broker) {
        candidates.addLast(broker);
    }

    private synchronized void learn(Collection<Node> brokers) {
        if (brokers.isEmpty()) {
            throw new StaleMetadataException("the broker is starting and does not know its cluster yet");
        }
        candidates.retainAll(brokers);
        candidates.addAll(brokers);
        if (mayBootstrapAgain) {
            candidates.addAll(bootstrap);
        }
    }

    public Retry newBackoff() {
        return Retry.doubling(firstPause, longestPause);
    }

    /** Repeats an attempt while its failures are retriable. It is given its own timeout, which leaves time to ask a second broker. */
    public <T> T retrying(Duration timeout, Function<Duration, T> attempt) {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, timeout);
        return newBackoff().call(deadline, List.of(RetriableException.class),
                () -> attempt.apply(Duration.ofNanos(Math.min(timeout.toNanos() / 2, deadline.remainingNs()))),
                (last, _) -> new TimeoutException("no answer from the brokers within " + timeout, last));
    }
}
