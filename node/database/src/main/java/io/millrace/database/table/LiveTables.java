package io.millrace.database.table;

import io.millrace.database.access.Principals;
import io.millrace.database.catalog.Catalog;
import io.millrace.database.catalog.TableEntry;
import io.millrace.database.catalog.TableKind;
import io.millrace.database.namedcollection.NamedCollection;
import io.millrace.database.system.SystemTables;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.distributed.ReplicaCatchUp;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.file.FileFunctions;
import io.millrace.database.table.remote.ShardReads;
import io.millrace.database.table.s3.S3Access;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.ClusterTables;
import io.millrace.sql.table.FileTables;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.sql.table.TopicTables;
import io.millrace.storage.store.DiskRoom;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The tables that run on this node. {@link TableLifecycle} changes it; everybody reads. Nothing here is durable: it is made of the
 * catalog.
 */
public final class LiveTables implements TableResolver {
    private final TableServices services;
    private final Map<UUID, TableEngine> tables = new ConcurrentHashMap<>();
    /** Why attached tables do not run. */
    private final Map<UUID, UserException> failures = new ConcurrentHashMap<>();
    private final InsertPlans inserts;
    private final Consumption consumption;
    private final ShardReads reads;
    private volatile Catalog catalog = Catalog.EMPTY;
    private volatile @Nullable SystemTables systemTables;
    private volatile @Nullable TopicTables topics;
    private volatile Principals principals = Principals.of(() -> catalog.directory());

    public LiveTables(TableServices services) {
        this.services = new TableServices(
                services.server().withDictionaries(this).withDefiners(name -> principals().definer(name)),
                services.storage(),
                services.kafka());
        this.reads = new ShardReads(services.storage(), this.services.server(), this, () -> catalog);
        this.inserts = new InsertPlans(this, this.services);
        this.consumption = new Consumption(this.services, inserts::planOf, inserts.shards(), this::catalog);
    }

    public TableServices services() {
        return services;
    }

    /** Names the system tables, which themselves look at this. */
    public void systemTables(SystemTables system) {
        this.systemTables = system;
    }

    /** Call this before the start, to bring in the node's configuration. */
    public void principals(Principals ofNode) {
        this.principals = ofNode;
    }

    public Principals principals() {
        return principals;
    }

    Map<UUID, TableEngine> engines() {
        return tables;
    }

    Map<UUID, UserException> failures() {
        return failures;
    }

    void follow(Catalog next) {
        // Plans look after the rights of their definers themselves.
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
        ReplicaCatchUp.await(liveOf(table).rows(), services.storage());
    }

    public DiskRoom diskRoom() {
        return services.storage().replicas().diskRoom();
    }

    public Optional<TableEngine> engine(UUID table) {
        return Optional.ofNullable(tables.get(table));
    }

    public ShardReads reads() {
        return reads;
    }

    /** Names what answers the functions on topics, which itself looks at this. */
    public void useTopics(TopicTables functions) {
        this.topics = functions;
    }

    @Override
    public TopicTables topics(String function) {
        TopicTables functions = topics;
        return functions != null ? functions : TableResolver.super.topics(function);
    }

    @Override
    public FileTables files() {
        return new FileFunctions(services.server(), s3());
    }

    @Override
    public ClusterTables cluster(String function) {
        return reads;
    }

    public Optional<TableSource> find(UUID table) {
        return Optional.ofNullable(tables.get(table)).map(TableEngine::rows);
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
        return new VisibleNames(catalog, systemTables);
    }

    /** The columns that a view's query answers now, as they would be written; none when it cannot run. */
    public List<DdlStatement.ColumnDefinition> viewColumns(TableEntry view) {
        try {
            return SelectExecutor.describe(view.query().orElseThrow(), services.server().contextOf(view), this)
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
    public List<String> databaseNames() {
        return names().databaseNames();
    }

    @Override
    public boolean databaseExists(String database) {
        return names().databaseExists(database);
    }

    /** From SQL and from the configuration, by name. */
    public Map<String, NamedCollection> collections() {
        return services.kafka().setup().collections();
    }

    public S3Access s3() {
        return new S3Access(services.server().s3(), this::collections);
    }
}
