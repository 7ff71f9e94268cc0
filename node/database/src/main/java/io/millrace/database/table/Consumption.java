package io.millrace.database.table;

import io.millrace.catalog.deadletter.DeadLetterTables;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.KafkaKeyTables;
import io.millrace.catalog.definition.StagedRestore;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.meter.BlockStage;
import io.millrace.coordination.thread.Task;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.system.ShardWarning;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.distributed.KeyedTables;
import io.millrace.database.table.engine.KafkaEngine;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.insert.InsertPlan;
import io.millrace.database.table.insert.LetterReplay;
import io.millrace.database.table.insert.ViewSink;
import io.millrace.database.table.kafka.KafkaSettingNames;
import io.millrace.database.table.mirror.LastVersions;
import io.millrace.database.table.mirror.LookupSink;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.database.table.newfield.NewFields;
import io.millrace.formats.debezium.SourceNotes;
import io.millrace.ingest.block.BlockSink;
import io.millrace.ingest.consume.ConsumerCommand;
import io.millrace.ingest.consume.ConsumerStatus;
import io.millrace.ingest.consume.KafkaTableConsumer;
import io.millrace.ingest.pin.TopicGrowth;
import io.millrace.ingest.source.Departure;
import io.millrace.sql.settings.ExactlyOnce;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.TableResolver;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which Kafka tables are consumed on this node: the attached ones that a materialized view reads from. In rescue mode none is, so
 * that other nodes get the topic partitions. Changed by the thread {@code ddl}; read by everybody.
 */
public final class Consumption implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Consumption.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final TableServices services;
    private final Map<UUID, Running> running = new ConcurrentHashMap<>();
    /** Consumers that were stopped for the current statement, or for a RESTORE. */
    private final Map<UUID, KafkaTableConsumer> replaced = new ConcurrentHashMap<>();

    private volatile Catalog catalog = Catalog.EMPTY;
    private final InsertPlans inserts;
    private final TableResolver resolver;
    private final NewFields newFields;
    /** The catalog of the plans, which is ahead of the one that the consumers have followed. */
    private final Supplier<Catalog> planned;
    private volatile KeyedTables keyed = new KeyedTables(Catalog.EMPTY);
    private final DdlState ddl;
    /** Tables whose definition pauses them. Guarded by this. */
    private Set<UUID> pausedByDefinition = Set.of();
    private volatile boolean isDraining;
    private volatile boolean isDrained;

    /** Tables that a SYSTEM statement has stopped, perhaps before they had a view. Guarded by this. */
    private final Set<UUID> halted = new HashSet<>();

    /** The tables that a RESTORE keeps from being consumed. Owned by the thread {@code ddl}. */
    private final Map<QualifiedName, UUID> held = new HashMap<>();

    /**
     * Blocks wait until the node has caught up with the DDL log; see {@link CaughtUpSink}.
     *
     * @param appliedIndex the last statement that the tables have followed
     */
    public record DdlState(BooleanSupplier hasCaughtUp, LongSupplier appliedIndex) {}

    private record Running(TableEntry entry, String group, KafkaTableConsumer consumer) {}

    Consumption(TableServices services, InsertPlans inserts, TableResolver resolver,
            Supplier<Catalog> planned, NewFields newFields, DdlState ddl) {
        this.ddl = ddl;
        this.inserts = inserts;
        this.resolver = resolver;
        this.planned = planned;
        this.services = services;
        this.newFields = newFields;
    }

    public NewFields newFields() {
        return newFields;
    }

    /** Of the tables that are consumed here. */
    public List<ShardWarning> newFieldWarnings() {
        return newFields.warnings(running.keySet());
    }

    /** Takes effect with the next {@link #follow}: all consumers commit and leave their groups, or start again. */
    public void drain(boolean draining) {
        isDraining = draining;
    }

    public boolean isDrained() {
        return isDrained;
    }

    /** Starts and stops consumers so that they fit the catalog. */
    void follow(Catalog next, Map<UUID, TableEngine> tables) {
        catalog = next;
        newFields.follow(tables.values());
        followPauses(tables.values());
        if (isDraining) {
            running.forEach((table, r) -> replaced.put(table, r.consumer())); // their successors inherit their pauses
            stopAll(Departure.LEAVE);
            isDrained = true;
            return;
        }
        isDrained = false;
        Set<QualifiedName> read = new HashSet<>();
        if (!services.storage().rescue().isOn()) {
            next.tables().filter(t -> !t.isDetached()).forEach(t -> ViewSources.of(t).ifPresent(read::add));
        }

        followHolds(next);
        read.removeAll(held.keySet());
        for (Running r : List.copyOf(running.values())) {
            boolean isWanted = next.attached(r.entry().name()).filter(t -> t.equals(r.entry())).isPresent()
                    && read.contains(r.entry().name());
            if (!isWanted) {
                stop(r.entry().uuid());
            }
        }
        for (TableEngine table : tables.values()) {
            if (table instanceof KafkaEngine kafka && !running.containsKey(table.entry().uuid())
                    && read.contains(kafka.entry().name())) {
                start(kafka);
            }
        }
        replaced.keySet().retainAll(Set.copyOf(held.values()));
        synchronized (this) {
            halted.retainAll(tables.keySet());
        }
    }

    /** The end of a permanent pause is a START on this node. */
    private synchronized void followPauses(Collection<TableEngine> tables) {
        Set<UUID> before = pausedByDefinition;
        pausedByDefinition = tables.stream()
                .filter(table -> table instanceof KafkaEngine kafka && kafka.settings().reading().isPaused())
                .map(table -> table.entry().uuid())
                .collect(Collectors.toSet());
        before.stream().filter(id -> !pausedByDefinition.contains(id)).forEach(id -> {
            halted.remove(id);
            Optional.ofNullable(replaced.get(id)).ifPresent(KafkaTableConsumer::resume); // its successor inherits that
        });
    }

    /** What was stopped or paused before a RESTORE stays so after it, also in a table that it puts in the place of the held one. */
    private synchronized void followHolds(Catalog next) {
        held.forEach((name, old) -> next.entry(name).map(TableEntry::uuid).ifPresent(now -> {
            Optional.ofNullable(replaced.get(old)).ifPresent(consumer -> replaced.put(now, consumer));
            if (halted.contains(old)) {
                halted.add(now);
            }
        }));
        held.clear();
        for (StagedRestore restore : next.staged()) {
            next.tables()
                    .filter(t -> restore.heldTables().contains(t.uuid()))
                    .forEach(t -> held.put(t.name(), t.uuid()));
        }
        held.values()
                .forEach(id -> Optional.ofNullable(running.get(id)).ifPresent(r -> replaced.put(id, r.consumer())));
    }

    /** Commits what was read under the old definition. The next {@link #follow} goes on from the ledgers. */
    void stopForChange(KafkaEngine before, KafkaEngine after) {
        UUID table = before.entry().uuid();
        Optional.ofNullable(running.get(table)).ifPresent(r -> replaced.put(table, r.consumer()));
        boolean keepsMembers = before.entry().name().equals(after.entry().name())
                && before.settings().topics().equals(after.settings().topics())
                && before.settings().consumerCount() == after.settings().consumerCount();
        stop(table, keepsMembers ? Departure.RETURN : Departure.LEAVE);
    }

    private void start(KafkaEngine table) {
        BlockSink views = sinkOf(table.entry());
        BlockSink sink = lastVersionsOf(table).<BlockSink> map(versions -> new LookupSink(views, versions))
                .orElse(views);
        KafkaTableConsumer consumer = table.newConsumer(
                new CaughtUpSink(newFields.before(sink, table), ddl.hasCaughtUp()),
                new TableShardRules(table.entry(), table.settings(), services.storage(), this::keyedTables,
                        ddl.hasCaughtUp(), ddl.appliedIndex()));
        if (!table.access().config().withoutEffect().isEmpty()) {
            LOG.warn(
                    "The Java client does not have these settings of the"
                            + " kafka section; they have no effect on {}: {}",
                    table.entry().name(), table.access().config().withoutEffect());
        }
        Set<String> withoutEffect = KafkaSettingNames.withoutEffect(KafkaSettingNames.of(table.entry()));
        if (!withoutEffect.isEmpty()) {
            LOG.warn("Settings of {} that have no effect: {}", table.entry().name(), withoutEffect);
        }
        synchronized (this) {
            UUID id = table.entry().uuid();
            running.put(id, new Running(table.entry(), table.settings().group(), consumer));
            Optional.ofNullable(replaced.get(id)).ifPresent(consumer::pauseLike);
            if (pausedByDefinition.contains(id) || halted.contains(id)) {
                consumer.pause();
            }
        }
        consumer.start();
        LOG.info("Consuming {} from {} as group {}", table.entry().name(), table.settings().topics(),
                table.settings().group());
    }

    private Optional<LastVersions> lastVersionsOf(KafkaEngine table) {
        return LastVersions.of(table.entry(), table.settings(), planned, resolver, services);
    }

    private KeyedTables keyedTables() {
        Catalog now = planned.get();
        KeyedTables known = keyed;
        if (!known.isOf(now)) {
            known = new KeyedTables(now);
            keyed = known;
        }
        return known;
    }

    /** Pinned topics that have gained partitions while they were consumed here. */
    public List<ShardWarning> grownTopics() {
        return running.values()
                .stream()
                .flatMap(r -> r.consumer().grownTopics().stream())
                .sorted()
                .map(message -> new ShardWarning(message, TopicGrowth.FORMAT))
                .toList();
    }

    /** See {@link KafkaTableConsumer#silentLeaders}. */
    public Set<String> silentLeaders() {
        return running.values()
                .stream()
                .flatMap(r -> r.consumer().silentLeaders().stream())
                .collect(Collectors.toSet());
    }

    BlockSink sinkOf(TableEntry table) {
        return new DeduplicatingSink(
                new ViewSink(table.name().toString(), () -> planOf(table), () -> planNamed(DeadLetterTables.LETTERS),
                        inserts.shards(), services.kafka().maxPartitions(), services.contexts(),
                        services.storage().ticker(), BlockStage.VIEWS.in(services.kafka().meters()),
                        services.storage().context().store().pool()),
                () -> deduplicationOf(table));
    }

    private Optional<DeduplicatingSink.Deduplication> deduplicationOf(TableEntry table) {
        if (!(planOf(table).table() instanceof KafkaEngine kafka)) {
            return Optional.empty();
        }
        Catalog now = planned.get();
        return inserts.deduplicatorOf(kafka, now)
                .map(rows -> new DeduplicatingSink.Deduplication(rows,
                        inserts.planOf(now.require(rows.table().name()))));
    }

    private InsertPlan planNamed(QualifiedName table) {
        return inserts.planOf(catalog.require(table));
    }

    public boolean deduplicates(QualifiedName table) {
        return catalog.entry(table).filter(KafkaKeyTables::deduplicates).isPresent();
    }

    public boolean isMirror(QualifiedName table) {
        return catalog.entry(table).filter(MirrorTables::isQueue).isPresent();
    }

    /** SYSTEM REPLAY DEAD LETTERS. */
    public LetterReplay.Report replayLetters(QualifiedName table, LetterReplay.Terms terms, Allowance allowance) {
        services.storage().requireAtWork();
        services.storage().awaitDefinitions();
        long replayed = 0;
        long readAgain = 0;
        while (true) {
            if (catalog.require(table).kind() != TableKind.KAFKA
                    || !(planNamed(table).table() instanceof KafkaEngine kafka)) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Table " + table + " has no dead letters: it is not a Kafka table");
            }
            if (!DeadLetterTables.areIn(catalog)) {
                return new LetterReplay.Report(0, 0, 0, "");
            }
            LetterReplay replay = new LetterReplay(kafka, this::planNamed, resolver, services, inserts.shards(),
                    newFields,
                    lastVersionsOf(kafka), terms, allowance);
            LetterReplay.Report report = replay.run();
            replayed += report.replayed();
            readAgain += report.readAgain();
            if (!replay.hasAwaitedColumns()) {
                return new LetterReplay.Report(replayed, readAgain, report.remaining(), report.firstError());
            }
        }
    }

    /** The plan of the newest catalog: a view may have come or gone since the consumer started. */
    private InsertPlan planOf(TableEntry entry) {
        InsertPlan plan = inserts.planOf(entry);
        SettingValues settings = services.contexts().get().settings();
        WeakOutputs.requireNone(plan, settings);
        if (ExactlyOnce.isStrict(settings) && plan.table() instanceof KafkaEngine kafka && fillsDoubtedLog(kafka)) {
            throw ExactlyOnce.refusal(SourceNotes.NO_KEY.text() + " system.mirrors has the answer.");
        }
        if (plan.table().entry().schemaVersion() != entry.schemaVersion()) {
            // Only a consumer that did not stop in time gets here.
            throw new RetriableException("table " + entry.name() + " was altered; the block is read again");
        }
        return plan;
    }

    /** Whether the table feeds a mirror without a key, and the user has not accepted what that risks. */
    private static boolean fillsDoubtedLog(KafkaEngine table) {
        return table.settings()
                .reading()
                .debezium()
                .history()
                .filter(history -> history.noted().doubts().contains(SourceNotes.NO_KEY))
                .isPresent();
    }

    void stop(UUID table) {
        stop(table, Departure.LEAVE);
    }

    void stop(UUID table, Departure departure) {
        Running r = running.remove(table);
        if (r != null) {
            r.consumer().stop(STOP_TIMEOUT, departure);
            LOG.info("Stopped consuming {}", r.entry().name());
        }
    }

    /** Applies a command. A stop also holds for later consumers of the table, until it is detached or the node restarts. */
    public synchronized void give(TableEntry table, ConsumerCommand command) {
        services.storage().rescue().requireOff();
        if (pausedByDefinition.contains(table.uuid())
                && (command == ConsumerCommand.START || command == ConsumerCommand.REFRESH)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Table " + table.name() + " is paused permanently. SYSTEM START " + table.name()
                            + " ends that on all nodes");
        }
        if (command.halts()) {
            halted.add(table.uuid());
        } else if (command == ConsumerCommand.START) {
            halted.remove(table.uuid());
        }
        consumer(table).ifPresent(consumer -> consumer.give(command));
    }

    /** See {@link KafkaTableConsumer#hold}. */
    public void hold(UUID table, Optional<Deadline> until) {
        running(table).ifPresent(consumer -> consumer.hold(until));
    }

    /** Whether a stopped table may still commit a block. */
    public boolean isHalting(TableEntry table) {
        return consumer(table).filter(KafkaTableConsumer::isHalting).isPresent();
    }

    private Optional<KafkaTableConsumer> consumer(TableEntry table) {
        return Optional.ofNullable(running.get(table.uuid()))
                .map(Running::consumer)
                .or(() -> Optional.ofNullable(replaced.get(table.uuid())));
    }

    /** Empty if the table is not consumed here now. */
    Optional<KafkaTableConsumer> running(UUID table) {
        return Optional.ofNullable(running.get(table)).map(Running::consumer);
    }

    public List<ConsumerStatus> status() {
        return running.values().stream().flatMap(r -> r.consumer().status().stream()).toList();
    }

    /** The consumers of one table, and their group. */
    public record Consumed(TableEntry table, String group, List<ConsumerStatus> consumers) {
        public Consumed {
            consumers = List.copyOf(consumers);
        }
    }

    /** What is consumed now, in no order. */
    public List<Consumed> consumed() {
        return running.values()
                .stream()
                .map(r -> new Consumed(r.entry(), r.group(), r.consumer().status()))
                .toList();
    }

    /** The consumers of a table. @throws UserException BAD_ARGUMENTS (36) when it is not consumed here */
    public KafkaTableConsumer require(TableEntry entry) {
        services.storage().rescue().requireOff();
        if (isDraining) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "This node is drained and has no consumers. system.warnings tells if it has drained itself; if not, 'millrace admin drain --undo' starts them");
        }
        return Optional.ofNullable(running.get(entry.uuid()))
                .map(Running::consumer)
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS, "Table " + entry.name()
                        + " is not being consumed on this node: it must be a Kafka table with a materialized view that reads from"
                        + " it"));
    }

    @Override
    public void close() {
        stopAll(Departure.RETURN); // the node restarts under the same names, so it keeps its membership in the group
        inserts.keyIndexes().close();
    }

    private void stopAll(Departure departure) {
        Threads threads = services.storage().context().threads();
        List<Task> stops = new ArrayList<>();
        for (Running r : running.values()) {
            stops.add(threads.startLight("kafka-stop", () -> r.consumer().stop(STOP_TIMEOUT, departure)));
        }
        running.clear();
        for (Task stop : stops) {
            try {
                stop.join(STOP_TIMEOUT.plusSeconds(2));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
