package io.millrace.ingest.consume;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.server.SharedServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.image.publisher.MetadataPublisher;
import org.apache.kafka.metadata.storage.Formatter;

/** A real broker in this JVM, with its data under {@code target}. */
public final class EmbeddedBroker implements AutoCloseable {
    private static final Set<Integer> GIVEN = ConcurrentHashMap.newKeySet();

    private final Properties properties = new Properties();
    private final String bootstrap;
    private final String clusterId;
    private final int controllerPort;
    private final CompletableFuture<Void> stopping = new CompletableFuture<>();
    private KafkaRaftServer server;

    public EmbeddedBroker(Map<String, String> overrides) throws Exception {
        this(overrides, "", 0);
    }

    /** With one more listener, unless its name is empty. */
    EmbeddedBroker(Map<String, String> overrides, String listener, int listenerPort) throws Exception {
        int port = freePort();
        this.controllerPort = freePort();
        this.clusterId = Uuid.randomUuid().toString();
        this.bootstrap = "localhost:" + port;
        properties.putAll(Map.of("node.id", "1", "process.roles", "broker,controller", "controller.quorum.voters",
                "1@localhost:" + controllerPort, "listeners",
                "PLAINTEXT://localhost:" + port + ",CONTROLLER://localhost:" + controllerPort
                        + (listener.isEmpty() ? "" : "," + listener + "://localhost:" + listenerPort),
                "controller.listener.names", "CONTROLLER"));
        properties.putAll(Map.of("offsets.topic.replication.factor", "1", "offsets.topic.num.partitions", "1",
                "transaction.state.log.replication.factor", "1", "transaction.state.log.min.isr", "1",
                "transaction.state.log.num.partitions", "1", "group.initial.rebalance.delay.ms", "0",
                "log.cleaner.enable", "false", "auto.create.topics.enable", "false"));
        properties.putAll(overrides);
        formatAndStart(1);
    }

    /** Joins the cluster of {@code first}. Unless it is graceful, it stops without handing over what it leads. */
    EmbeddedBroker(EmbeddedBroker first, int id, int controllerPort, boolean isGraceful) throws Exception {
        this.bootstrap = "localhost:" + freePort();
        this.controllerPort = controllerPort;
        this.clusterId = first.clusterId;
        properties.putAll(first.properties);
        properties.remove("advertised.listeners");
        properties.putAll(Map.of("node.id", String.valueOf(id), "process.roles", "broker", "listeners",
                "PLAINTEXT://" + bootstrap,
                "controller.quorum.voters", "1@localhost:" + controllerPort, "controlled.shutdown.enable",
                String.valueOf(isGraceful)));
        formatAndStart(id);
    }

    int controllerPort() {
        return controllerPort;
    }

    private void formatAndStart(int id) throws Exception {
        Path directory = Files.createTempDirectory(Files.createDirectories(Path.of("target", "brokers")), "broker");
        properties.setProperty("log.dirs", directory.toString());
        new Formatter().setClusterId(clusterId)
                .setNodeId(id)
                .addDirectory(directory.toString())
                .setControllerListenerName("CONTROLLER")
                .setMetadataLogDirectory(directory.toString())
                .setPrintStream(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8))
                .run();
        start();
    }

    void start() {
        server = new KafkaRaftServer(new KafkaConfig(properties), Time.SYSTEM);
        server.startup();
    }

    /** From now on the broker learns of no change in its cluster. */
    void freezeMetadata() throws ReflectiveOperationException {
        var shared = KafkaRaftServer.class.getDeclaredField("sharedServer");
        shared.setAccessible(true);
        ((SharedServer) shared.get(server)).loader().installPublishers(List.of(new MetadataPublisher() {
            @Override
            public String name() {
                return "freeze";
            }

            @Override
            public void onMetadataUpdate(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
                stopping.join();
            }
        })).join();
    }

    void stop() {
        stopping.complete(null);
        server.shutdown();
        server.awaitShutdown();
    }

    /** Not of those from which outgoing connections are given theirs: a broker that comes back must find its own free. */
    static int freePort() throws IOException {
        for (int tries = 0; tries < 1_000; tries++) {
            int port = ThreadLocalRandom.current().nextInt(10_240, 32_768);
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                if (GIVEN.add(socket.getLocalPort())) {
                    return port;
                }
            } catch (BindException taken) {
                // the next one
            }
        }
        throw new IOException("no free port found");
    }

    public String bootstrap() {
        return bootstrap;
    }

    Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", bootstrap));
    }

    public void createTopic(String name, int partitions) throws InterruptedException, ExecutionException {
        try (Admin admin = admin()) {
            Uuid id = admin.createTopics(List.of(new NewTopic(name, partitions, (short) 1))).topicId(name).get();
            // The leaders must be there before a producer is: it would send its first batches out of order. And the logs
            // must be this topic's: what is written to those of one that was deleted just now is lost with them.
            Map<TopicPartition, OffsetSpec> all = new HashMap<>();
            for (int i = 0; i < partitions; i++) {
                all.put(new TopicPartition(name, i), OffsetSpec.latest());
            }
            long endNs = System.nanoTime() + Duration.ofMinutes(2).toNanos();
            while (!isReady(admin, name, id, all)) {
                if (System.nanoTime() > endNs) {
                    throw new AssertionError("topic " + name + " was not ready in time");
                }
                Thread.sleep(50);
            }
        }
    }

    /** As retention does. */
    public void removeBefore(TopicPartition partition, long offset) throws InterruptedException, ExecutionException {
        try (Admin admin = admin()) {
            admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(offset))).all().get();
        }
    }

    private static boolean isReady(Admin admin, String name, Uuid id, Map<TopicPartition, OffsetSpec> all)
            throws InterruptedException, ExecutionException {
        try {
            return admin.describeTopics(List.of(name)).allTopicNames().get().get(name).topicId().equals(id)
                    && admin.listOffsets(all).all().get().values().stream().allMatch(end -> end.offset() == 0);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RetriableException) {
                return false;
            }
            throw e;
        }
    }

    public KafkaProducer<String, byte[]> producer(Map<String, Object> more) {
        Map<String, Object> config = new HashMap<>(Map.of(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap,
                ProducerConfig.LINGER_MS_CONFIG, 5, ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, 1,
                ProducerConfig.MAX_REQUEST_SIZE_CONFIG, 32 << 20));
        config.putAll(more);
        return new KafkaProducer<>(config, new StringSerializer(), new ByteArraySerializer());
    }

    @Override
    public void close() {
        stop();
    }
}
