package io.millrace.ingest.fetch;

import io.millrace.ingest.connection.KnownBrokers;
import io.millrace.ingest.connection.PartitionLeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.Metadata;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.ClusterResourceListeners;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.utils.internals.LogContext;

/** Who leads the topic partitions that are read, and which topics they are. Asked for by the network client as it polls. */
final class TopicMetadata extends Metadata {
    private final SideChannel side;
    private Set<String> topics = Set.of();

    TopicMetadata(ConsumerConfig config, LogContext log, SideChannel side) {
        super(config.getLong(CommonClientConfigs.RETRY_BACKOFF_MS_CONFIG),
                config.getLong(CommonClientConfigs.RETRY_BACKOFF_MAX_MS_CONFIG),
                config.getLong(CommonClientConfigs.METADATA_MAX_AGE_CONFIG), log, new ClusterResourceListeners());
        this.side = side;
        bootstrap(KnownBrokers.bootstrapAddresses(config));
    }

    /** The topics to know about from now on. */
    synchronized void follow(Set<String> wanted) {
        if (!topics.equals(wanted)) {
            boolean hasNew = !topics.containsAll(wanted);
            topics = Set.copyOf(wanted);
            if (hasNew) {
                int _ = requestUpdateForNewTopics();
            }
        }
    }

    Optional<Node> leader(TopicPartition partition) {
        return newestLeader(partition).leader;
    }

    Optional<Integer> leaderEpoch(TopicPartition partition) {
        return newestLeader(partition).epoch;
    }

    /** The network client asks a broker that it is connected to. One that is cut off from its cluster claims to lead for ever. */
    private LeaderAndEpoch newestLeader(TopicPartition partition) {
        LeaderAndEpoch own = currentLeader(partition);
        PartitionLeader told = side.leader(partition).orElse(null);
        if (told == null || told.epoch() < 0) {
            return own;
        }
        int ownEpoch = own.epoch.orElse(-1);
        boolean isNewer = told.epoch() > ownEpoch || told.epoch() == ownEpoch && own.leader.isEmpty();
        return isNewer && told.topicId().equals(topicId(partition.topic()))
                ? new LeaderAndEpoch(told.node(), Optional.of(told.epoch()))
                : own;
    }

    SideChannel side() {
        return side;
    }

    Uuid topicId(String topic) {
        return topicIds().getOrDefault(topic, Uuid.ZERO_UUID);
    }

    @Override
    public synchronized MetadataRequest.Builder newMetadataRequestBuilder() {
        List<String> asked = new ArrayList<>(topics);
        return MetadataRequest.Builder.forTopicNames(asked, false);
    }

    @Override
    public MetadataRequest.Builder newMetadataRequestBuilderForNewTopics() {
        return newMetadataRequestBuilder();
    }

    @Override
    protected synchronized boolean retainTopic(String topic, Uuid topicId, boolean isInternal, long nowMs) {
        return topics.contains(topic);
    }

    @Override
    public synchronized void close() {
        // A network client closes its metadata, but the next client goes on with these. They hold no resource.
    }
}
