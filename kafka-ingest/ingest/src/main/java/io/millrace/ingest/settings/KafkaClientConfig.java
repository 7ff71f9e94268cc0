package io.millrace.ingest.settings;

import io.millrace.ingest.settings.ClientProperty.Scope;
import io.millrace.ingest.settings.KafkaTableSettings.ClientSettings;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * One table's Kafka client: the {@code <kafka>} section and the table's settings as properties of the Java client. Immutable;
 * made anew when either changes.
 */
public final class KafkaClientConfig {
    /** Values that the Java client takes differently; handled one by one in {@link #special}. */
    private static final Set<String> SPECIAL = Set.of("security.protocol", "ssl.ca.location", "ssl.ca.pem",
            "ssl.certificate.location",
            "ssl.certificate.pem", "ssl.key.location", "ssl.key.pem", "ssl.endpoint.identification.algorithm",
            "enable.ssl.certificate.verification", "auto.offset.reset", "partition.assignment.strategy",
            "compression.level", "queue.buffering.max.kbytes", "partitioner", "group.instance.id", "group.protocol",
            "group.member");
    /** Settings that must be false. */
    private static final Set<String> FORCED = Set.of("enable.auto.commit", "auto.commit.enable",
            "enable.auto.offset.store", "enable.partition.eof");
    private static final Set<String> TABLES_OWN = Set.of("bootstrap.servers", "metadata.broker.list", "group.id");

    private final KafkaTableSettings table;
    private final Map<String, String> consumer;
    private final Map<String, String> producer;
    private final Set<String> withoutEffect = new TreeSet<>();

    /**
     * @throws UserException INVALID_CONFIG_PARAMETER (318): a name that is not known, or a value that cannot be, naming both
     */
    public KafkaClientConfig(KafkaSection section, KafkaTableSettings table) {
        this.table = table;
        this.consumer = merge(section.general(), section.consumer());
        this.producer = merge(section.general(), section.producer());
        check(section.general(), Scope.ANY);
        check(section.consumer(), Scope.CONSUMER);
        check(section.producer(), Scope.PRODUCER);
        // Values that would only be refused when a client is made.
        autoOffsetReset();
        groupProtocol();
        wantsKafkaConsumer();
    }

    private Map<String, String> merge(KafkaSection.Level general, KafkaSection.Level own) {
        Map<String, String> out = new HashMap<>(general.values());
        addTopics(out, general.topics());
        out.putAll(own.values());
        addTopics(out, own.topics());
        return out;
    }

    private void addTopics(Map<String, String> out, List<KafkaSection.Topic> topics) {
        for (KafkaSection.Topic topic : topics) {
            if (!TopicPattern.of(table.topics()).matcher(topic.name()).matches()) {
                continue;
            }
            if (!table.topics().equals(List.of(topic.name()))) {
                throw new UserException(ErrorCode.NOT_IMPLEMENTED, "The <kafka> section has settings for topic "
                        + topic.name() + " alone, but the table reads " + table.topics()
                        + ": settings of one topic are supported for tables of one topic. Make a table per topic");
            }
            out.putAll(topic.values());
        }
    }

    private void check(KafkaSection.Level level, Scope scope) {
        check(level.values(), scope);
        level.topics().forEach(topic -> check(topic.values(), scope));
    }

    private void check(Map<String, String> values, Scope scope) {
        values.forEach((name, value) -> {
            @Nullable
            ClientProperty plain = ClientProperty.byName(name);
            if (FORCED.contains(name)) {
                if (ValueTranslation.bool(name, value)) {
                    throw invalid(name, "must be false: offsets are committed with the data, by the table");
                }
            } else if (TABLES_OWN.contains(name)) {
                throw invalid(name, "belongs to the table: give kafka_broker_list and kafka_group_name there");
            } else if (ClientProperty.WITHOUT_COUNTERPART.contains(name)) {
                withoutEffect.add(name);
            } else if (plain != null) {
                if (scope != Scope.ANY && plain.scope() != Scope.ANY && plain.scope() != scope) {
                    throw invalid(name, "is not a setting of a " + scope.name().toLowerCase(Locale.ROOT));
                }
            } else if (!SPECIAL.contains(name) && !SaslProperties.NAMES.contains(name)) {
                throw invalid(name, "is not known");
            }
        });
    }

    static UserException invalid(String name, String why) {
        return new UserException(ErrorCode.INVALID_CONFIG_PARAMETER,
                "The setting " + name.replace('.', '_') + " of the <kafka> section " + why);
    }

    /** Names that were given and change nothing, for the log: librdkafka's knobs without a counterpart. */
    public Set<String> withoutEffect() {
        return Set.copyOf(withoutEffect);
    }

    /** {@code earliest}, {@code latest} or {@code none}. */
    public String autoOffsetReset() {
        String own = table.positions().autoOffsetReset();
        String value = own.isEmpty() ? consumer.getOrDefault("auto.offset.reset", "earliest") : own;
        return PositionSettings.policyNamed(value)
                .orElseThrow(() -> invalid("auto.offset.reset",
                        "cannot be '" + value + "': expected earliest, latest or error"));
    }

    /** {@code classic} unless {@code consumer} is given. */
    public String groupProtocol() {
        String value = consumer.getOrDefault("group.protocol", "classic").toLowerCase(Locale.ROOT);
        if (!value.equals("classic") && !value.equals("consumer")) {
            throw invalid("group.protocol", "cannot be '" + value + "': expected classic or consumer");
        }
        return value;
    }

    /** Whether Kafka's own consumer is to be the member of the group even where a lighter one could be. */
    public boolean wantsKafkaConsumer() {
        String value = consumer.getOrDefault("group.member", "auto").toLowerCase(Locale.ROOT);
        if (!value.equals("auto") && !value.equals("kafka_consumer")) {
            throw invalid("group.member", "cannot be '" + value + "': expected auto or kafka_consumer");
        }
        return value.equals("kafka_consumer");
    }

    /** Committed messages only, unless the section says otherwise. */
    public IsolationLevel isolation() {
        return "read_uncommitted".equalsIgnoreCase(consumer.getOrDefault("isolation.level", "").strip())
                ? IsolationLevel.READ_UNCOMMITTED
                : IsolationLevel.READ_COMMITTED;
    }

    /** How the names of static members begin, or empty when not given. */
    public String groupInstanceId() {
        return consumer.getOrDefault("group.instance.id", "");
    }

    /** How messages with a key find their topic partition: librdkafka's name, {@code consistent_random} unless given. */
    public String partitioner() {
        return producer.getOrDefault("partitioner", "consistent_random");
    }

    /** Connection and security only, for an admin client that works beside consumers. */
    public Map<String, Object> admin() {
        return properties(consumer, Scope.ANY);
    }

    /** The same for one that works beside a producer. */
    public Map<String, Object> producerAdmin() {
        return properties(producer, Scope.ANY);
    }

    /**
     * What the Java client would refuse only when it is made.
     *
     * @throws UserException INVALID_CONFIG_PARAMETER (318) with the reason
     */
    public void check() {
        var _ = TopicPattern.of(table.topics());
        try {
            Map<String, Object> _ = ConsumerConfig.configDef().parse(withCodecs(consumer()));
            Map<String, Object> _ = ProducerConfig.configDef().parse(withCodecs(producer()));
        } catch (ConfigException | UncheckedIOException e) {
            throw new UserException(ErrorCode.INVALID_CONFIG_PARAMETER,
                    "The Kafka client rejects the <kafka> section: " + e.getMessage(), e);
        }
    }

    private static Map<String, Object> withCodecs(Map<String, Object> properties) {
        for (String each : List.of("key", "value")) {
            properties.put(each + ".serializer", ByteArraySerializer.class);
            properties.put(each + ".deserializer", ByteArrayDeserializer.class);
        }
        return properties;
    }

    /** Without what the consumer decides itself: group, protocol, deserializers. */
    public Map<String, Object> consumer() {
        Map<String, Object> out = properties(consumer, Scope.CONSUMER);
        @Nullable
        String assignors = consumer.get("partition.assignment.strategy");
        if (assignors != null) {
            out.put(ConsumerConfig.PARTITION_ASSIGNMENT_STRATEGY_CONFIG, assignors(assignors));
        }
        return out;
    }

    /** Without serializers. */
    public Map<String, Object> producer() {
        Map<String, Object> out = properties(producer, Scope.PRODUCER);
        String codec = table.client().compressionCodec();
        if (!codec.isEmpty()) {
            out.put(ProducerConfig.COMPRESSION_TYPE_CONFIG, codec);
        }
        String codecUsed = String.valueOf(out.getOrDefault(ProducerConfig.COMPRESSION_TYPE_CONFIG, "none"));
        long level = table.client().compressionLevel();
        if (level == -1) {
            level = ValueTranslation.whole("compression.level", producer.getOrDefault("compression.level", "-1"));
        }
        if (level != -1) {
            compressionLevel(codecUsed, level, out);
        }
        @Nullable
        String kbytes = producer.get("queue.buffering.max.kbytes");
        if (kbytes != null) {
            out.put(ProducerConfig.BUFFER_MEMORY_CONFIG,
                    ValueTranslation.whole("queue.buffering.max.kbytes", kbytes) * 1024);
        }
        return out;
    }

    /** As in librdkafka a level counts for codecs that have any, and is moved into their range. */
    private static void compressionLevel(String codec, long level, Map<String, Object> out) {
        for (CompressionType type : List.of(CompressionType.GZIP, CompressionType.LZ4, CompressionType.ZSTD)) {
            if (type.name.equals(codec)) {
                out.put("compression." + codec + ".level",
                        Math.clamp(level, Math.max(1, type.minLevel()), type.maxLevel()));
            }
        }
    }

    /** Whether a client logs in with what it finds around the process: an AWS identity, a Kerberos ticket, a JAAS file. */
    public boolean usesIdentityOfProcess() {
        return Stream.of(consumer, producer)
                .map(values -> withoutTls(values, Scope.ANY))
                .anyMatch(out -> speaks(out, "SASL") && !(out.containsKey(SaslConfigs.SASL_JAAS_CONFIG)
                        && mechanism(out).matches("PLAIN|SCRAM-.*|OAUTHBEARER")));
    }

    /** Whether a client logs in with a name, a password, a token or a key of the section. */
    public boolean usesCredentialsOfSection() {
        boolean hasOwnLogin = !table.client().saslUsername().isEmpty() && !table.client().saslPassword().isEmpty();
        return Stream.of(consumer, producer).anyMatch(values -> {
            Map<String, Object> out = withoutTls(values, Scope.ANY);
            return (speaks(out, "SASL") && !(hasOwnLogin && mechanism(out).matches("PLAIN|SCRAM-.*")))
                    || (speaks(out, "SSL") && Stream.of("ssl.key.pem", "ssl.key.location", "ssl.keystore.location")
                            .anyMatch(values::containsKey));
        });
    }

    private static boolean speaks(Map<String, Object> properties, String layer) {
        return String.valueOf(properties.get(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG)).contains(layer);
    }

    private static String mechanism(Map<String, Object> properties) {
        return String.valueOf(properties.get(SaslConfigs.SASL_MECHANISM));
    }

    private Map<String, Object> properties(Map<String, String> values, Scope scope) {
        Map<String, Object> out = withoutTls(values, scope);
        TlsProperties.add(values, out);
        return out;
    }

    /** Reads no file. */
    private Map<String, Object> withoutTls(Map<String, String> values, Scope scope) {
        Map<String, Object> out = new HashMap<>();
        // In order of name: of two names for one thing the same one wins always.
        new TreeMap<>(values).forEach((name, value) -> {
            @Nullable
            ClientProperty plain = ClientProperty.byName(name);
            if (plain != null && (plain.scope() == Scope.ANY || plain.scope() == scope)) {
                out.put(plain.javaName(), ValueTranslation.of(name, value));
            }
        });
        special(values, out);
        out.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, table.brokerList());
        return out;
    }

    private void special(Map<String, String> values, Map<String, Object> out) {
        ClientSettings own = table.client();
        String protocol = SaslProperties.given(own.securityProtocol(), values.get("security.protocol"));
        if (!protocol.isEmpty()) {
            out.put(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, protocol.toUpperCase(Locale.ROOT));
        }
        SaslProperties.add(values, out, own);
    }

    private static List<String> assignors(String names) {
        return List.of(names.split(",", -1)).stream().map(name -> switch (name.strip()) {
            case "range" -> "org.apache.kafka.clients.consumer.RangeAssignor";
            case "roundrobin" -> "org.apache.kafka.clients.consumer.RoundRobinAssignor";
            case "cooperative-sticky" -> "org.apache.kafka.clients.consumer.CooperativeStickyAssignor";
            default -> throw invalid("partition.assignment.strategy",
                    "cannot be '" + name + "': expected range, roundrobin or cooperative-sticky");
        }).toList();
    }
}
