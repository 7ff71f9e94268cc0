package io.millrace.database.table;

import io.millrace.catalog.ddl.TableHost;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.CatalogStep.Effect;
import io.millrace.catalog.definition.ShadowJob;
import io.millrace.catalog.definition.StagedRestore;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.shard.Placements;
import io.millrace.coordination.thread.ThreadPool;
import io.millrace.database.system.StorageNames;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.engine.KafkaEngine;
import io.millrace.database.table.engine.OutboxEngine;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.mergetree.MergeTreeDefinition;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.ingest.source.Departure;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.TypeName;
import io.millrace.storage.mergescheduler.Merges;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.replica.TableReplica;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens, changes and closes the tables of this node as the catalog says, and starts and stops their consumers. Owned by the thread
 * {@code ddl}, and by the start before that thread is there; checks run on any thread.
 */
public final class TableLifecycle implements TableHost, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TableLifecycle.class);

    private final LiveTables tables;
    private final TableServices services;
    private final Map<UUID, TableEngine> engines;
    private final Consumption consumption;
    private final Consumer<Catalog> listener;
    /** Shown to queries since the end of the DDL log was last reached. */
    private final Set<TableReplica> unconfirmed = new LinkedHashSet<>();
    private Set<UUID> staged = Set.of();
    /** The tables that a POPULATE is filling. */
    private List<UUID> populated = List.of();

    public TableLifecycle(LiveTables tables) {
        this(tables, _ -> {});
    }

    /** @param listener gets each catalog once its tables are open. It must not block */
    public TableLifecycle(LiveTables tables, Consumer<Catalog> listener) {
        this.tables = tables;
        this.services = tables.services();
        this.engines = tables.engines();
        this.consumption = tables.consumption();
        this.listener = listener;
    }

    /**
     * Opens everything that the catalog has; the node starts with this. A table that cannot run is logged.
     *
     * @throws io.millrace.coordination.failure.RetriableException a table cannot be opened now, as when the disk is full; called
     *                                                             again, it goes on with that one
     */
    public void start(Catalog initial) {
        tables.follow(initial);
        Map<Boolean, List<TableEntry>> byParts = Stream.concat(initial.tables().filter(t -> !t.isDetached()),
                Stream.concat(initial.stagedTables().filter(StagedRestore::isOpened), initial.shadows()))
                .filter(t -> !engines.containsKey(t.uuid()))
                .collect(Collectors.partitioningBy(t -> t.kind() == TableKind.MERGE_TREE));
        // These take as long as they have parts, and need no other table.
        List<TableEntry> withParts = byParts.getOrDefault(true, List.of());
        try (ThreadPool pool = services.storage().context().threads().newPool("open")) {
            pool.forEach(withParts, this::openAtStart);
        }
        byParts.getOrDefault(false, List.of()).forEach(this::openAtStart);
        followStaged(initial);
        followPopulations(initial);
        initial.tables().map(TableEntry::uuid).filter(id -> !populated.contains(id)).forEach(this::show);
        followSwaps(initial);
        hideShadows(initial);
        KafkaEngine.startOutboxes(tables.catalog(), engines);
        consumption.follow(initial, engines);
        listener.accept(initial);
    }

    private void openAtStart(TableEntry table) {
        try {
            open(table);
            table.ignoredPromise()
                    .ifPresent(
                            what -> LOG.warn("Table {} runs without a part of its definition: {}", table.name(), what));
        } catch (UserException e) {
            LOG.error("Table {} cannot be opened: {}", table.name(), e.describe());
        } catch (IllegalArgumentException | IllegalStateException | NullPointerException | IndexOutOfBoundsException
                | ClassCastException | ArithmeticException | UnsupportedOperationException e) {
            // A bug, but it must fail only this table.
            tables.failures()
                    .put(table.uuid(), new UserException(ErrorCode.LOGICAL_ERROR, String.valueOf(e.getMessage()), e));
            LOG.error("Table {} cannot be opened", table.name(), e);
        }
    }

    @Override
    public void check(Catalog before, CatalogStep step) {
        new StepCheck(services.under(step.next()), tables).run(before, step);
    }

    @Override
    public boolean needsDeadLetters(CatalogStep step) {
        return new StepCheck(services.under(step.next()), tables).needsDeadLetters(step);
    }

    @Override
    public boolean sharePlace(TableEntry one, TableEntry other) {
        List<String> paths = Stream.of(one, other)
                .flatMap(table -> MergeTreeDefinition.path(table, services.storage().macros()).stream())
                .map(path -> path.path() + "/")
                .sorted()
                .toList();
        return one.uuid().equals(other.uuid()) || (paths.size() == 2 && paths.getLast().startsWith(paths.getFirst()));
    }

    /** A new engine, not open. */
    private TableEngine engineOf(TableEntry entry) {
        return tables.newEngine(entry, services, tables);
    }

    @Override
    public TypeName typeOf(Expression expression, List<DdlStatement.ColumnDefinition> columns) {
        return typeOf(expression, columns, services);
    }

    static TypeName typeOf(Expression expression, List<DdlStatement.ColumnDefinition> columns, TableServices services) {
        Schema schema = new Schema(columns.stream()
                .map(c -> new Field(c.name(), DataTypes.parse(String.valueOf(c.type()))))
                .toList());
        DataType type = CompiledExpressions
                .compileWithDictionaries(List.of(expression), null, schema, services.contexts())
                .fields()
                .getFirst()
                .type();
        return SqlParser.parseType(type.text());
    }

    @Override
    public void follow(CatalogStep step) {
        UserException failure = null;
        tables.inserts().setChanging(true);
        try {
            for (Effect effect : step.effects()) {
                try {
                    follow(effect);
                } catch (UserException e) {
                    failure = e;
                }
            }
            followPopulations(step.next());
            followSwaps(step.next());
            tables.follow(step.next());
        } finally {
            tables.inserts().setChanging(false);
        }
        followStaged(step.next());
        KafkaEngine.startOutboxes(tables.catalog(), engines);
        consumption.follow(tables.catalog(), engines);
        listener.accept(step.next());
        hideShadows(step.next());
        for (Effect effect : step.effects()) { // last, because it may fail without ZooKeeper
            if (effect instanceof Effect.Dropped dropped) {
                engineOf(dropped.table()).dropShared(step.next());
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public void followConfiguration() {
        for (TableEngine table : List.copyOf(engines.values())) {
            if (table instanceof KafkaEngine kafka) {
                try {
                    if (kafka.isOutdated()) {
                        KafkaEngine next = kafka.checkedCopy();
                        consumption.stop(kafka.entry().uuid(), Departure.RETURN);
                        next.takeOutboxOf(kafka);
                        engines.put(kafka.entry().uuid(), next);
                        tables.inserts().forget();
                        kafka.close();
                        LOG.info("{} reconnects to Kafka with the new configuration", kafka.entry().name());
                    }
                } catch (UserException e) {
                    LOG.error("{} keeps its Kafka connection, because the new configuration cannot be used: {}",
                            kafka.entry().name(), e.describe());
                }
            }
        }
        consumption.follow(tables.catalog(), engines);
    }

    /** Before queries and inserts find the tables that have taken the place of others. */
    private void followSwaps(Catalog next) {
        next.jobs().stream().filter(ShadowJob::isSwapped).flatMap(job -> job.shadows().stream()).forEach(former -> {
            show(former.of());
            tables.inserts().noteSwap(former.table().uuid(), former.of());
        });
    }

    /** Before queries lose the notice that a table is incomplete. Its replica may lack the history, or have that of a cancelled job. */
    private void followPopulations(Catalog next) {
        List<UUID> before = populated;
        populated = next.tables()
                .filter(TableEntry::isFilling)
                .flatMap(view -> next.reachedFrom(view).stream())
                .map(TableEntry::uuid)
                .toList();
        before.stream().filter(id -> !populated.contains(id)).forEach(this::show);
        populated.forEach(id -> replicaOf(id).ifPresent(replica -> replica.firstFill().beginPopulation()));
    }

    private void show(UUID table) {
        replicaOf(table).ifPresent(replica -> {
            replica.firstFill().show();
            if (replica.firstFill().awaitsStatements()) {
                unconfirmed.add(replica);
            }
        });
    }

    @Override
    public void reachedEnd() {
        for (TableReplica replica : unconfirmed) {
            replica.firstFill().confirmShown();
            replica.lookSoon();
        }
        unconfirmed.clear();
    }

    private void hideShadows(Catalog next) {
        next.shadows().forEach(shadow -> replicaOf(shadow.uuid()).ifPresent(replica -> replica.firstFill().hide()));
    }

    private Optional<TableReplica> replicaOf(UUID table) {
        return services.storage().replicas().find(table);
    }

    /** A staged table has no merges, and so no TTL, until it is published. */
    private void followStaged(Catalog next) {
        Set<UUID> before = staged;
        staged = next.stagedTables().map(TableEntry::uuid).collect(Collectors.toSet());
        Merges merges = services.storage().merging().merges();
        staged.stream().filter(id -> !before.contains(id)).forEach(id -> merges.find(id).ifPresent(TableMerges::stop));
        before.stream().filter(id -> !staged.contains(id)).forEach(id -> merges.find(id).ifPresent(TableMerges::start));
    }

    private void follow(Effect effect) {
        switch (effect) {
            case Effect.Appeared e -> open(e.table());
            case Effect.Detached e -> detach(e.table());
            case Effect.Dropped e -> drop(e.table());
            case Effect.Altered e -> alter(e.after());
            case Effect.Renamed e -> alter(e.after());
        }
    }

    private void open(TableEntry entry) {
        tables.failures().remove(entry.uuid());
        try {
            TableEngine table = engineOf(entry);
            table.open(null);
            OutboxEngine.outboxOf(table).ifPresent(Outbox::resume);
            engines.put(entry.uuid(), table);
            place(entry);
        } catch (UserException e) {
            tables.failures().put(entry.uuid(), e);
            throw e;
        }
    }

    private void place(TableEntry entry) {
        StorageServices storage = services.storage();
        new StorageNames(entry, storage.policies()).warning().ifPresent(LOG::warn);
        if (entry.kind().has(TableKind.Feature.PARTS)) {
            storage.replicas()
                    .find(entry.uuid())
                    .ifPresent(replica -> storage.retention().place(entry, replica, services.contexts()));
        }
    }

    private void detach(TableEntry entry) {
        consumption.stop(entry.uuid());
        TableEngine table = engines.remove(entry.uuid());
        if (table != null) {
            if (!entry.isDetached()) { // dropped, and kept for UNDROP
                OutboxEngine.outboxOf(table).ifPresent(Outbox::beginDrop);
            }
            table.detach();
        }
    }

    private void drop(TableEntry entry) {
        consumption.stop(entry.uuid());
        TableEngine table = engines.remove(entry.uuid());
        tables.failures().remove(entry.uuid());
        Objects.requireNonNullElseGet(table, () -> engineOf(entry)).drop();
        Placements placements = services.storage().placements();
        if (!entry.kind().has(TableKind.Feature.REPLICA) && placements.known(entry.uuid()).isPresent()) {
            try {
                placements.delete(entry.uuid()); // a table with a replica has its placement deleted with its log
            } catch (RetriableException e) {
                LOG.warn("The placement of dropped table {} stays in ZooKeeper: {}", entry.name(), e.getMessage());
            }
        }
    }

    private void alter(TableEntry after) {
        TableEngine before = engines.get(after.uuid());
        if (before != null) {
            TableEngine table = engineOf(after);
            table.open(before);
            if (before instanceof KafkaEngine old && table instanceof KafkaEngine next) {
                consumption.stopForChange(old, next);
            }
            engines.put(after.uuid(), table);
            place(after);
            before.close();
        }
    }

    @Override
    public Map<String, NamedCollection> collections() {
        return tables.collections();
    }

    @Override
    public void close() {
        consumption.close();
        engines.values().forEach(TableEngine::close);
    }
}
