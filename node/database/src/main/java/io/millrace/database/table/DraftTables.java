package io.millrace.database.table;

import io.millrace.catalog.ddl.LoggedCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.file.FileFunctions;
import io.millrace.database.table.remote.ShardReads;
import io.millrace.database.table.s3.S3Access;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.TypeName;
import io.millrace.sql.table.ClusterTables;
import io.millrace.sql.table.FileTables;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The tables of a catalog that exists only in memory, so that statements can be checked before those that they depend on have run. A
 * table that runs on this node with the same definition has its rows, and all others are empty. Used by one thread.
 */
public final class DraftTables implements CheckedTables {
    private final LiveTables live;
    private final Catalog catalog;
    private final TableServices services;
    private final IdentityHashMap<TableEntry, String> texts;
    private final Map<UUID, TableSource> sources = new HashMap<>();

    /** @param texts remembers {@link #textOf} from one catalog to the next, which shares most of its entries */
    public DraftTables(LiveTables live, Catalog catalog, IdentityHashMap<TableEntry, String> texts) {
        this.texts = texts;
        this.live = live;
        this.catalog = catalog;
        TableServices node = live.services();
        this.services = new TableServices(node.server().withDictionaries(this), node.storage(), node.kafka())
                .under(catalog);
    }

    /** Refuses a step from this catalog as a node would before it logs the statement, but reads no stored values. */
    public void check(CatalogStep step) {
        new StepCheck(services.under(step.next()), this).run(catalog, step);
    }

    public boolean needsDeadLetters(CatalogStep step) {
        return new StepCheck(services.under(step.next()), this).needsDeadLetters(step);
    }

    public TypeName typeOf(Expression expression, List<DdlStatement.ColumnDefinition> columns) {
        return TableLifecycle.typeOf(expression, columns, services);
    }

    @Override
    public Map<String, NamedCollection> collections() {
        return services.kafka().setup().collections();
    }

    @Override
    public TableServices services() {
        return services;
    }

    @Override
    public TableEngine newEngine(TableEntry entry, TableServices under, TableResolver resolver) {
        return live.newEngine(entry, under, resolver);
    }

    @Override
    public Optional<TableEngine> engine(UUID table) {
        return Optional.empty();
    }

    @Override
    public String textOf(TableEntry entry) {
        return texts.computeIfAbsent(entry, CheckedTables.super::textOf);
    }

    @Override
    public Optional<TableSource> find(UUID table) {
        return catalog.byUuid(table).map(this::sourceOf);
    }

    @Override
    public Optional<TableSource> table(String database, String name) {
        QualifiedName full = QualifiedName.of(database, name);
        return names().builtIn(full).or(() -> catalog.attached(full).map(this::sourceOf));
    }

    private TableSource sourceOf(TableEntry entry) {
        TableSource source = sources.get(entry.uuid());
        if (source == null) { // not computeIfAbsent, since a view asks for its tables meanwhile
            source = newSource(entry);
            sources.put(entry.uuid(), source);
        }
        return source;
    }

    private TableSource newSource(TableEntry entry) {
        TableEngine unopened = newEngine(entry, services, this);
        if (entry.kind().isView() || entry.kind() == TableKind.MERGE || entry.passesTo().isPresent()) {
            return unopened.rows(); // these have no rows of their own, and must find the tables of this catalog
        }
        return live.engine(entry.uuid())
                .filter(open -> open.entry().equals(entry))
                .map(TableEngine::rows)
                .orElseGet(unopened::withoutRows);
    }

    private VisibleNames names() {
        return live.namesIn(catalog);
    }

    @Override
    public boolean databaseExists(String database) {
        return names().databaseExists(database);
    }

    @Override
    public List<String> databaseNames() {
        return names().databaseNames();
    }

    @Override
    public List<String> tableNames(String database) {
        return names().tableNames(database);
    }

    @Override
    public List<String> similarTables(String database, String name) {
        return names().similarTables(database, name);
    }

    @Override
    public FileTables files() {
        return new FileFunctions(services.server(), new S3Access(services.server().s3(), this::collections));
    }

    @Override
    public ClusterTables cluster(String function) {
        return new ShardReads(services.storage(), services.server(), this, () -> catalog,
                new LoggedCatalog(services.storage().context().znodes(), services.storage().context().fence()));
    }
}
