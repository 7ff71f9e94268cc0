package io.millrace.pipelines.state;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.database.system.NodeFacts;
import io.millrace.database.table.Consumption;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.ingest.consume.ConsumerStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** This node's shares of all pipelines, now and over time. The loop {@code pipeline-history} notes them; any thread may ask. */
final class OwnShares {
    private final NodeFacts node;
    private final LiveTables tables;
    private final StorageServices storage;
    private final Supplier<Flows> flows;
    private final InstantSource clock;
    private final WaitingLetters letters;
    private final Map<UUID, ShareHistory> histories = new ConcurrentHashMap<>();
    /** The topic partitions that waited at a message when their table was seen last. */
    private final Map<UUID, List<PartitionShare>> waiting = new ConcurrentHashMap<>();
    private volatile long notedMs;

    OwnShares(NodeFacts node, LiveTables tables, TableServices services, Supplier<Flows> flows) {
        this.node = node;
        this.tables = tables;
        this.storage = services.storage();
        this.flows = flows;
        this.clock = storage.context().clock();
        this.letters = new WaitingLetters(tables, services, node::catalog);
        this.notedMs = clock.millis();
    }

    /** Notes each step until the result is closed. */
    AutoCloseable start() {
        Loop loop = storage.context()
                .loops()
                .create(new LoopSpec("pipeline-history", "noting the history of the pipelines", OnFailure.RETRY,
                        Duration.ofSeconds(Trace.STEP_SECONDS), untilNextStep(), false, () -> false), self -> {
                            note();
                            self.pauseFor(untilNextStep());
                        })
                .start();
        return loop::signalStop;
    }

    /** A little more, since a wait that ends early would note the same step twice. */
    private Duration untilNextStep() {
        long nowMs = clock.millis();
        return Duration.ofSeconds((Trace.stepAt(nowMs) + 1) * Trace.STEP_SECONDS).minusMillis(nowMs - 20);
    }

    private void note() { // step 1
        long nowMs = clock.millis();
        Set<UUID> consumed = new HashSet<>();
        for (Consumption.Consumed table : tables.consumption().consumed()) {
            consumed.add(table.table().uuid());
            historyOf(table).note(ShareHistory.Progress.of(table.consumers(), nowMs), Lag.of(partitions(table, nowMs)));
        }
        notedMs = nowMs;
        waiting.keySet().retainAll(consumed);
        if (histories.size() > consumed.size()) {
            Set<UUID> existing = node.catalog().tables().map(TableEntry::uuid).collect(Collectors.toSet());
            histories.entrySet()
                    .removeIf(each -> !existing.contains(each.getKey()) || each.getValue().hasExpired(nowMs));
        }
    }

    private ShareHistory historyOf(Consumption.Consumed table) {
        return histories.computeIfAbsent(table.table().uuid(), _ -> new ShareHistory(notedMs));
    }

    private List<PartitionShare> partitions(Consumption.Consumed table, long nowMs) {
        List<PartitionShare> all = new ArrayList<>();
        List<PartitionShare> waited = waiting.getOrDefault(table.table().uuid(), List.of());
        for (ConsumerStatus consumer : table.consumers()) {
            consumer.assignedAndUnowned()
                    .forEach(shown -> all.add(PartitionShare.of(node.nodeName(), shown, nowMs).after(waited)));
        }
        waiting.put(table.table().uuid(), all.stream().filter(PartitionShare::waitsAtMessage).toList());
        return all;
    }

    NodeShares now() {
        long nowMs = clock.millis();
        Flows known = flows.get();
        Map<UUID, PipelineShare> shares = new HashMap<>();
        tables.consumption().consumed().forEach(table -> shares.put(table.table().uuid(), share(table, known, nowMs)));
        return new NodeShares(node.nodeName(), storage.macros().shard(), condition(), shares,
                letters.counts());
    }

    private PipelineShare share(Consumption.Consumed table, Flows known, long nowMs) {
        List<PartitionShare> partitions = partitions(table, nowMs);
        boolean waitsAtMessage = partitions.stream().anyMatch(PartitionShare::waitsAtMessage);
        List<ConsumerShare> consumers = new ArrayList<>();
        long lastCommitMs = 0;
        for (ConsumerStatus consumer : table.consumers()) {
            consumers.add(ConsumerShare.of(node.nodeName(), consumer, waitsAtMessage));
            Instant committed = consumer.lastCommitTime();
            lastCommitMs = Math.max(lastCommitMs, committed == null ? 0 : committed.toEpochMilli());
        }
        OutboxShare outboxes = known.of(table.table().name())
                .map(Flow::withOutboxes)
                .orElse(List.of())
                .stream()
                .flatMap(target -> node.outbox(target).map(status -> OutboxShare.of(target.name(), status)).stream())
                .reduce(OutboxShare.NONE, OutboxShare::worst);
        ShareHistory history = historyOf(table);
        return new PipelineShare(consumers, partitions,
                history.rate(ShareHistory.Progress.of(table.consumers(), nowMs)), lastCommitMs, outboxes,
                history.recentRates());
    }

    private NodeShares.Condition condition() {
        if (node.rescueMessage().isPresent()) {
            return NodeShares.Condition.IN_RESCUE_MODE;
        }
        if (!storage.context().znodes().sessionState().isConnected()) {
            return NodeShares.Condition.WITHOUT_ZOOKEEPER;
        }
        return tables.consumption().isDrained() ? NodeShares.Condition.DRAINED : NodeShares.Condition.WELL;
    }

    List<Trace> histories(List<UUID> ids) {
        return ids.stream()
                .map(id -> Optional.ofNullable(histories.get(id)).map(ShareHistory::all).orElse(Trace.EMPTY))
                .toList();
    }
}
