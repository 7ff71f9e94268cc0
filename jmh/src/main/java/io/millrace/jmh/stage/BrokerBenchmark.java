package io.millrace.jmh.stage;

import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.deploy.local.LocalCluster;
import io.millrace.ingest.fetch.BrokerFetcher;
import io.millrace.ingest.fetch.MessageRun;
import io.millrace.ingest.fetch.SideChannel;
import io.millrace.jmh.measure.FilledTopic;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.workload.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/** Reading a topic partition of a real broker, which has a process of its own. Messages a second. */
@OperationsPerInvocation(Stages.BLOCKS * Stages.BLOCK_ROWS)
@SuppressWarnings("NullAway.Init") // JMH calls open() first
public class BrokerBenchmark extends Throughput {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int WAIT_MS = 20;
    private static final TopicPartition EVENTS = new TopicPartition("events", 0);

    @Param({"github", "user"})
    public String events = "github";

    private final Teardown teardown = new Teardown();
    private long messageCount;
    private BrokerFetcher fetcher;

    @Setup
    public void open() throws IOException, InterruptedException {
        Workload workload = Workload.named(events);
        Stages stages = new Stages(workload);
        messageCount = stages.rowCount();
        Scratch scratch = teardown.add(Scratch.of(null));
        LocalCluster cluster = teardown.add(LocalCluster.in(scratch.directory()).nodes(0).build());
        cluster.startServices(_ -> {});
        new FilledTopic(workload, EVENTS.topic(), 1, messageCount, "lz4").fill(cluster.bootstrap(), TIMEOUT, _ -> {});
        fetcher = teardown.add(new BrokerFetcher(config(cluster.bootstrap()), SideChannel.NONE));
        fetcher.add(List.of(EVENTS));
        long bytes = messages();
        if (bytes != Math.round(stages.messageBytes() * messageCount)) {
            throw new IllegalStateException("messages=" + messageCount + " bytes=" + bytes);
        }
    }

    /** The sizes are those of a Kafka table's consumer. */
    private static ConsumerConfig config(String bootstrap) {
        return new ConsumerConfig(Map.of(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap,
                ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed",
                ConsumerConfig.FETCH_MAX_BYTES_CONFIG, 16 << 20,
                ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG, 2 << 20,
                ConsumerConfig.RECEIVE_BUFFER_CONFIG, 1 << 20,
                ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG, ByteBufferDeserializer.class,
                ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG, ByteBufferDeserializer.class));
    }

    @TearDown
    public void close() {
        teardown.close();
    }

    /** Splits fetch responses into messages without decoding them: checksums, decompression, offsets. Returns their bytes. */
    @Benchmark
    public long messages() {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, TIMEOUT);
        fetcher.seek(EVENTS, new OffsetAndMetadata(0));
        long bytes = 0;
        long read = 0;
        while (read < messageCount) {
            fetcher.request();
            MessageRun run = fetcher.take();
            if (run == null) {
                if (deadline.isPassed()) {
                    throw new IllegalStateException("read=" + read + " of " + messageCount + " after " + TIMEOUT);
                }
                fetcher.await(WAIT_MS);
                continue;
            }
            OffsetAndMetadata next = run.nextPosition();
            if (next != null && next.offset() < messageCount) {
                fetcher.request(); // prefetches while the run is read; not at the end of the topic, where the broker would hold the request
            }
            while (run.hasNext()) {
                bytes += run.next().valueLength();
                read++;
            }
        }
        return bytes;
    }
}
