package io.millrace.ingest.consume;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.thread.ThreadPool;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.formats.debezium.DebeziumDecoder;
import io.millrace.formats.input.RowDecoder;
import io.millrace.ingest.block.BlockLimits;
import io.millrace.ingest.block.BlockSink;
import io.millrace.ingest.block.OneColumnDecoder;
import io.millrace.ingest.block.RecordDecoder;
import io.millrace.ingest.budget.CommitBudget;
import io.millrace.ingest.budget.IngestBudget;
import io.millrace.ingest.connection.ClockWatch;
import io.millrace.ingest.pin.Pins;
import io.millrace.ingest.pin.ShardRules;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.ingest.settings.NewFieldSettings;
import io.millrace.ingest.source.Departure;
import io.millrace.ingest.source.KafkaConnection;
import io.millrace.ingest.source.RecordSources;
import io.millrace.ingest.source.TopicIds;
import io.millrace.values.column.Column;
import io.millrace.values.text.ChangedTimes;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Schema;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.TopicPartition;

/**
 * The consumers of one Kafka table on this node, from the first materialized view's attachment to the last one's detachment. For
 * any thread.
 */
public final class KafkaTableConsumer implements AutoCloseable {
    private static final Duration LAG_INTERVAL = Duration.ofSeconds(5);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final ConsumerSetup setup;
    private final RecordSources connection;
    private final SeekRequests seeks = new SeekRequests();
    private final List<Slot> slots = new ArrayList<>();
    private final Signal watchStop;
    private final Optional<LagWatch> lag;
    private final Optional<StallReport> stalls;
    private final ClockWatch clock;
    private boolean isStarted;
    private volatile boolean isStopped;

    /** One consumer: its status log, and the thread that currently runs it. */
    private static final class Slot {
        private final ConsumerLog log;
        private final int index;
        private int generation;
        private volatile ConsumerThread thread;

        Slot(ConsumerLog log, int index, ConsumerThread thread) {
            this.log = log;
            this.index = index;
            this.thread = thread;
        }
    }

    /**
     * Which table this is.
     *
     * @param node    this node's name; with database and table it names the members of the group across restarts
     * @param process unique to this process: two processes never own a ledger under the same name
     * @param schema  the table's columns
     */
    public record Identity(String node, String process, String database, String table, Schema schema) {}

    /**
     * What a consumer needs from the node.
     *
     * @param baseFormat format settings of the server; those of the table are laid over them
     * @param pool       where large runs are decoded
     * @param largeBlockBytes at which blocks are closed, if it is more than the tuning says
     */
    public record Environment(Ledgers ledgers, FormatSettings baseFormat, Tuning tuning, Threads threads, Ticker ticker,
            InstantSource clock, RandomGenerator random, Failpoints failpoints, Meters meters, IngestBudget memory,
            ShardRules shards, ThreadPool pool, long largeBlockBytes, CommitBudget commits) {
        /** Consumers decode on their own threads, and blocks keep to the tuning's size. */
        public Environment(Ledgers ledgers, FormatSettings baseFormat, Tuning tuning, Threads threads, Ticker ticker,
                InstantSource clock, RandomGenerator random, Failpoints failpoints, Meters meters, IngestBudget memory,
                ShardRules shards) {
            this(ledgers, baseFormat, tuning, threads, ticker, clock, random, failpoints, meters, memory, shards,
                    ThreadPool.NONE, 0, new CommitBudget(CommitBudget.commitsPerSecondFor(1)));
        }
    }

    /**
     * Contacts no broker.
     *
     * @throws io.millrace.values.error.UserException the format is unknown or its settings do not fit
     */
    public KafkaTableConsumer(Identity identity, KafkaTableSettings settings, KafkaClientConfig client, BlockSink sink,
            Environment environment) {
        this(identity, settings, ResetPolicy.named(client.autoOffsetReset()), sink, environment,
                connection(identity, settings, client, environment.tuning()));
    }

    private static KafkaConnection connection(Identity identity, KafkaTableSettings settings, KafkaClientConfig client,
            Tuning tuning) {
        String name = "millrace-" + identity.node() + "-" + identity.database() + "-" + identity.table();
        return new KafkaConnection(client, settings.group(), settings.clientId().isEmpty() ? name : settings.clientId(),
                name, settings.consumerCount(), settings.pollMaxBatch(), tuning.brokerTimeout());
    }

    private KafkaTableConsumer(Identity identity, KafkaTableSettings settings, ResetPolicy resetPolicy, BlockSink sink,
            Environment environment, KafkaConnection connection) {
        this(identity, settings, resetPolicy, sink, environment, connection, connection);
    }

    /** With other clients than Kafka's own. */
    public KafkaTableConsumer(Identity identity, KafkaTableSettings settings, ResetPolicy resetPolicy, BlockSink sink,
            Environment environment, RecordSources connection, TopicIds topicIds) {
        this.connection = connection;
        Supplier<RecordDecoder> decoders = decoders(identity.schema(), settings, environment.baseFormat());
        Objects.requireNonNull(decoders.get()); // fails now if the format is wrong
        Tuning tuning = environment.tuning();
        BlockLimits limits = new BlockLimits(settings.maxBlockRows(), tuning.maxBlockBytes(), settings.flushInterval());
        // kafka_skip_broken_messages counts per block, so a table that sets it keeps small blocks: large ones would
        // reach its limit sooner.
        BlockLimits large = new BlockLimits(settings.largeBlockRows(),
                Math.max(tuning.maxBlockBytes(), environment.largeBlockBytes()), settings.flushInterval());
        this.setup = new ConsumerSetup(identity,
                new Subscription(settings.group(), settings.topics(),
                        PositionPolicy.of(resetPolicy, settings.positions()), environment.ledgers(), topicIds,
                        new Pins(environment.shards(), environment.ledgers(), settings.group(), environment.ticker())),
                new BlockRules(identity.table(), identity.schema(), decoders, settings.errorMode(),
                        settings.skipBrokenMessages(),
                        limits, settings.skipBrokenMessages() > 0 ? limits : large, environment.pool(), sink,
                        Optional.of(environment.commits()).filter(_ -> settings.flushesEarly())),
                new Timing(environment.ticker(), environment.clock(), environment.random(), settings.pollTimeout(),
                        settings.reschedule(), tuning),
                new PauseSwitch(), new AwaitedOffsets(), environment.threads(), environment.failpoints(),
                environment.memory());
        ConsumerMeters meters = ConsumerMeters.of(environment.meters());
        for (int i = 0; i < settings.consumerCount(); i++) {
            ConsumerLog log = new ConsumerLog(identity.database(), identity.table(), i, connection.clientId(i),
                    environment.clock(), meters);
            slots.add(new Slot(log, i, new ConsumerThread(setup, connection, log, seeks, i, 0)));
        }
        this.lag = connection.newProbe()
                .map(probe -> new LagWatch(probe, topicIds, environment.clock(),
                        settings.flushInterval().plus(LAG_INTERVAL.multipliedBy(2))));
        this.stalls = connection.newView(settings.topics())
                .map(view -> new StallReport(setup, view, () -> slots.getFirst().thread.rejoin()));
        this.watchStop = environment.threads().newSignal();
        this.clock = new ClockWatch(environment.clock(), environment.ticker());
    }

    static Supplier<RecordDecoder> decoders(Schema schema, KafkaTableSettings settings, FormatSettings base) {
        // A message that a reader of files would take for a header is data here.
        FormatSettings format = base.with(FormatSetting.INPUT_FORMAT_CSV_DETECT_HEADER, "0")
                .with(FormatSetting.INPUT_FORMAT_TSV_DETECT_HEADER, "0")
                .with(FormatSetting.INPUT_FORMAT_CUSTOM_DETECT_HEADER, "0")
                // Tables of earlier releases must not stall. CREATE writes 'throw' into the settings of newer ones.
                .with(FormatSetting.DATE_TIME_OVERFLOW_BEHAVIOR, "ignore")
                .with(settings.formatSettings());
        NewFieldSettings newFields = settings.reading().newFields();
        List<Column> tombstoneRow = !settings.reading().readsTombstones() ? List.of()
                : schema.fields().stream().map(field -> Columns.defaults(field.type(), 1).single()).toList();
        return () -> {
            ChangedTimes changed = new ChangedTimes();
            RowDecoder rows = DebeziumDecoder.isFormat(settings.format())
                    ? settings.reading()
                            .debezium()
                            .decoder(schema, settings.reading().readsTombstones(), format.counting(changed))
                    : OneColumnDecoder.ifNeeded(settings.format(), schema,
                            settings.output().mapsVirtualColumns(),
                            newFields.laidOver(format).counting(changed));
            return new RecordDecoder(rows, settings.skipBytes(), tombstoneRow, changed,
                    newFields.watch(rows, settings.format(), schema));
        };
    }

    /** Starts the threads. Does not wait for a broker. */
    public synchronized void start() {
        if (isStarted || isStopped) {
            throw new IllegalStateException("started once and not after a stop");
        }
        isStarted = true;
        slots.forEach(slot -> slot.thread.start());
        var _ = setup.threads().startLight(watchName(), this::watch);
    }

    private String watchName() {
        return "kafka-watch-" + setup.tableName();
    }

    private void watch() {
        Tuning tuning = setup.timing().tuning();
        long wantedMs = Math.min(tuning.hangTimeout().toMillis() / 4, tuning.stallTimeout().toMillis() / 5);
        Duration interval = Duration.ofMillis(Math.clamp(wantedMs, 10, LAG_INTERVAL.toMillis()));
        try {
            while (!isStopped) {
                watchStop.awaitBeyond(0, interval);
                replaceHanging();
                if (!isStopped) {
                    stalls.ifPresent(this::findStalls);
                    lag.ifPresent(this::measureLag);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            stalls.ifPresent(StallReport::close);
            lag.ifPresent(LagWatch::close);
        }
    }

    private void findStalls(StallReport report) {
        try {
            report.look(slots.stream().map(slot -> slot.log.status()).toList());
        } catch (RuntimeException e) {
            if (!isStopped) { // a stop closes the connections
                slots.getFirst().log.failed("stalls cannot be looked for", e);
            }
        }
    }

    private void measureLag(LagWatch watch) {
        try {
            if (slots.stream().allMatch(slot -> slot.thread.isResting())) {
                watch.look(List.of()); // nothing lags
            } else {
                setup.threads()
                        .runHeavy(watchName(),
                                () -> watch.look(slots.stream().map(slot -> slot.log.status()).toList()));
            }
        } catch (RuntimeException e) {
            // One text, so that it does not push the cause of an outage out of the list.
            slots.getFirst().log.record("the lag cannot be measured: " + e.getClass().getSimpleName());
        }
    }

    private synchronized void replaceHanging() {
        boolean isSetBack = clock.wasSetBack();
        for (Slot slot : slots) {
            if (!isStopped && (isSetBack || slot.thread.isHanging())) {
                slot.log.record((isSetBack ? "the clock was set back under the Kafka client"
                        : "the Kafka client has not returned for " + setup.timing().tuning().hangTimeout())
                        + "; it was replaced with a new client");
                slot.log.clientRecreated();
                slot.thread.retire();
                slot.generation++;
                slot.thread = new ConsumerThread(setup, connection, slot.log, seeks, slot.index, slot.generation);
                slot.thread.start();
            }
        }
    }

    /** One entry per consumer, in order. Never waits for anyone. */
    public List<ConsumerStatus> status() {
        return slots.stream()
                .map(slot -> slot.log.status())
                .map(status -> lag.map(watch -> watch.complete(status)).orElse(status))
                .map(status -> stalls.map(report -> report.complete(status)).orElse(status))
                .toList();
    }

    /** One line for each topic that has got more partitions while it was pinned and consumed here. */
    public List<String> grownTopics() {
        return stalls.map(StallReport::grownTopics).orElse(List.of());
    }

    /** The brokers that lead topic partitions of this node and do not tell where they end, as {@code host:port}. */
    public Set<String> silentLeaders() {
        return stalls.map(StallReport::silentLeaders).orElse(Set.of());
    }

    /** Returns at once; each consumer follows after its present poll. */
    public void give(ConsumerCommand command) {
        setup.pauses().give(command);
        rouse();
    }

    /** The consumers commit what they have read, and fetch nothing until then. Empty ends that. Returns at once. */
    public void hold(Optional<Deadline> until) {
        setup.pauses().hold(until);
        rouse();
    }

    private void rouse() {
        slots.forEach(slot -> slot.thread.rouse());
    }

    /**
     * Makes the consumers flush as soon as they have read these ranges, within the next two seconds. Returns at once.
     *
     * @return what keeps a consumer of this node from getting there, if anything does
     */
    public Optional<Hindrance> flushUpTo(List<SourceRange> ranges) {
        Map<TopicPartition, Long> ends = new HashMap<>();
        ranges.forEach(
                range -> ends.put(new TopicPartition(range.topic(), range.topicPartition()),
                        range.endOffsetExclusive()));
        setup.awaited().add(ends, setup.timing().nowNs());
        rouse();
        return Hindrance.among(status(), ends, setup.pauses(), setup.blocks().skipBroken() > 0);
    }

    /** Waits until the blocks that are being committed now have reached all their targets. False if the time was too short. */
    public boolean awaitBlocksInFlight(Duration timeout) {
        return slots.stream().allMatch(slot -> slot.thread.awaitBlockInFlight(timeout));
    }

    /** Whether a block may still be committed after STOP or PAUSE. */
    public boolean isHalting() {
        return setup.pauses().isHalting();
    }

    /** Stops fetching; what was read is still committed. The membership stays. */
    public void pause() {
        setup.pauses().pauseAll(true);
        rouse();
    }

    /** Pauses what is paused in the consumers that these replace. */
    public void pauseLike(KafkaTableConsumer previous) {
        setup.pauses().copyFrom(previous.setup.pauses());
    }

    public void resume() {
        setup.pauses().pauseAll(false);
        rouse();
    }

    public void pause(String topic, int topicPartition) {
        setup.pauses().pause(new TopicPartition(topic, topicPartition), true);
        rouse();
    }

    public void resume(String topic, int topicPartition) {
        setup.pauses().pause(new TopicPartition(topic, topicPartition), false);
    }

    /**
     * Asks the consumer of this node that has the topic partition to go on at another offset, recorded as a gap in the ledger,
     * after what was read before is committed. Returns at once; the request is forgotten if the topic partition is revoked first.
     *
     * @return false if no consumer of this node has it
     */
    public boolean seek(String topic, int topicPartition, long offset) {
        if (offset < 0) {
            throw new IllegalArgumentException("offset=" + offset);
        }
        boolean isHere = status().stream()
                .flatMap(s -> s.assignments().stream())
                .anyMatch(a -> a.topic().equals(topic) && a.topicPartition() == topicPartition
                        && a.phase() != PartitionPhase.WAITING_FOR_SHARD);
        if (isHere) {
            seeks.ask(new TopicPartition(topic, topicPartition), offset);
            rouse();
        }
        return isHere;
    }

    /**
     * Ends consumption within about the timeout, whatever the broker does. What was read is committed if time allows; the rest
     * is read again by whoever comes next.
     */
    public void stop(Duration timeout, Departure departure) {
        List<ConsumerThread> threads = new ArrayList<>();
        synchronized (this) {
            if (isStopped) {
                return;
            }
            isStopped = true;
            watchStop.raise();
            if (isStarted) {
                slots.forEach(slot -> threads.add(slot.thread));
            }
        }
        long deadlineNs = setup.timing().inNs(timeout);
        // The last part of the time is for the client to leave the group.
        long flushByNs = setup.timing().inNs(timeout.minus(timeout.dividedBy(4)));
        threads.forEach(thread -> thread.stop(flushByNs, departure));
        for (ConsumerThread thread : threads) {
            try {
                thread.awaitEnd(deadlineNs);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                threads.forEach(ConsumerThread::retire);
                break;
            }
        }
        connection.close();
    }

    @Override
    public void close() {
        stop(CLOSE_TIMEOUT, Departure.LEAVE);
    }

    @Override
    public String toString() {
        return "KafkaTableConsumer[" + setup.tableName() + "]";
    }
}
