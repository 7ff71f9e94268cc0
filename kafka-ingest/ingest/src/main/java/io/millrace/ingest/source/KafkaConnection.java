package io.millrace.ingest.source;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.SourceRange;
import io.millrace.ingest.connection.KnownBrokers;
import io.millrace.ingest.fetch.BrokerFetcher;
import io.millrace.ingest.fetch.SideChannel;
import io.millrace.ingest.group.GroupQuestions;
import io.millrace.ingest.pin.Pins;
import io.millrace.ingest.pin.ShardAssignor;
import io.millrace.ingest.settings.ClientIds;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.TopicPattern;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One Kafka table's access to its brokers: makes its consumers and asks about its topics. For any thread; connects at first use,
 * so that a table can be made and dropped without a broker.
 *
 * <p>
 * The group protocol is the classic one with cooperative rebalancing unless {@code group_protocol = consumer} is configured.
 * Measured against a broker 4.3 with its defaults: a member killed with -9 that comes back under its name has its topic
 * partitions after 0.1 s with the classic protocol and 5.5 s with the newer one, which refuses the name until the dead member is
 * removed; a member that never comes back is missed after {@code session.timeout.ms} (10 s here) with the classic protocol, and
 * after 45 s, which only the broker's operator can lower, with the newer one.
 */
public final class KafkaConnection implements RecordSources, TopicIds {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaConnection.class);
    private static final String CLASSIC = "classic";
    private static final String SHARING = "sharing";
    /** No hundreds of JMX beans for each client: what consumers do is in system tables. */
    static final String NO_REPORTERS = "";
    /** Kafka's limit of 249 less the index that is appended. */
    private static final int MAX_NAME = 240;

    /** A proxy, or one broker of several, may leave the cluster's id out. */
    private static final int CLUSTER_TRIES = 3;

    private final KafkaClientConfig config;
    private final String group;
    private final String clientId;
    private final String instanceId;
    private final int consumerCount;
    private final int pollMaxBatch;
    private final Duration timeout;
    private @Nullable SharedBrokers shared;
    private @Nullable KnownBrokers brokers;
    /** Whether members on shared connections are wanted, and the brokers are new enough for them. */
    private volatile boolean canShare;
    private volatile String protocol;
    /** The protocol of each consumer's newest client, or {@link #SHARING}. */
    private final Map<Integer, String> openedWith = new ConcurrentHashMap<>();
    /** Whether members have names that they keep across restarts; brokers know them since Kafka 2.3. */
    private volatile boolean isStatic = true;
    /** The cluster's id as last reported; empty if it never was. */
    private volatile String cluster = "";
    private boolean isClosed;

    /**
     * @param clientId   the consumers' indexes are appended when there are several
     * @param instanceId unique to this node, table and group: two members of a group must never share it
     */
    public KafkaConnection(KafkaClientConfig config, String group, String clientId, String instanceId,
            int consumerCount,
            int pollMaxBatch, Duration timeout) {
        this.config = config;
        this.group = group;
        this.clientId = clientId;
        // The section is the same for all tables, and often for all nodes, so its name alone would be shared.
        this.instanceId = legalName(
                config.groupInstanceId().isEmpty() ? instanceId : config.groupInstanceId() + "-" + instanceId);
        this.canShare = !config.wantsKafkaConsumer();
        this.consumerCount = consumerCount;
        this.pollMaxBatch = pollMaxBatch;
        this.timeout = timeout;
        this.protocol = config.groupProtocol();
    }

    @Override
    public String clientId(int index) {
        return consumerCount == 1 ? clientId : ClientIds.withSuffix(clientId, "-" + index);
    }

    /** Kafka allows a member's name what it allows a topic's; a name that had to be changed carries a checksum of itself. */
    public static String legalName(String name) {
        String legal = name.replaceAll("[^a-zA-Z0-9._-]", "_");
        if (legal.equals(name) && legal.length() <= MAX_NAME) {
            return legal;
        }
        CRC32 crc = new CRC32();
        crc.update(name.getBytes(StandardCharsets.UTF_8));
        return legal.substring(0, Math.min(MAX_NAME - 9, legal.length())) + "-"
                + HexFormat.of().toHexDigits((int) crc.getValue());
    }

    @Override
    public RecordSource open(int consumerIndex) {
        return open(consumerIndex, protocol, _ -> {});
    }

    /** Always with the classic protocol: in the newer one the broker assigns. */
    @Override
    public RecordSource openForShards(int consumerIndex, Pins pins) {
        if (!protocol.equals(CLASSIC)) {
            LOG.warn("group {}: the consumer protocol cannot assign by shard; using the classic one", group);
            protocol = CLASSIC;
        }
        return open(consumerIndex, CLASSIC, properties -> ShardAssignor.offerIn(properties, pins));
    }

    private RecordSource open(int consumerIndex, String chosen, Consumer<Map<String, Object>> amendment) {
        if (group.isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "kafka_group_name is empty: nothing can be consumed without a group; create the table with one");
        }
        boolean isSharing = canShare && chosen.equals(CLASSIC);
        openedWith.put(consumerIndex, isSharing ? SHARING : chosen);
        Map<String, Object> properties = consumerProperties(config, clientId(consumerIndex), pollMaxBatch);
        if (chosen.equals(CLASSIC)) {
            properties.putIfAbsent(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, "10000");
            properties.putIfAbsent(ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG,
                    Math.min(3000,
                            Integer.parseInt(properties.get(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG).toString()) / 3));
            properties.putIfAbsent(ConsumerConfig.PARTITION_ASSIGNMENT_STRATEGY_CONFIG,
                    List.of("org.apache.kafka.clients.consumer.CooperativeStickyAssignor"));
        } else {
            // The broker decides these for the consumer protocol, and the client refuses them.
            properties.remove(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG);
            properties.remove(ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG);
            properties.remove(ConsumerConfig.PARTITION_ASSIGNMENT_STRATEGY_CONFIG);
        }
        amendment.accept(properties);
        properties.put(ConsumerConfig.GROUP_ID_CONFIG, group);
        properties.put(ConsumerConfig.GROUP_PROTOCOL_CONFIG, chosen);
        boolean isNamed = isStatic;
        if (isNamed) {
            properties.put(ConsumerConfig.GROUP_INSTANCE_ID_CONFIG, instanceId + "-" + consumerIndex);
        }
        try {
            return isSharing ? openSharing(properties) : openAlone(properties, isNamed);
        } catch (KafkaException e) {
            // Kafka's exception has the reason only in its cause, and never names the brokers.
            throw new KafkaException("no client for " + properties.get(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG) + ": "
                    + Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
        }
    }

    private RecordSource openSharing(Map<String, Object> properties) {
        SharedBrokers share = shared().another(); // the same connections whose leader monitor the table subscribes to
        try {
            return new SharingRecordSource(fetching(properties), share);
        } catch (RuntimeException e) {
            share.close();
            throw e;
        }
    }

    private RecordSource openAlone(Map<String, Object> properties, boolean isNamed) {
        SideChannel side = shared().sideChannel(config.isolation());
        KafkaConsumer<ByteBuffer, ByteBuffer> member = new KafkaConsumer<>(properties, new ViewDeserializer(),
                new ViewDeserializer());
        try {
            return new KafkaRecordSource(member, new BrokerFetcher(fetching(properties), side), isNamed);
        } catch (RuntimeException e) {
            member.close(CloseOptions.timeout(Duration.ZERO));
            throw e;
        }
    }

    /** The same as the member's, but for what only the member needs. */
    private static ConsumerConfig fetching(Map<String, Object> properties) {
        Map<String, Object> fetching = new HashMap<>(properties);
        fetching.put(ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG, ViewDeserializer.class);
        fetching.put(ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG, ViewDeserializer.class);
        return new ConsumerConfig(fetching);
    }

    /** All that does not concern the group. */
    public static Map<String, Object> consumerProperties(KafkaClientConfig config, String clientId, int pollMaxBatch) {
        Map<String, Object> properties = new HashMap<>();
        // Defaults, for the section and the table to override.
        properties.put(ConsumerConfig.CLIENT_ID_CONFIG, clientId);
        properties.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
        properties.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
        properties.put(ConsumerConfig.FETCH_MAX_BYTES_CONFIG, 16 << 20);
        properties.put(ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG, BrokerFetcher.USUAL_FETCH_BYTES);
        properties.put(ConsumerConfig.FETCH_MIN_BYTES_CONFIG, 1);
        properties.put(ConsumerConfig.METADATA_MAX_AGE_CONFIG, 30_000);
        properties.put(ConsumerConfig.RECEIVE_BUFFER_CONFIG, -1); // any size would turn off the kernel's own tuning
        properties.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, pollMaxBatch);
        properties.put(ConsumerConfig.ENABLE_METRICS_PUSH_CONFIG, false);
        properties.put(ConsumerConfig.METRIC_REPORTER_CLASSES_CONFIG, NO_REPORTERS);
        properties.putAll(config.consumer());
        // What correctness demands.
        properties.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        properties.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
        return properties;
    }

    @Override
    public Optional<LogProbe> newProbe() {
        return Optional.of(new KafkaLogProbe(config, ClientIds.withSuffix(clientId, "-probe"), timeout));
    }

    @Override
    public Optional<OutsideView> newView(List<String> topics) {
        IsolationLevel isolation = config.isolation();
        return Optional.of(new KafkaOutsideView(topics,
                () -> shared().survey(isolation, () -> new AdminClientConfig(config.admin())),
                () -> new GroupQuestions(brokers(), group),
                name -> IntStream.range(0, consumerCount).anyMatch(index -> name.equals(instanceId + "-" + index))));
    }

    @Override
    public Optional<LeaderLog> lookupLog(TopicPartition partition) {
        KnownBrokers known = brokers();
        return Optional.of(known.retrying(timeout, once -> LeaderLog.ask(known, partition, config.isolation(), once)));
    }

    @Override
    public void fallBack(int consumerIndex) {
        if (!protocol.equals(CLASSIC)) {
            LOG.warn("group {}: the brokers do not have the consumer protocol; using the classic one", group);
            protocol = CLASSIC;
        } else if (SHARING.equals(openedWith.get(consumerIndex))) {
            LOG.info("group {}: the brokers are older than Kafka 3.1, so each consumer has its own connections", group);
            canShare = false;
        } else if (isStatic && CLASSIC.equals(openedWith.get(consumerIndex))) {
            LOG.warn(
                    "group {}: the brokers may be too old for static membership (group.instance.id);"
                            + " joining without it, so restarting this node causes a rebalance",
                    group);
            isStatic = false;
        }
    }

    @Override
    public void evict(int consumerIndex) {
        Map<String, Object> properties = new HashMap<>(config.admin());
        properties.putIfAbsent(AdminClientConfig.CLIENT_ID_CONFIG, ClientIds.withSuffix(clientId, "-admin"));
        properties.put(AdminClientConfig.ENABLE_METRICS_PUSH_CONFIG, false);
        properties.put(AdminClientConfig.METRIC_REPORTER_CLASSES_CONFIG, NO_REPORTERS);
        Admin admin = Admin.create(properties);
        try {
            await(admin
                    .removeMembersFromConsumerGroup(group,
                            new RemoveMembersFromConsumerGroupOptions(
                                    List.of(new MemberToRemove(instanceId + "-" + consumerIndex))))
                    .all());
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    @Override
    public Optional<String> lookup(String topic) {
        for (var told : metadata(MetadataRequest.Builder.forTopicNames(List.of(topic), false)).data().topics()) {
            Errors error = Errors.forCode(told.errorCode());
            if (error == Errors.NONE) {
                return Optional.of(told.topicId().toString());
            }
            if (error != Errors.UNKNOWN_TOPIC_OR_PARTITION) {
                throw error.exception("topic " + topic + ": " + error.message());
            }
        }
        return Optional.empty();
    }

    @Override
    public boolean exists(String topicOrPattern) {
        if (!TopicPattern.isPattern(topicOrPattern)) {
            return lookup(topicOrPattern).isPresent();
        }
        Predicate<String> isFound = TopicPattern.of(List.of(topicOrPattern)).asMatchPredicate();
        return metadata(MetadataRequest.Builder.allTopics()).data()
                .topics()
                .stream()
                .anyMatch(topic -> !topic.isInternal() && isFound.test(topic.name()));
    }

    /**
     * What these topics and patterns hold now, each range from offset 0. It leaves out empty topic partitions, and for a consumer that reads
     * only committed messages all from the first open transaction on.
     *
     * @throws RetriableException no answer in time, or not allowed
     */
    public List<SourceRange> ends(List<String> topics, Duration within) {
        Predicate<String> isRead = TopicPattern.of(topics).asMatchPredicate();
        MetadataRequest.Builder question = topics.stream().anyMatch(TopicPattern::isPattern)
                ? MetadataRequest.Builder.allTopics()
                : MetadataRequest.Builder.forTopicNames(topics, false);
        try {
            KnownBrokers known = brokers();
            Map<TopicPartition, String> ids = new HashMap<>();
            for (var topic : ((MetadataResponse) known.retrying(within, once -> known.askAny(question, once)))
                    .topicMetadata()) {
                if (topic.error() != Errors.UNKNOWN_TOPIC_OR_PARTITION && isRead.test(topic.topic())
                        && (!topic.isInternal() || topics.contains(topic.topic()))) {
                    topic.error().maybeThrow();
                    topic.partitionMetadata().forEach(each -> ids.put(each.topicPartition, topic.topicId().toString()));
                }
            }
            return new OffsetLookup(known, config.isolation())
                    .at(ids.keySet(), ListOffsetsRequest.LATEST_TIMESTAMP, within)
                    .entrySet()
                    .stream()
                    .filter(end -> end.getValue() > 0)
                    .map(end -> new SourceRange(Objects.requireNonNull(ids.get(end.getKey())), end.getKey().topic(),
                            end.getKey().partition(), 0, end.getValue()))
                    .toList();
        } catch (KafkaException | IllegalStateException e) { // the latter if the table was closed meanwhile
            throw new RetriableException(
                    "the brokers do not tell where its topics end (" + e.getClass().getSimpleName() + ")", e);
        }
    }

    @Override
    public OptionalLong retentionMs(String topic) {
        try {
            Map<String, String> own = cleanupSettings(List.of(topic), this::ask).getOrDefault(topic, Map.of());
            String policy = own.getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, "");
            String retention = own.getOrDefault(TopicConfig.RETENTION_MS_CONFIG, "");
            return policy.contains(TopicConfig.CLEANUP_POLICY_DELETE) && retention.matches("\\d+")
                    ? OptionalLong.of(Long.parseLong(retention))
                    : OptionalLong.empty();
        } catch (KafkaException e) {
            // Not allowed, unknown to an old broker, or no answer: consumption needs none of it.
            LOG.debug("the brokers do not tell how long topic {} keeps its messages", topic, e);
            return OptionalLong.empty();
        }
    }

    /** The cleanup policy and the retention, by topic. A topic whose configuration this login may not see has no entries. */
    public static Map<String, Map<String, String>> cleanupSettings(
            List<String> topics, Function<AbstractRequest.Builder<?>, AbstractResponse> ask) {
        List<String> names = List.of(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.RETENTION_MS_CONFIG);
        List<DescribeConfigsResource> resources = topics.stream()
                .map(topic -> new DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.TOPIC.id())
                        .setResourceName(topic)
                        .setConfigurationKeys(names))
                .toList();
        var request = new DescribeConfigsRequest.Builder(new DescribeConfigsRequestData().setResources(resources));
        Map<String, Map<String, String>> configs = new HashMap<>();
        for (var result : ((DescribeConfigsResponse) ask.apply(request)).data().results()) {
            Map<String, String> own = new HashMap<>();
            result.configs().forEach(entry -> own.putIfAbsent(entry.name(), entry.value()));
            own.values().removeIf(Objects::isNull);
            configs.put(result.resourceName(), own);
        }
        return configs;
    }

    @Override
    public String lookupCluster() {
        for (int tries = 0; tries < CLUSTER_TRIES; tries++) {
            @Nullable
            String told = metadata(MetadataRequest.Builder.forTopicNames(List.of(), false)).clusterId();
            if (told != null && !told.isEmpty()) {
                cluster = told;
                break;
            }
        }
        return cluster;
    }

    private MetadataResponse metadata(MetadataRequest.Builder request) {
        return (MetadataResponse) ask(request);
    }

    private AbstractResponse ask(AbstractRequest.Builder<?> request) {
        KnownBrokers known = brokers();
        return known.retrying(timeout, once -> known.askAny(request, once));
    }

    private synchronized SharedBrokers shared() {
        if (isClosed) {
            throw new IllegalStateException("the table's connection is closed");
        }
        if (shared == null) {
            shared = new SharedBrokers(new AdminClientConfig(config.admin()));
        }
        return shared;
    }

    private synchronized KnownBrokers brokers() {
        SharedBrokers share = shared();
        if (brokers == null) {
            Map<String, Object> properties = config.admin();
            brokers = new KnownBrokers(share.link(), new AdminClientConfig(properties),
                    properties
                            .getOrDefault(AdminClientConfig.CLIENT_ID_CONFIG, ClientIds.withSuffix(clientId, "-admin"))
                            .toString());
        }
        return brokers;
    }

    private void await(Future<?> future) {
        try {
            future.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new org.apache.kafka.common.errors.InterruptException(e);
        } catch (TimeoutException e) {
            throw new org.apache.kafka.common.errors.TimeoutException("no answer from the brokers within " + timeout,
                    e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause
                    : new KafkaException("the brokers did not answer", e.getCause());
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (shared != null) {
            shared.close();
        }
    }
}
