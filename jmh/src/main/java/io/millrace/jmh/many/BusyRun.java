package io.millrace.jmh.many;

import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.Percentiles;
import io.millrace.jmh.measure.Verdicts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Sends a message a second to each of many pipelines, and watches when the rows of some show. */
record BusyRun(ManyOptions options, FreshNode node, Pipelines pipelines, Verdicts verdicts) {
    private static final int WATCHED = 10;
    private static final int TICKS_PER_SECOND = 10;

    void run() throws IOException, InterruptedException {
        List<String> names = IntStream.range(0, options.busy).mapToObj(i -> "busy" + i).toList();
        System.err.println("creating " + names.size() + " busy pipelines");
        pipelines.createTopics(names, 1);
        for (String name : names) {
            pipelines.createTables(name);
        }
        for (String name : names) {
            pipelines.send(name, 1, 1);
        }
        for (String name : names) {
            pipelines.awaitRows(name, Duration.ofMillis(100));
        }
        System.err.println("feeding them for " + options.busySeconds + " s, process " + node.pid());
        Feed feed = new Feed(names);
        int quarter = options.busySeconds / 4;
        var _ = feed.run(2 * quarter);
        feed.delaysNs.clear();
        double cpuBefore = node.usage().cpuSeconds();
        long blocksBefore = pipelines.insertedPartCount();
        double earlierParts = feed.run(quarter);
        double laterParts = feed.run(quarter);
        verdicts.add("busy: cores", (node.usage().cpuSeconds() - cpuBefore) / (2 * quarter));
        verdicts.add("busy: blocks a second", (pipelines.insertedPartCount() - blocksBefore) / (2.0 * quarter));
        Percentiles delays = new Percentiles(feed.delaysNs.stream().mapToLong(ns -> ns).toArray());
        verdicts.atMost("busy: ms from produce to visible, median", delays.at(50) / 1e6, 3000);
        verdicts.add("busy: the same, p99", delays.at(99) / 1e6);
        verdicts.add("busy: parts for each table in the third quarter", earlierParts / names.size());
        verdicts.atMost("busy: the same in the last quarter", laterParts / names.size(),
                1.5 * earlierParts / names.size());
        for (String name : names) {
            pipelines.awaitRows(name, Duration.ofMillis(100));
            var _ = pipelines.checkRows(name);
        }
    }

    private final class Feed {
        final List<Long> delaysNs = new ArrayList<>();
        private final List<String> names;
        private final List<String> watched;
        /** For each watched table, when the messages were sent that it does not show yet. */
        private final Map<String, Queue<Long>> unseen = new HashMap<>();
        private long secondCount;

        Feed(List<String> names) {
            this.names = names;
            this.watched = IntStream.range(0, Math.min(WATCHED, names.size()))
                    .mapToObj(i -> names.get(i * (names.size() - 1) / Math.max(1, Math.min(WATCHED, names.size()) - 1)))
                    .toList();
            watched.forEach(name -> unseen.put(name, new ArrayDeque<>()));
        }

        /** Returns the mean number of parts. */
        double run(int seconds) throws IOException, InterruptedException {
            long startNs = System.nanoTime();
            List<Long> partCounts = new ArrayList<>();
            for (int tick = 0; tick < seconds * TICKS_PER_SECOND; tick++) {
                TimeUnit.NANOSECONDS.sleep(startNs + tick * 1_000_000_000L / TICKS_PER_SECOND - System.nanoTime());
                int slot = tick % TICKS_PER_SECOND;
                secondCount += slot == 0 ? 1 : 0;
                for (int i = slot; i < names.size(); i += TICKS_PER_SECOND) {
                    pipelines.send(names.get(i), 1, 1);
                    Optional.ofNullable(unseen.get(names.get(i))).ifPresent(times -> times.add(System.nanoTime()));
                }
                look(slot);
                if (tick % (5 * TICKS_PER_SECOND) == 0) {
                    partCounts.add(pipelines.partCount());
                }
            }
            return partCounts.stream().mapToLong(count -> count).average().orElseThrow();
        }

        private void look(int slot) throws IOException, InterruptedException {
            List<Long> shown = pipelines.rowCounts(watched);
            for (int i = 0; i < watched.size(); i++) {
                // One message came before the feed.
                long sentCount = secondCount + (names.indexOf(watched.get(i)) % TICKS_PER_SECOND <= slot ? 1 : 0);
                Queue<Long> times = Objects.requireNonNull(unseen.get(watched.get(i)));
                while (times.size() > sentCount - shown.get(i)) {
                    delaysNs.add(System.nanoTime() - times.remove());
                }
            }
        }
    }
}
