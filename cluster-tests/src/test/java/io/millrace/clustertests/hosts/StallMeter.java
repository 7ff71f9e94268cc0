package io.millrace.clustertests.hosts;

import io.millrace.clustertests.load.RecordedLoad;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Measures the longest time in which some topic partition showed no new message on a healthy node. It asks on a thread of its own, so that
 * a wait of the test does not count.
 */
final class StallMeter implements AutoCloseable {
    private final Host host;
    private final Thread thread;
    private final long[] lastIds = new long[RecordedLoad.PARTITIONS];
    private final long[] risenNs = new long[RecordedLoad.PARTITIONS];
    private volatile long longestStallNs;

    StallMeter(Host host) {
        this.host = host;
        Arrays.fill(risenNs, System.nanoTime());
        this.thread = Thread.ofPlatform().daemon().name("stall-meter").unstarted(this::watch);
        thread.start();
    }

    /** Says which of these hosts lacks some of the messages; empty if all have all. */
    static Optional<String> lackOf(List<Host> hosts, RecordedLoad.Produced produced)
            throws IOException, InterruptedException {
        for (Host host : hosts) {
            long count = Long.parseLong(
                    host.sql().value("SELECT count() FROM events WHERE n = 1 AND id <= " + produced.lastId()));
            if (count != produced.count()) {
                return Optional.of(host + " has " + count + " of " + produced.count() + " messages");
            }
        }
        return Optional.empty();
    }

    private void watch() {
        try {
            while (true) {
                List<List<String>> rows = lastIdsByPartition();
                long nowNs = System.nanoTime();
                longestStallNs = Math.max(longestStallNs, nowNs - Arrays.stream(risenNs).min().orElseThrow());
                for (List<String> row : rows) {
                    int partition = Integer.parseInt(row.getFirst());
                    long id = Long.parseLong(row.getLast());
                    if (id > lastIds[partition]) {
                        lastIds[partition] = id;
                        risenNs[partition] = nowNs;
                    }
                }
                Thread.sleep(500);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private List<List<String>> lastIdsByPartition() throws InterruptedException {
        try {
            return host.sql()
                    .rows("SELECT id % " + RecordedLoad.PARTITIONS
                            + " AS p, max(id) FROM events WHERE n = 1 GROUP BY p");
        } catch (IOException noAnswer) {
            return List.of(); // which counts as a stall
        }
    }

    Duration longestStall() {
        return Duration.ofNanos(longestStallNs);
    }

    @Override
    public void close() throws InterruptedException {
        thread.interrupt();
        thread.join();
    }
}
