package io.millrace.database.table;

import io.millrace.database.catalog.Catalog;
import io.millrace.database.catalog.CatalogStep;
import io.millrace.database.catalog.CatalogStep.Effect;
import io.millrace.database.catalog.TableEntry;
import io.millrace.database.catalog.TableKind;
import io.millrace.database.ddl.TableHost;
import io.millrace.database.namedcollection.NamedCollection;
import io.millrace.database.system.StorageNames;
import io.millrace.database.system.SystemTables;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.distributed.ReplicaCatchUp;
import io.millrace.database.table.distributed.ShardCheck;
import io.millrace.database.table.engine.KafkaEngine;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.insert.InsertPlan;
import io.millrace.database.table.insert.InsertPlanner;
import io.millrace.database.table.insert.TableWriter;
import io.millrace.ingest.consume.ConsumerStatus;
import io.millrace.ingest.source.Departure;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.TypeName;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.storage.recovery.BlockReplay;
import io.millrace.storage.store.DiskRoom;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The tables that run on this node. The thread {@code ddl} changes it, and the start before that thread is there; everybody
 * reads. Nothing here is durable: it is made of the catalog.
 */
public final class LiveTables implements TableHost, TableResolver, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LiveTables.class);

    private final TableServices services;
    private final Map<UUID, TableEngine> tables = new ConcurrentHashMap<>();
    /** Why attached tables do not run. */
    private final Map<UUID, UserException> failures = new ConcurrentHashMap<>();
    private final Consumption consumption;
    private final ShardCheck shards;
    private volatile Catalog catalog = Catalog.EMPTY;
    private volatile Consumer<Catalog> listener = _ -> {};
    private volatile @Nullable SystemTables systemTables;
    /** Plans of the present catalog, made when first wanted. */
    private volatile Map<UUID, InsertPlan> plans = new ConcurrentHashMap<>();

    public LiveTables(TableServices services) {
        this.services = services;
        this.shards = new ShardCheck(services, () -> catalog);
        this.consumption = new Consumption(services, this::planOf);
    }

    /** Sets the one listener that gets each catalog once its tables are open. It must not block. */
    public void onChange(Consumer<Catalog> catalogListener) {
        listener = catalogListener;
    }

    public TableServices services() {
        return services;
    }

    /** Names the system tables, which themselves look at this. */
    public void systemTables(SystemTables system) {
        this.systemTables = system;
    }

    /**
     * Opens everything that the catalog has; the node starts with this. A table that cannot run says so in the log.
     *
     * @throws io.millrace.coordination.failure.RetriableException a table cannot be opened now, as when the disk is full; called
     *                                                             again, it goes on with that one
     */
    public void start(Catalog initial) {
        catalog = initial;
        initial.tables().filter(t -> !t.isDetached() && !tables.containsKey(t.uuid())).forEach(table -> {
            try {
                open(table);
                table.ignoredPromise()
                        .ifPresent(what -> LOG.warn("Table {} runs without a part of its definition: {}", table.name(),
                                what));
            } catch (UserException e) {
                LOG.error("Table {} cannot be opened: {}", table.name(), e.describe());
            } catch (IllegalArgumentException | IllegalStateException | NullPointerException | IndexOutOfBoundsException
                    | ClassCastException | ArithmeticException | UnsupportedOperationException e) {
                // A bug, but one that this table alone has to bear.
                failures.put(table.uuid(),
                        new UserException(ErrorCode.LOGICAL_ERROR, String.valueOf(e.getMessage()), e));
                LOG.error("Table {} cannot be opened", table.name(), e);
            }
        });
        KafkaEngine.startOutboxes(catalog, tables);
        consumption.follow(initial, tables);
        listener.accept(initial);
    }

    @Override
    public void check(Catalog before, CatalogStep step) {
        new StepCheck(services.under(step.next()), this).run(before, step);
    }

    @Override
    public boolean needsDeadLetters(CatalogStep step) {
        return new StepCheck(services.under(step.next()), this).needsDeadLetters(step);
    }

    @Override
    public boolean sharePlace(TableEntry one, TableEntry other) {
        return new StepCheck(services, this).sharePlace(one, other);
    }

    /** A new engine, not open. */
    private TableEngine engineOf(TableEntry entry) {
        return TableEngine.of(entry, services, this);
    }

    @Override
    public TypeName typeOf(Expression expression, List<DdlStatement.ColumnDefinition> columns) {
        return new StepCheck(services, this).typeOf(expression, columns);
    }

    @Override
    public void follow(CatalogStep step) {
        UserException failure = null;
        for (Effect effect : step.effects()) {
            try {
                follow(effect);
            } catch (UserException e) {
                failure = e;
            }
        }
        catalog = step.next();
        plans = new ConcurrentHashMap<>();
        KafkaEngine.startOutboxes(catalog, tables);
        consumption.follow(catalog, tables);
        listener.accept(catalog);
        for (Effect effect : step.effects()) { // last, because it may fail without ZooKeeper
            if (effect instanceof Effect.Dropped dropped) {
                engineOf(dropped.table()).dropShared(catalog);
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public void followConfiguration() {
        for (TableEngine table : List.copyOf(tables.values())) {
            if (table instanceof KafkaEngine kafka) {
                try {
                    if (kafka.isOutdated()) {
                        KafkaEngine next = kafka.checkedCopy();
                        consumption.stop(kafka.entry().uuid(), Departure.RETURN);
                        next.takeOutboxOf(kafka);
                        tables.put(kafka.entry().uuid(), next);
                        plans = new ConcurrentHashMap<>();
                        kafka.close();
                        LOG.info("{} reconnects to Kafka with the new configuration", kafka.entry().name());
                    }
                } catch (UserException e) {
                    LOG.error("{} keeps its Kafka connection, because the new configuration cannot be used: {}",
                            kafka.entry().name(), e.describe());
                }
            }
        }
        consumption.follow(catalog, tables);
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
        failures.remove(entry.uuid());
        try {
            TableEngine table = engineOf(entry);
            table.open(null);
            if (table instanceof KafkaEngine kafka) {
                kafka.outbox().resume();
            }
            tables.put(entry.uuid(), table);
            new StorageNames(entry).warning().ifPresent(LOG::warn);
        } catch (UserException e) {
            failures.put(entry.uuid(), e);
            throw e;
        }
    }

    private void detach(TableEntry entry) {
        consumption.stop(entry.uuid());
        TableEngine table = tables.remove(entry.uuid());
        if (table != null) {
            table.detach();
        }
    }

    private void drop(TableEntry entry) {
        consumption.stop(entry.uuid());
        TableEngine table = tables.remove(entry.uuid());
        failures.remove(entry.uuid());
        Objects.requireNonNullElseGet(table, () -> engineOf(entry)).drop();
    }

    private void alter(TableEntry after) {
        TableEngine before = tables.get(after.uuid());
        if (before != null) {
            TableEngine table = engineOf(after);
            table.open(before);
            if (before instanceof KafkaEngine old && table instanceof KafkaEngine next) {
                consumption.stopForChange(old, next);
            }
            tables.put(after.uuid(), table);
            new StorageNames(after).warning().ifPresent(LOG::warn);
            before.close();
        }
    }

    // ------------------------------------------------------------------------------------------------ what others ask

    /** The table behind an attached entry. @throws UserException why it cannot run here */
    private TableEngine liveOf(TableEntry entry) {
        TableEngine table = tables.get(entry.uuid());
        if (table == null) {
            entry.requireReadable();
            UserException failure = failures.get(entry.uuid());
            throw new UserException(ErrorCode.UNKNOWN_TABLE, "Table " + entry.name()
                    + " could not be opened on this node" + (failure == null ? "" : ": " + failure.getMessage()));
        }
        return table;
    }

    /** The same for rows that go into it, which must not miss a view. */
    private TableEngine writable(TableEntry entry) {
        catalog.unreadableViewOf(entry.name()).ifPresent(view -> {
            throw new UserException(ErrorCode.UNKNOWN_TABLE, "Table " + entry.name()
                    + " rejects inserts on this node, because " + view.name() + " may depend on them. "
                    + reason(view).orElse(""));
        });
        return liveOf(entry);
    }

    /** Why an attached table cannot be used now; empty when it can. */
    public Optional<String> reason(TableEntry entry) {
        try {
            liveOf(entry).checkUsable(catalog);
            return Optional.empty();
        } catch (UserException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private InsertPlan planOf(TableEntry entry) {
        Map<UUID, InsertPlan> now = plans;
        InsertPlan known = now.get(entry.uuid());
        if (known == null) {
            // The caller's entry may have another name than this catalog knows, and views are found by name.
            Catalog current = catalog;
            known = new InsertPlanner(current, this::writable, this, services.zone(), services.contexts())
                    .plan(current.tables().filter(t -> t.uuid().equals(entry.uuid())).findFirst().orElse(entry));
            now.put(entry.uuid(), known);
        }
        return known;
    }

    public InsertPlanner planner() {
        return new InsertPlanner(catalog, this::writable, this, services.zone(), services.contexts());
    }

    /** Starts an INSERT. @throws UserException when the table or one of its views cannot take rows */
    public TableWriter writer(TableEntry entry, TableWriter.Options options) {
        return new TableWriter(planOf(entry), services.inserter(), options, services.ticker());
    }

    /** The columns that an INSERT without a list, or with one, may name, and those that it fills by default. */
    public TableDefinition definition(TableEntry entry) {
        if (entry.kind() == TableKind.MATERIALIZED_VIEW) {
            return definition(catalog.require(entry.target().orElseThrow()));
        }
        return liveOf(entry).rows().definition();
    }

    /** Empties a table that has no parts, on this node. */
    public void clear(TableEntry entry) {
        liveOf(entry).clear();
    }

    /** See {@link ReplicaCatchUp#await}. */
    public void catchUp(TableEntry table) {
        ReplicaCatchUp.await(liveOf(table).rows(), services);
    }

    public DiskRoom diskRoom() {
        return services.replicas().diskRoom();
    }

    public Optional<TableEngine> engine(UUID table) {
        return Optional.ofNullable(tables.get(table));
    }

    public ShardCheck shards() {
        return shards;
    }

    @Override
    public void requireOneShard(String what) {
        shards.requireOne(what);
    }

    @Override
    public void requireOneNode(String what) {
        shards.requireOneNode(what);
    }

    public Optional<TableSource> find(UUID table) {
        return Optional.ofNullable(tables.get(table)).map(TableEngine::rows);
    }

    public List<ConsumerStatus> consumers() {
        return consumption.status();
    }

    /** For parts that no replica has. */
    public BlockReplay replay() {
        return (table, ranges, committedAt, taker) -> new ViewReplay(catalog, this::writable, this, services, table)
                .run(ranges, committedAt, taker);
    }

    public Consumption consumption() {
        return consumption;
    }

    @Override
    public Optional<TableSource> table(String database, String name) {
        QualifiedName full = QualifiedName.of(database, name);
        return names().builtIn(full).or(() -> catalog.attached(full).map(entry -> liveOf(entry).rows()));
    }

    public VisibleNames names() {
        return new VisibleNames(catalog, systemTables);
    }

    /** The columns that a view's query answers now, as they would be written; none when it cannot run. */
    public List<DdlStatement.ColumnDefinition> viewColumns(TableEntry view) {
        try {
            return SelectExecutor.describe(view.query().orElseThrow(), services.contexts().get(), this)
                    .fields()
                    .stream()
                    .map(f -> DdlStatement.ColumnDefinition.of(f.name(), SqlParser.parseType(f.declaredType().text())))
                    .toList();
        } catch (UserException e) {
            return List.of(); // reason() tells why
        }
    }

    @Override
    public List<String> similarTables(String database, String name) {
        return names().similarTables(database, name);
    }

    @Override
    public List<String> tableNames(String database) {
        return names().tableNames(database);
    }

    @Override
    public boolean databaseExists(String database) {
        return names().databaseExists(database);
    }

    @Override
    public void close() {
        consumption.close();
        tables.values().forEach(TableEngine::close);
    }

    @Override
    public Map<String, NamedCollection> collections() {
        return services.kafka().collections();
    }
}
