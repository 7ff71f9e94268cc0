package io.millrace.database.table;

import io.millrace.catalog.access.Principals;
import io.millrace.catalog.ddl.LoggedCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.database.system.SystemTables;
import io.millrace.database.table.definition.Definitions;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.distributed.ReplicaCatchUp;
import io.millrace.database.table.engine.DisabledEngine;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.engine.TableEngines;
import io.millrace.database.table.file.FileFunctions;
import io.millrace.database.table.insert.InsertCopies;
import io.millrace.database.table.newfield.NewFields;
import io.millrace.database.table.remote.ShardReads;
import io.millrace.database.table.s3.S3Access;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.ClusterTables;
import io.millrace.sql.table.FileTables;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.sql.table.TopicTables;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The tables that run on this node. {@link TableLifecycle} changes it; everybody reads. Nothing here is durable: it is made of the
 * catalog.
 */
public final class LiveTables implements CheckedTables {
    private final TableServices services;
    private final Map<UUID, TableEngine> tables = new ConcurrentHashMap<>();
    /** Why attached tables do not run. */
    private final Map<UUID, UserException> failures = new ConcurrentHashMap<>();
    private final InsertPlans inserts;
    private final Consumption consumption;
    private final ShardReads reads;
    private final KafkaWaits kafkaWaits;
    private final Additions additions;
    private volatile Catalog catalog = Catalog.EMPTY;

    /**
     * What the node adds to the catalog. System tables and functions themselves read these tables, so their registries are filled
     * afterwards, before the first table is opened.
     */
    public record Additions(Principals principals, SystemTables systemTables, Supplier<Optional<TopicTables>> topics,
            Supplier<Optional<InsertCopies>> copies, TableEngines engines, Consumption.DdlState ddl) {}

    /** Without features, system tables and configured users. */
    public LiveTables(TableServices services) {
        this(services, catalog -> new Additions(Principals.of(() -> catalog.get().directory()), new SystemTables(),
                Optional::empty, Optional::empty, TableEngines.BUILT_IN,
                new Consumption.DdlState(() -> true, () -> Long.MAX_VALUE)));
    }

    public LiveTables(TableServices services, Additions additions) {
        this(services, _ -> additions);
    }

    private LiveTables(TableServices services, Function<Supplier<Catalog>, Additions> additions) {
        this.additions = additions.apply(this::catalog);
        this.services = new TableServices(
                services.server().withDictionaries(this).withDefiners(name -> principals().definer(name)),
                services.storage(),
                services.kafka());
        LoggedCatalog logged = new LoggedCatalog(services.storage().context().znodes(),
                services.storage().context().fence());
        this.reads = new ShardReads(services.storage(), this.services.server(), this, () -> catalog, logged);
        this.inserts = new InsertPlans(this, this.services, logged);
        this.consumption = new Consumption(this.services, inserts, this, this::catalog,
                new NewFields(this.services, this::catalog, entry -> newEngine(entry, this.services, this)),
                this.additions.ddl());
        this.kafkaWaits = new KafkaWaits(this.services, this::catalog, logged, this::engine, consumption);
    }

    /** @throws UserException SUPPORT_IS_DISABLED (344) if this node lacks the feature for the table's engine */
    public void requireEngine(TableEntry entry) {
        if (newEngine(entry, services, this) instanceof DisabledEngine disabled) {
            throw disabled.refusal();
        }
    }

    /** An engine that is not open; see {@link TableEngines#of}. */
    @Override
    public TableEngine newEngine(TableEntry entry, TableServices under, TableResolver resolver) {
        return additions.engines().of(entry, under, resolver);
    }

    /** The given services, with the dictionaries and definers of these tables. Only for wiring; others get just what they use. */
    @Override
    public TableServices services() {
        return services;
    }

    public Principals principals() {
        return additions.principals();
    }

    InsertCopies copies() {
        return additions.copies().get().orElse(InsertCopies.UNAVAILABLE);
    }

    Map<UUID, TableEngine> engines() {
        return tables;
    }

    Map<UUID, UserException> failures() {
        return failures;
    }

    void follow(Catalog next) {
        // Plans check the rights of their definers themselves.
        boolean isOfAccess = next.databases().equals(catalog.databases())
                && !next.directory().equals(catalog.directory());
        catalog = next;
        if (!isOfAccess) {
            inserts.forget();
        }
    }

    /** The catalog whose tables are open. */
    Catalog catalog() {
        return catalog;
    }

    public InsertPlans inserts() {
        return inserts;
    }

    /** The table behind an attached entry. @throws UserException why it cannot run here */
    TableEngine liveOf(TableEntry entry) {
        TableEngine table = tables.get(entry.uuid());
        if (table == null) {
            entry.requireReadable();
            UserException failure = failures.get(entry.uuid());
            throw new UserException(ErrorCode.UNKNOWN_TABLE, "Table " + entry.name()
                    + " could not be opened on this node" + (failure == null ? "" : ": " + failure.getMessage()));
        }
        return table;
    }

    /** Why an attached table cannot be used now; empty when it can. */
    public Optional<String> reason(TableEntry entry) {
        try {
            liveOf(entry).checkUsable(catalog);
            return entry.definer().isPresent()
                    ? new DefinerCheck(this, services.server().definers()).refusal(entry).map(UserException::getMessage)
                    : Optional.empty();
        } catch (UserException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** Empties a table that has no parts, on this node. */
    public void clear(TableEntry entry) {
        liveOf(entry).clear();
    }

    /** See {@link ReplicaCatchUp#await}. */
    public void catchUp(TableEntry table) {
        ReplicaCatchUp.await(liveOf(table).rows(), services.storage());
    }

    @Override
    public Optional<TableEngine> engine(UUID table) {
        return Optional.ofNullable(tables.get(table));
    }

    public ShardReads reads() {
        return reads;
    }

    @Override
    public TopicTables topics(String function) {
        return additions.topics().get().orElseGet(() -> CheckedTables.super.topics(function));
    }

    @Override
    public FileTables files() {
        return new FileFunctions(services.server(), s3());
    }

    @Override
    public ClusterTables cluster(String function) {
        return reads;
    }

    @Override
    public Optional<TableSource> find(UUID table) {
        return Optional.ofNullable(tables.get(table)).map(TableEngine::rows);
    }

    public KafkaWaits kafkaWaits() {
        return kafkaWaits;
    }

    public Consumption consumption() {
        return consumption;
    }

    @Override
    public Optional<TableSource> table(String database, String name) {
        QualifiedName full = QualifiedName.of(database, name);
        return names().builtIn(full)
                .or(() -> catalog.attached(full).map(entry -> reads.table(full, liveOf(entry).rows())));
    }

    public VisibleNames names() {
        return namesIn(catalog);
    }

    VisibleNames namesIn(Catalog other) {
        return new VisibleNames(other, additions.systemTables());
    }

    /** The columns that a view's query answers now, as they would be written; none when it cannot run. */
    public List<DdlStatement.ColumnDefinition> viewColumns(TableEntry view) {
        try {
            return Definitions.written(
                    SelectExecutor.describe(view.query().orElseThrow(), services.server().contextOf(view), this));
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
    public List<String> databaseNames() {
        return names().databaseNames();
    }

    @Override
    public boolean databaseExists(String database) {
        return names().databaseExists(database);
    }

    @Override
    public Map<String, NamedCollection> collections() {
        return services.kafka().setup().collections();
    }

    public S3Access s3() {
        return new S3Access(services.server().s3(), this::collections);
    }
}
