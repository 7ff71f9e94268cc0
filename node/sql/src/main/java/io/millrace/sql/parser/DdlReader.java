package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlParserGrammar.AlterNamedCollectionContext;
import io.millrace.sql.grammar.SqlParserGrammar.AlterTableContext;
import io.millrace.sql.grammar.SqlParserGrammar.AttachContext;
import io.millrace.sql.grammar.SqlParserGrammar.CollectionEntryContext;
import io.millrace.sql.grammar.SqlParserGrammar.CollectionKeyContext;
import io.millrace.sql.grammar.SqlParserGrammar.CreateDatabaseContext;
import io.millrace.sql.grammar.SqlParserGrammar.CreateDatabaseStatementContext;
import io.millrace.sql.grammar.SqlParserGrammar.CreateDictionaryStatementContext;
import io.millrace.sql.grammar.SqlParserGrammar.CreateFunctionContext;
import io.millrace.sql.grammar.SqlParserGrammar.CreateIndexContext;
import io.millrace.sql.grammar.SqlParserGrammar.CreateMaterializedViewContext;
import io.millrace.sql.grammar.SqlParserGrammar.CreateMaterializedViewStatementContext;
import io.millrace.sql.grammar.SqlParserGrammar.CreateNamedCollectionContext;
import io.millrace.sql.grammar.SqlParserGrammar.CreateNamedCollectionStatementContext;
import io.millrace.sql.grammar.SqlParserGrammar.CreateTableContext;
import io.millrace.sql.grammar.SqlParserGrammar.CreateTableStatementContext;
import io.millrace.sql.grammar.SqlParserGrammar.CreateViewContext;
import io.millrace.sql.grammar.SqlParserGrammar.CreateViewStatementContext;
import io.millrace.sql.grammar.SqlParserGrammar.DeleteFromContext;
import io.millrace.sql.grammar.SqlParserGrammar.DetachContext;
import io.millrace.sql.grammar.SqlParserGrammar.DropContext;
import io.millrace.sql.grammar.SqlParserGrammar.DropFunctionContext;
import io.millrace.sql.grammar.SqlParserGrammar.DropIndexContext;
import io.millrace.sql.grammar.SqlParserGrammar.DropNamedCollectionContext;
import io.millrace.sql.grammar.SqlParserGrammar.EntityKindContext;
import io.millrace.sql.grammar.SqlParserGrammar.ExchangeContext;
import io.millrace.sql.grammar.SqlParserGrammar.OnClusterContext;
import io.millrace.sql.grammar.SqlParserGrammar.OptimizeContext;
import io.millrace.sql.grammar.SqlParserGrammar.QualifiedNameContext;
import io.millrace.sql.grammar.SqlParserGrammar.RenameContext;
import io.millrace.sql.grammar.SqlParserGrammar.StatementContext;
import io.millrace.sql.grammar.SqlParserGrammar.TruncateContext;
import io.millrace.sql.grammar.SqlParserGrammar.UndropContext;
import io.millrace.sql.grammar.SqlParserGrammar.UpdateSetContext;
import io.millrace.sql.grammar.SqlParserGrammar.UuidClauseContext;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.DdlStatement.CollectionEntry;
import io.millrace.sql.syntax.DdlStatement.CreateMode;
import io.millrace.sql.syntax.DdlStatement.CreateSource;
import io.millrace.sql.syntax.DdlStatement.RenamePair;
import io.millrace.sql.syntax.DdlStatement.Storage;
import io.millrace.sql.syntax.DdlStatement.TableElements;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.RefreshClause;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.Statement.EntityKind;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.antlr.v4.runtime.tree.TerminalNode;
import org.jspecify.annotations.Nullable;

/** Statements that change what exists. Owned by one parse. */
final class DdlReader {

    private final TreeReader tree;
    private final DefinitionReader definitions;
    private final AlterReader alterations;

    DdlReader(TreeReader tree) {
        this.tree = tree;
        definitions = new DefinitionReader(tree);
        alterations = new AlterReader(tree, definitions);
    }

    /** Of a second SETTINGS clause, which belongs to the query and not to the table. */
    List<Setting> querySettings() {
        return definitions.querySettings();
    }

    DdlStatement read(StatementContext context) {
        return switch (context) {
            case CreateDatabaseStatementContext create -> createDatabase(create.createDatabase());
            case CreateTableStatementContext create -> createTable(create.createTable());
            case CreateDictionaryStatementContext create -> new DictionaryReader(tree).read(create.createDictionary(),
                    uuid(create.createDictionary().uuidClause()), cluster(create.createDictionary().onCluster()));
            case CreateViewStatementContext create -> createView(create.createView());
            case CreateMaterializedViewStatementContext create ->
                createMaterializedView(create.createMaterializedView());
            case CreateFunctionContext create -> createFunction(create);
            case CreateNamedCollectionStatementContext create -> createNamedCollection(create.createNamedCollection());
            case AlterTableContext alter -> new DdlStatement.AlterTable(tree.name(alter.qualifiedName()),
                    cluster(alter.onCluster()), alter.alterItem().stream().map(alterations::read).toList());
            case CreateIndexContext create -> new DdlStatement.AlterTable(tree.name(create.qualifiedName()),
                    cluster(create.onCluster()), List.of(new AlterAction.AddIndex(create.ifNotExists() != null,
                            definitions.index(TreeReader.identifier(create.identifier()), create.indexBody()), null)));
            case DropIndexContext drop ->
                new DdlStatement.AlterTable(tree.name(drop.qualifiedName()), cluster(drop.onCluster()), List.of(
                        new AlterAction.DropIndex(drop.ifExists() != null, TreeReader.identifier(drop.identifier()))));
            case AlterNamedCollectionContext alter -> new DdlStatement.AlterNamedCollection(alter.ifExists() != null,
                    TreeReader.identifier(alter.identifier()), cluster(alter.onCluster()),
                    entries(alter.collectionEntry()), alter.deletedKeys() == null ? List.of()
                            : alter.deletedKeys().collectionKey().stream().map(DdlReader::key).toList());
            case DropFunctionContext drop -> new DdlStatement.DropFunction(drop.ifExists() != null,
                    TreeReader.identifier(drop.identifier()), cluster(drop.onCluster()));
            case DropNamedCollectionContext drop -> new DdlStatement.DropNamedCollection(drop.ifExists() != null,
                    TreeReader.identifier(drop.identifier()), cluster(drop.onCluster()));
            case DropContext drop -> new DdlStatement.Drop(kind(drop.entityKind()), drop.TEMPORARY() != null,
                    drop.ifExists() != null, names(drop.qualifiedName(), drop.entityKind()),
                    cluster(drop.onCluster()), drop.syncClause() != null);
            case DetachContext detach -> new DdlStatement.Detach(kind(detach.entityKind()), detach.ifExists() != null,
                    name(detach.qualifiedName(), detach.entityKind()), cluster(detach.onCluster()),
                    detach.PERMANENTLY() != null, detach.syncClause() != null);
            case AttachContext attach -> new DdlStatement.Attach(kind(attach.entityKind()),
                    attach.ifNotExists() != null, name(attach.qualifiedName(), attach.entityKind()),
                    cluster(attach.onCluster()));
            case TruncateContext truncate -> new DdlStatement.Truncate(truncate.ifExists() != null,
                    tree.name(truncate.qualifiedName()), cluster(truncate.onCluster()), truncate.syncClause() != null);
            case RenameContext rename -> new DdlStatement.Rename(rename.renamePair()
                    .stream()
                    .map(pair -> new RenamePair(pair.ifExists() != null, tree.name(pair.qualifiedName(0)),
                            tree.name(pair.qualifiedName(1))))
                    .toList(), cluster(rename.onCluster()));
            case UndropContext undrop -> new DdlStatement.Undrop(tree.name(undrop.qualifiedName()),
                    uuid(undrop.uuidClause()), cluster(undrop.onCluster()));
            case ExchangeContext exchange -> new DdlStatement.Exchange(tree.name(exchange.qualifiedName(0)),
                    tree.name(exchange.qualifiedName(1)), cluster(exchange.onCluster()));
            case OptimizeContext optimize -> optimize(optimize);
            case UpdateSetContext update ->
                new DdlStatement.AlterTable(tree.name(update.qualifiedName()), cluster(update.onCluster()),
                        List.of(new AlterAction.UpdateRows(definitions.assignments(update.assignment()),
                                tree.partitionOrNull(update.partition()),
                                tree.expressions().aliased(update.aliasedExpression()))));
            case DeleteFromContext delete -> new DdlStatement.DeleteFrom(tree.name(delete.qualifiedName()),
                    cluster(delete.onCluster()), tree.partitionOrNull(delete.partition()),
                    tree.expressions().aliased(delete.aliasedExpression()));
            default -> throw LiteralReader.unknown(context);
        };
    }

    private DdlStatement optimize(OptimizeContext context) {
        return new DdlStatement.Optimize(tree.name(context.qualifiedName()), cluster(context.onCluster()),
                tree.partitionOrNull(context.partition()), context.FINAL() != null,
                (context.deduplicate() == null ? context.CLEANUP() : context.deduplicate().CLEANUP()) != null,
                context.deduplicate() == null ? null : tree.expressions().list(context.deduplicate().expressionList()));
    }

    private List<QualifiedName> names(List<QualifiedNameContext> contexts, EntityKindContext kind) {
        return contexts.stream().map(context -> name(context, kind)).toList();
    }

    private QualifiedName name(QualifiedNameContext context, EntityKindContext kind) {
        return kind.DATABASE() != null ? QualifiedName.of(tree.databaseName(context)) : tree.name(context);
    }

    private static EntityKind kind(EntityKindContext context) {
        if (context.DICTIONARY() != null) {
            return EntityKind.DICTIONARY;
        }
        return context.TABLE() != null ? EntityKind.TABLE
                : context.DATABASE() != null ? EntityKind.DATABASE : EntityKind.VIEW;
    }

    private DdlStatement createDatabase(CreateDatabaseContext context) {
        return new DdlStatement.CreateDatabase(context.ifNotExists() != null,
                tree.databaseName(context.qualifiedName()), cluster(context.onCluster()),
                context.engine().isEmpty() ? null : definitions.engine(once(context.engine(), "ENGINE")),
                context.settingList().isEmpty() ? List.of()
                        : TreeReader.settings(once(context.settingList(), "SETTINGS")),
                context.STRING().isEmpty() ? null : text(once(context.STRING(), "COMMENT")));
    }

    private DdlStatement createTable(CreateTableContext context) {
        TableElements elements = definitions.elements(context.tableElements());
        CreateMode mode = context.CREATE() == null ? CreateMode.REPLACE
                : context.REPLACE() != null ? CreateMode.CREATE_OR_REPLACE : CreateMode.CREATE;
        boolean isClone = context.EMPTY() != null && PlainWords.isClone(context.EMPTY().getSymbol());
        if (isClone && (context.qualifiedName().size() < 2 || context.TEMPORARY() != null)) {
            throw SyntaxErrors.because("CLONE AS takes the name of a table, and makes no temporary one");
        }
        CreateSource source = null;
        if (context.selectUnion() != null) {
            source = new CreateSource.OfQuery(tree.queries().union(context.selectUnion()), context.EMPTY() == null);
        } else if (context.functionCall() != null) {
            source = new CreateSource.OfFunction(tree.expressions().primaries().call(context.functionCall()));
        } else if (context.AS() != null) {
            source = new CreateSource.OfTable(tree.name(context.qualifiedName(1)), isClone);
        }
        Storage storage = definitions.storage(context.tableElements(), context.storageClause());
        return new DdlStatement.CreateTable(mode, context.TEMPORARY() != null, context.ifNotExists() != null,
                tree.name(context.qualifiedName(0)), uuid(context.uuidClause()), cluster(context.onCluster()), elements,
                storage, source, definitions.comment(context.storageClause(), context.STRING()));
    }

    private DdlStatement createView(CreateViewContext context) {
        return new DdlStatement.CreateView(context.REPLACE() != null, context.ifNotExists() != null,
                tree.name(context.qualifiedName()), uuid(context.uuidClause()), cluster(context.onCluster()),
                definitions.elements(context.tableElements()), tree.queries().union(context.selectUnion()),
                context.STRING().isEmpty() ? null : text(once(context.STRING(), "COMMENT")),
                new SecurityReader(tree).read(context.definer()));
    }

    private DdlStatement createMaterializedView(CreateMaterializedViewContext context) {
        RefreshClause refresh = context.refresh() == null ? null
                : RefreshReader.read(context.refresh(), tree).withEmptyStart(!context.EMPTY().isEmpty());
        boolean populate = !context.POPULATE().isEmpty() && refresh == null; // the first refresh does the same
        if (!context.EMPTY().isEmpty() && refresh == null) {
            throw SyntaxErrors.notSupported("EMPTY in CREATE MATERIALIZED VIEW without REFRESH");
        }
        QualifiedName target = context.TO() == null ? null : tree.name(context.qualifiedName(1));
        if (refresh != null && refresh.incremental() != null && target == null
                && refresh.changesTo().filter(QualifiedName::isInnerTable).isPresent()) {
            // The stored form of an incremental view names its hidden table last, and that is the only TO of most such views.
            target = refresh.changesTo().orElseThrow();
            refresh = refresh.with(new RefreshClause.Incremental(refresh.incremental().immutable(), null));
        }
        Storage storage = definitions.storage(context.tableElements(), context.storageClause());
        if (target != null && !storage.equals(Storage.NONE)) {
            throw new UserException(ErrorCode.INCORRECT_QUERY,
                    "A materialized view has either TO or an ENGINE of its own: view="
                            + tree.name(context.qualifiedName(0)) + " target=" + target);
        }
        return new DdlStatement.CreateMaterializedView(context.REPLACE() != null, context.ifNotExists() != null,
                tree.name(context.qualifiedName(0)), uuid(context.uuidClause()), cluster(context.onCluster()), target,
                definitions.elements(context.tableElements()), storage, populate, refresh,
                tree.queries().union(context.selectUnion()),
                definitions.comment(context.storageClause(), context.STRING()),
                new SecurityReader(tree).read(context.definer()));
    }

    private DdlStatement createFunction(CreateFunctionContext context) {
        String name = TreeReader.identifier(context.identifier());
        if (!(tree.expressions().read(context.expression()) instanceof Expression.Lambda lambda)
                || Set.copyOf(lambda.parameters()).size() < lambda.parameters().size()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Function " + name + " must be a lambda with distinct parameters, such as (x, y) -> x + y");
        }
        return new DdlStatement.CreateFunction(context.REPLACE() != null, context.ifNotExists() != null, name,
                cluster(context.onCluster()), lambda);
    }

    private DdlStatement createNamedCollection(CreateNamedCollectionContext context) {
        return new DdlStatement.CreateNamedCollection(context.ifNotExists() != null,
                TreeReader.identifier(context.identifier()), cluster(context.onCluster()),
                entries(context.collectionEntry()));
    }

    private static List<CollectionEntry> entries(List<CollectionEntryContext> entries) {
        return entries.stream()
                .map(entry -> new CollectionEntry(key(entry.collectionKey()), LiteralReader.read(entry.literal()),
                        entry.OVERRIDABLE() == null ? null : Boolean.valueOf(entry.NOT() == null)))
                .toList();
    }

    private static String key(CollectionKeyContext key) {
        return key.identifier().stream().map(TreeReader::identifier).collect(Collectors.joining("."));
    }

    static @Nullable String cluster(@Nullable OnClusterContext context) {
        if (context == null) {
            return null;
        }
        return context.STRING() != null ? text(context.STRING()) : TreeReader.identifier(context.identifier());
    }

    private static @Nullable UUID uuid(@Nullable UuidClauseContext context) {
        if (context == null) {
            return null;
        }
        String text = text(context.STRING());
        try {
            return UUID.fromString(text);
        } catch (IllegalArgumentException malformed) {
            throw new UserException(ErrorCode.CANNOT_PARSE_UUID, "Cannot parse UUID '" + text + "'", malformed);
        }
    }

    static String text(TerminalNode string) {
        return LiteralReader.text(string.getText());
    }

    /** The only element; a clause written twice is refused. */
    static <T> T once(List<T> written, String clause) {
        if (written.size() != 1) {
            throw SyntaxErrors.because(clause + " is written twice");
        }
        return written.getFirst();
    }
}
