package io.millrace.database.activity;

import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.Loops;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.database.meter.ClickHouseNames;
import io.millrace.database.meter.MeterList;
import io.millrace.values.column.LongColumn;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The values of meters over the last six hours. The thread {@code meter-history} samples them; any thread may read. */
public final class MeterHistory {
    /** Only meters whose cost does not grow with the number of tables are read each second. */
    public static final List<String> EVENTS = List.of("Query", "SelectQuery", "InsertQuery", "FailedQuery",
            "QueryTimeMicroseconds", "SelectedRows", "SelectedBytes",
            "InsertedRows", "InsertedBytes", "DelayedInserts", "RejectedInserts", "Merge", "MergedRows",
            "MergeTreeDataWriterRows", "KafkaMessagesRead", "KafkaMessagesFailed",
            "KafkaRowsRead", "KafkaCommits", "ReplicatedPartFetches", "OSCPUVirtualTimeMicroseconds", "OSReadBytes",
            "OSReadChars");
    public static final List<String> METRICS = List.of("Query", "Merge", "MemoryTracking", "HTTPConnection",
            "TCPConnection", "InterserverConnection", "MySQLConnection");

    private static final int KEPT_SECONDS = 6 * 3600;
    private static final int ASYNC_EVERY_SECONDS = 10;

    private final MeterList meters;
    private final List<String> names = Stream
            .concat(EVENTS.stream().map(ClickHouseNames.EVENTS::concat),
                    METRICS.stream().map(ClickHouseNames.METRICS::concat))
            .toList();
    private final NewestItems<Second> seconds = new NewestItems<>(KEPT_SECONDS, _ -> 1);
    private final NewestItems<AsyncSample> asyncSamples = new NewestItems<>(KEPT_SECONDS / ASYNC_EVERY_SECONDS, _ -> 1);
    private final long[] totals = new long[EVENTS.size()];
    private long sampleCount;

    /** The growth of each of {@link #EVENTS} since the second before, then the values of {@link #METRICS}. */
    public record Second(Instant time, LongColumn values) {}

    /** @param values by the names of the meters, with their prefix */
    public record AsyncSample(Instant time, Map<String, Double> values) {}

    public MeterHistory(MeterList meters) {
        this.meters = meters;
    }

    /** Samples until the result is closed. */
    public Loop start(Loops loops) {
        return loops.create(LoopSpec.of("meter-history", "sampling the metrics", OnFailure.RETRY, Duration.ofSeconds(1))
                .startingAtOnce(), _ -> sample(Instant.now())).start();
    }

    void sample(Instant now) {
        // After a clock was set back, these lie in the future. The doctor would take the latest for the node's time.
        seconds.removeNewestWhile(second -> second.time().isAfter(now));
        asyncSamples.removeNewestWhile(sample -> sample.time().isAfter(now));
        long[] values = names.stream().mapToLong(this::read).toArray();
        for (int i = 0; i < totals.length; i++) {
            values[i] = Math.max(0, values[i] - totals[i]);
            totals[i] += values[i];
        }
        if (sampleCount > 0) { // the first sample has no predecessor to subtract
            seconds.add(new Second(now, new LongColumn(values, 0, values.length)));
        }
        if (sampleCount++ % ASYNC_EVERY_SECONDS == 0) {
            Map<String, Double> async = new HashMap<>();
            meters.families()
                    .stream()
                    .filter(family -> family.name().startsWith(ClickHouseNames.ASYNC_METRICS))
                    .forEach(family -> family.read((value, _) -> async.put(family.name(), value)));
            asyncSamples.add(new AsyncSample(now, Map.copyOf(async)));
        }
    }

    /** 0 without such a meter: there has been no Kafka consumer, or the port is not open. */
    private long read(String name) {
        long[] sum = {0};
        meters.family(name).ifPresent(family -> family.read((value, _) -> sum[0] += (long) value));
        return sum[0];
    }

    /** The oldest first. */
    public List<Second> seconds() {
        return seconds.copy();
    }

    /** The oldest first. */
    public List<AsyncSample> asyncSamples() {
        return asyncSamples.copy();
    }
}
