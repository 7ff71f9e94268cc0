package io.millrace.catalog.definition;

import io.millrace.sql.settings.ViewSettings;
import io.millrace.sql.syntax.AccessStatement;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.BareCalls;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Step 1 of DDL: writes into a statement everything that depends on the session or on chance, so that it means the same to
 * every node: databases, UUIDs, columns taken from elsewhere. Used by one thread, once.
 */
public final class Completion {
    private final Catalog catalog;
    private final String database;
    private final Supplier<UUID> uuids;
    private final ColumnTypes types;

    /**
     * @param database the session's
     */
    public Completion(Catalog catalog, String database, Supplier<UUID> uuids,
            ColumnTypes types) {
        this.catalog = catalog;
        this.database = database;
        this.uuids = uuids;
        this.types = types;
    }

    /** @throws UserException when what it refers to does not exist, or ON CLUSTER is about this one cluster only in part */
    public DdlStatement complete(DdlStatement statement) {
        return switch (statement) {
            case DdlStatement.CreateTable s -> withBrackets(table(s), List.of());
            case DdlStatement.CreateView s ->
                new DdlStatement.CreateView(s.orReplace(), s.ifNotExists(), full(s.name()),
                        uuid(s.uuid()), null, typed(s.definition()), qualified(s.query()), s.comment(), s.security());
            case DdlStatement.CreateMaterializedView s -> withBrackets(view(s), List.of());
            case DdlStatement.Drop s -> s.kind() == DdlStatement.EntityKind.DATABASE
                    ? s
                    : new DdlStatement.Drop(s.kind(), s.temporary(), s.ifExists(),
                            s.names().stream().map(this::full).toList(), null,
                            s.sync());
            case DdlStatement.Detach s ->
                new DdlStatement.Detach(s.kind(), s.ifExists(), full(s.name()), null, s.permanently(),
                        s.sync());
            case DdlStatement.Attach s -> new DdlStatement.Attach(s.kind(), s.ifNotExists(), full(s.name()), null);
            case DdlStatement.Truncate s -> new DdlStatement.Truncate(s.ifExists(), full(s.name()), null, s.sync());
            case DdlStatement.Rename s -> new DdlStatement.Rename(
                    s.pairs()
                            .stream()
                            .map(p -> new DdlStatement.RenamePair(p.ifExists(), full(p.from()), full(p.to())))
                            .toList(),
                    null);
            case DdlStatement.Undrop s -> new DdlStatement.Undrop(full(s.name()), s.uuid(), null);
            case DdlStatement.Exchange s -> new DdlStatement.Exchange(full(s.left()), full(s.right()), null);
            case DdlStatement.Optimize s ->
                new DdlStatement.Optimize(full(s.name()), null, s.partition(), s.isFinal(), s.isCleanup(),
                        s.deduplicateBy());
            case DdlStatement.AlterTable s -> alter(s);
            case DdlStatement.DeleteFrom s ->
                new DdlStatement.DeleteFrom(full(s.name()), null, s.partition(), s.where());
            case DdlStatement.CreateDatabase _,DdlStatement.CreateFunction _,DdlStatement.DropFunction _,DdlStatement.CreateNamedCollection _,DdlStatement.AlterNamedCollection _,DdlStatement.DropNamedCollection _,AccessStatement _ ->
                statement;
        };
    }

    private DdlStatement alter(DdlStatement.AlterTable s) {
        List<DdlStatement.ColumnDefinition> columns = new ArrayList<>(
                catalog.entry(full(s.name()))
                        .stream()
                        .flatMap(t -> t.columns().stream())
                        .map(CatalogColumn::written)
                        .toList());
        List<AlterAction> actions = new ArrayList<>();
        for (AlterAction written : s.actions()) {
            AlterAction action = written instanceof AlterAction.AddColumn || written instanceof AlterAction.ModifyColumn
                    || written instanceof AlterAction.AddConstraint ? DictionaryUses.qualify(written, database)
                            : written;
            actions.add(switch (action) {
                case AlterAction.ModifyQuery m -> new AlterAction.ModifyQuery(qualified(m.query()));
                case AlterAction.ModifyRefresh m -> new AlterAction.ModifyRefresh(m.refresh().inDatabase(database));
                case AlterAction.AddColumn a -> {
                    DdlStatement.ColumnDefinition column = new ColumnCompletion(types, columns)
                            .complete(List.of(a.column()))
                            .getFirst();
                    columns.add(column);
                    yield new AlterAction.AddColumn(a.ifNotExists(), column, a.place());
                }
                default -> action; // needs no completion
            });
        }
        return withBrackets(new DdlStatement.AlterTable(full(s.name()), null, actions), columns);
    }

    /** @param others columns of the table that the statement does not define */
    private static DdlStatement withBrackets(DdlStatement statement, List<DdlStatement.ColumnDefinition> others) {
        Set<String> columns = SyntaxTrees.nodes(List.of(statement, others))
                .flatMap(node -> node instanceof DdlStatement.ColumnDefinition c ? Stream.of(c.name()) : Stream.empty())
                .collect(Collectors.toSet());
        return BareCalls.withBrackets(statement, columns::contains);
    }

    private DdlStatement.TableElements typed(DdlStatement.TableElements written) {
        DdlStatement.TableElements definition = DictionaryUses.qualify(written, database);
        return definition.withColumns(new ColumnCompletion(types, List.of()).complete(definition.columns()));
    }

    private DdlStatement table(DdlStatement.CreateTable s) {
        DdlStatement.TableElements definition = s.definition();
        DdlStatement.Storage storage = s.storage();
        String comment = s.comment();
        switch (s.as()) {
            case null -> {
            }
            case DdlStatement.CreateSource.OfTable other when s.storage().engine() != null && s.definition().isEmpty()
                    && hasOnlyAnswers(full(other.name())) ->
                definition = definition.withColumns(
                        types.ofQuery(Query.Select.allOf(FromItem.Table.of(full(other.name())))));
            case DdlStatement.CreateSource.OfTable other -> {
                TableEntry source = model(full(other.name()));
                if (definition.isEmpty()) {
                    definition = copyFor(s.storage().engine(), source);
                }
                storage = CopiedStorage.of(s, source);
                comment = comment != null || source.comment().isEmpty() ? comment : source.comment();
            }
            case DdlStatement.CreateSource.OfQuery query -> {
                if (definition.isEmpty()) {
                    definition = definition.withColumns(types.ofQuery(query.query()));
                }
            }
            case DdlStatement.CreateSource.OfDictionary dictionary -> {
                return new DdlStatement.CreateTable(s.mode(), false, s.ifNotExists(), full(s.name()), uuid(s.uuid()),
                        null, definition, storage, dictionary, s.comment());
            }
            case DdlStatement.CreateSource.OfFunction function -> {
                return ofFunction(s, function.call());
            }
        }
        return new DdlStatement.CreateTable(s.mode(), s.temporary(), s.ifNotExists(), full(s.name()), uuid(s.uuid()),
                null,
                typed(definition), complete(storage), null, comment);
    }

    private TableEntry model(QualifiedName table) {
        if ("system".equals(table.database()) && catalog.entry(table).isEmpty()) {
            throw new UserException(ErrorCode.UNKNOWN_TABLE,
                    "There is no definition of " + table
                            + " to copy. To take the columns of a system table, write an ENGINE");
        }
        return catalog.require(table);
    }

    /** A system table, or a view without written columns: only a query tells what columns it has. */
    private boolean hasOnlyAnswers(QualifiedName table) {
        return catalog.entry(table).map(entry -> entry.kind().isView() && entry.columns().isEmpty()).orElse(true);
    }

    private static boolean has(DdlStatement.@Nullable Engine engine, TableKind.Feature feature, boolean ifCopied) {
        return engine == null ? ifCopied
                : EngineName.find(engine.name()).filter(name -> name.kind().has(feature)).isPresent();
    }

    private static DdlStatement.TableElements copyFor(DdlStatement.@Nullable Engine engine, TableEntry source) {
        DdlStatement.TableElements old = source.elements();
        boolean hasParts = has(engine, TableKind.Feature.PARTS, true);
        return new DdlStatement.TableElements(
                source.columns().stream().map(column -> copyFor(engine, column.written())).toList(),
                hasParts ? old.indexes() : List.of(),
                has(engine, TableKind.Feature.STREAM, false) ? List.of() : old.constraints(),
                hasParts ? old.projections() : List.of());
    }

    /** A copied column loses its TTL in an engine without parts. */
    private static DdlStatement.ColumnDefinition copyFor(DdlStatement.@Nullable Engine engine,
            DdlStatement.ColumnDefinition c) {
        return has(engine, TableKind.Feature.PARTS, true) ? c
                : new DdlStatement.ColumnDefinition(c.name(), c.type(), c.nullable(), c.defaultKind(),
                        c.defaultExpression(), c.comment(), c.codecs(), null);
    }

    /** A table without ENGINE is a MergeTree, and one without a key is not sorted. */
    private static DdlStatement.Storage complete(DdlStatement.Storage s) {
        DdlStatement.Engine engine = s.engine() == null ? new DdlStatement.Engine("MergeTree", null) : s.engine();
        boolean isMergeTree = has(engine, TableKind.Feature.PARTS, true);
        boolean hasOldSyntax = false;
        if (isMergeTree) {
            EngineArguments arguments = EngineArguments.of(engine);
            arguments.checkSyntax(engine.name(),
                    s.orderBy() != null || s.primaryKey() != null || s.partitionBy() != null);
            hasOldSyntax = !arguments.oldSyntax().isEmpty();
        }
        DdlStatement.Key key = s.orderBy() != null || !isMergeTree || hasOldSyntax ? s.orderBy()
                : s.primaryKey() != null ? s.primaryKey() : DdlStatement.Key.NONE;
        return new DdlStatement.Storage(engine, s.partitionBy(), s.primaryKey(), key, s.sampleBy(), s.ttl(),
                s.settings().stream().map(MergeTreeSettings::inDigits).toList());
    }

    /** {@code AS numbers(10)}: a table that has the function's rows whenever it is read is a view. */
    private DdlStatement ofFunction(DdlStatement.CreateTable s, Expression.FunctionCall function) {
        if (!s.storage().equals(DdlStatement.Storage.NONE)) {
            throw new UserException(ErrorCode.SYNTAX_ERROR,
                    "Syntax error: a table AS " + function.name() + "() has no ENGINE and no keys of its own");
        }
        Query rows = Query.Select.allOf(new FromItem.Function(function, null));
        return new DdlStatement.CreateView(s.mode() != DdlStatement.CreateMode.CREATE, s.ifNotExists(), full(s.name()),
                uuid(s.uuid()), null, typed(s.definition()), qualified(rows), s.comment(), null);
    }

    private DdlStatement view(DdlStatement.CreateMaterializedView s) {
        QualifiedName target = s.target() == null ? null : full(s.target());
        Query query = qualified(s.query());
        DdlStatement.TableElements definition = s.definition();
        if (target == null && definition.isEmpty()) {
            definition = definition.withColumns(types.ofQuery(query));
        }
        return new DdlStatement.CreateMaterializedView(s.orReplace(), s.ifNotExists(), full(s.name()), uuid(s.uuid()),
                null, target,
                typed(definition), target == null ? complete(s.storage()) : s.storage(), s.populate(),
                s.refresh() == null ? null : s.refresh().inDatabase(database), query, s.comment(), s.security());
    }

    private Query qualified(Query query) {
        return NameQualifier.qualify(ViewSettings.marked(query), database,
                catalog.database(database).map(d -> d.tables().keySet()).orElse(Set.of()));
    }

    private QualifiedName full(QualifiedName name) {
        return name.inDatabase(database);
    }

    private UUID uuid(@Nullable UUID written) {
        return Objects.requireNonNullElseGet(written, uuids);
    }
}
