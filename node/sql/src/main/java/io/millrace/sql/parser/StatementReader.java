package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlParserGrammar.AboutBackupsContext;
import io.millrace.sql.grammar.SqlParserGrammar.AboutJobContext;
import io.millrace.sql.grammar.SqlParserGrammar.CheckTableContext;
import io.millrace.sql.grammar.SqlParserGrammar.DescribeContext;
import io.millrace.sql.grammar.SqlParserGrammar.ExistsContext;
import io.millrace.sql.grammar.SqlParserGrammar.ExplainContext;
import io.millrace.sql.grammar.SqlParserGrammar.InsertColumnContext;
import io.millrace.sql.grammar.SqlParserGrammar.InsertContext;
import io.millrace.sql.grammar.SqlParserGrammar.InsertFormatContext;
import io.millrace.sql.grammar.SqlParserGrammar.InsertSelectContext;
import io.millrace.sql.grammar.SqlParserGrammar.InsertStatementContext;
import io.millrace.sql.grammar.SqlParserGrammar.InsertValuesContext;
import io.millrace.sql.grammar.SqlParserGrammar.KillContext;
import io.millrace.sql.grammar.SqlParserGrammar.OutputClauseContext;
import io.millrace.sql.grammar.SqlParserGrammar.OutputFormatContext;
import io.millrace.sql.grammar.SqlParserGrammar.OutputSettingsContext;
import io.millrace.sql.grammar.SqlParserGrammar.QueryContext;
import io.millrace.sql.grammar.SqlParserGrammar.SelectStatementContext;
import io.millrace.sql.grammar.SqlParserGrammar.SetContext;
import io.millrace.sql.grammar.SqlParserGrammar.ShowChangedSettingsContext;
import io.millrace.sql.grammar.SqlParserGrammar.ShowColumnsContext;
import io.millrace.sql.grammar.SqlParserGrammar.ShowCreateContext;
import io.millrace.sql.grammar.SqlParserGrammar.ShowDatabasesContext;
import io.millrace.sql.grammar.SqlParserGrammar.ShowDictionariesContext;
import io.millrace.sql.grammar.SqlParserGrammar.ShowFilterContext;
import io.millrace.sql.grammar.SqlParserGrammar.ShowIndexesContext;
import io.millrace.sql.grammar.SqlParserGrammar.ShowNamedContext;
import io.millrace.sql.grammar.SqlParserGrammar.ShowOtherContext;
import io.millrace.sql.grammar.SqlParserGrammar.ShowTablesContext;
import io.millrace.sql.grammar.SqlParserGrammar.StatementContext;
import io.millrace.sql.grammar.SqlParserGrammar.SystemContext;
import io.millrace.sql.grammar.SqlParserGrammar.UpdateSetContext;
import io.millrace.sql.grammar.SqlParserGrammar.UseContext;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.ParsedStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.Statement.EntityKind;
import io.millrace.sql.syntax.Statement.ExplainKind;
import io.millrace.sql.syntax.Statement.Insert;
import io.millrace.sql.syntax.Statement.InsertSource;
import io.millrace.sql.syntax.Statement.InsertTarget;
import io.millrace.sql.syntax.Statement.KillMode;
import io.millrace.sql.syntax.Statement.KillTarget;
import io.millrace.sql.syntax.Statement.ShowFilter;
import io.millrace.sql.syntax.Statement.ShowSubject;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Statements that are no DDL, and the clauses around any statement. Owned by one parse. */
final class StatementReader {

    private final TreeReader tree;
    private final DdlReader ddl;
    private final JobReader jobs;

    StatementReader(TreeReader tree) {
        this.tree = tree;
        ddl = new DdlReader(tree);
        jobs = new JobReader(tree);
    }

    ParsedStatement read(QueryContext context, int dataOffset) {
        Statement statement = statement(context.statement());
        List<Setting> settings = new ArrayList<>(ddl.querySettings());
        settings.addAll(jobs.querySettings());
        if (context.statement() instanceof UpdateSetContext) {
            // It is ALTER TABLE … UPDATE, but the next query on any live node must see the new values.
            settings.addFirst(new Setting("mutations_sync", Literal.IntegerLiteral.of(3)));
        }
        ParsedStatement parsed = SystemReader
                .withOwnSettings(withOutput(statement, context.outputClause(), settings, dataOffset));
        return context.statement() instanceof SystemContext system && parsed.format() == null
                ? new ParsedStatement(parsed.statement(), SystemReader.formatOf(system).orElse(null), parsed.settings(),
                        parsed.dataOffset())
                : parsed;
    }

    /** @param earlier settings that those of the clauses override */
    static ParsedStatement withOutput(Statement statement, List<OutputClauseContext> clauses, List<Setting> earlier,
            int dataOffset) {
        String format = null;
        List<Setting> settings = new ArrayList<>(earlier);
        for (OutputClauseContext clause : clauses) {
            switch (clause) {
                case OutputFormatContext output -> {
                    SyntaxErrors.refuseSecond(format, "FORMAT");
                    format = TreeReader.identifier(output.identifier());
                }
                case OutputSettingsContext output -> settings.addAll(TreeReader.settings(output.settingList()));
                default -> throw LiteralReader.unknown(clause);
            }
        }
        return new ParsedStatement(statement, format, settings, dataOffset);
    }

    private Statement statement(StatementContext context) {
        return switch (context) {
            case SelectStatementContext select ->
                new Statement.SelectStatement(tree.queries().union(select.selectUnion()));
            case InsertStatementContext insert -> insert(insert.insert());
            case UseContext use -> new Statement.Use(TreeReader.identifier(use.identifier()));
            case SetContext set -> new Statement.SetSettings(TreeReader.settings(set.settingList()));
            case DescribeContext describe -> new Statement.Describe(describe.tableItem() == null
                    ? new FromItem.QuerySource(tree.queries().union(describe.selectUnion()), null)
                    : tree.queries().table(describe.tableItem()));
            case CheckTableContext check -> new Statement.CheckTable(tree.name(check.qualifiedName()),
                    check.partChoice() == null ? null : new PartitionCommandReader(tree).parts(check.partChoice()));
            case ExistsContext exists -> new Statement.Exists(
                    exists.VIEW() != null ? EntityKind.VIEW
                            : exists.DATABASE() != null ? EntityKind.DATABASE
                                    : exists.DICTIONARY() != null ? EntityKind.DICTIONARY : EntityKind.TABLE,
                    tree.name(exists.qualifiedName()), exists.TEMPORARY() != null);
            case ExplainContext explain -> new Statement.Explain(
                    explain.explainKind() == null ? ExplainKind.PLAN
                            : ExplainKind.valueOf(explain.explainKind().getText().toUpperCase(Locale.ROOT)),
                    TreeReader.settings(explain.settingList()), statement(explain.statement()));
            case KillContext kill -> new Statement.Kill(kill.QUERY() != null ? KillTarget.QUERY : KillTarget.MUTATION,
                    DdlReader.cluster(kill.onCluster()), tree.expressions().aliased(kill.aliasedExpression()),
                    kill.SYNC() != null ? KillMode.SYNC : kill.TEST() != null ? KillMode.TEST : KillMode.ASYNC);
            case AboutBackupsContext about -> new BackupClauseReader(tree).read(about.backupStatement());
            case AboutJobContext about -> jobs.read(about.jobStatement());
            case SystemContext system -> SystemReader.read(system);
            case ShowTablesContext show -> new Statement.ShowTables(TreeReader.identifierOrNull(show.identifier()),
                    show.FULL() != null, show.TEMPORARY() != null, filter(show.showFilter()));
            case ShowDatabasesContext show -> new Statement.ShowDatabases(filter(show.showFilter()));
            case ShowCreateContext show -> new Statement.ShowCreate(
                    show.TABLE() != null ? EntityKind.TABLE
                            : show.VIEW() != null ? EntityKind.VIEW
                                    : show.DATABASE() != null ? EntityKind.DATABASE : null,
                    tree.name(show.qualifiedName()));
            case ShowColumnsContext show -> {
                QualifiedName table = tree.name(show.qualifiedName());
                String database = TreeReader.identifierOrNull(show.identifier());
                yield new Statement.ShowColumns(
                        database == null ? table : QualifiedName.of(database, table.name()), show.FULL() != null,
                        filter(show.showFilter()));
            }
            case ShowDictionariesContext show -> new Statement.ShowOther(ShowSubject.DICTIONARIES,
                    TreeReader.identifierOrNull(show.identifier()), filter(show.showFilter()));
            case ShowChangedSettingsContext show ->
                new Statement.ShowOther(ShowSubject.CHANGED_SETTINGS, filter(show.showFilter()));
            case ShowNamedContext show ->
                new Statement.ShowOther(show.SETTING() == null ? ShowSubject.CLUSTER : ShowSubject.SETTING,
                        show.STRING() == null ? TreeReader.identifier(show.identifier())
                                : LiteralReader.text(show.STRING().getText()),
                        null);
            case ShowIndexesContext show -> ShowIndexReader.read(show, tree);
            case ShowOtherContext show -> new Statement.ShowOther(
                    Stream.of(ShowSubject.PROCESSLIST, ShowSubject.FUNCTIONS, ShowSubject.SETTINGS, ShowSubject.ENGINES,
                            ShowSubject.CLUSTERS, ShowSubject.MERGES)
                            .filter(subject -> subject.name().equalsIgnoreCase(show.identifier().getText()))
                            .findAny()
                            .orElseThrow(() -> SyntaxErrors.notSupported(
                                    "SHOW " + show.identifier().getText().toUpperCase(Locale.ROOT))),
                    filter(show.showFilter()));
            default -> ddl.read(context);
        };
    }

    private @Nullable ShowFilter filter(@Nullable ShowFilterContext context) {
        if (context == null) {
            return null;
        }
        return new ShowFilter(context.STRING() == null ? null : LiteralReader.text(context.STRING().getText()),
                context.NOT() != null, context.ILIKE() != null,
                tree.expressions().orNull(context.aliasedExpression()),
                context.expression() == null ? null : tree.expressions().read(context.expression()));
    }

    private Insert insert(InsertContext context) {
        InsertTarget target = context.functionCall() != null
                ? new InsertTarget.TableFunction(tree.expressions().primaries().call(context.functionCall()))
                : new InsertTarget.Table(tree.name(context.qualifiedName()));
        List<String> columns = new ArrayList<>();
        // The grammar takes f(arguments) (columns) for a call with parameters.
        if (target instanceof InsertTarget.TableFunction(var call) && !call.parameters().isEmpty()
                && call.arguments().stream().allMatch(Expression.Identifier.class::isInstance)) {
            call.arguments().forEach(column -> columns.add(((Expression.Identifier) column).joined()));
            target = new InsertTarget.TableFunction(Expression.FunctionCall.of(call.name(), call.parameters()));
        }
        List<String> except = new ArrayList<>();
        List<InsertColumnContext> written = context.insertColumns() == null ? List.of()
                : context.insertColumns().insertColumn();
        for (InsertColumnContext column : written) {
            List<String> names = column.columnName().stream().map(TreeReader::columnName).toList();
            if (column.STAR() == null) {
                columns.addAll(names);
            } else if (written.size() > 1) {
                throw SyntaxErrors.notSupported("An asterisk beside other columns of an INSERT");
            } else {
                except.addAll(names);
            }
        }
        InsertSource source = switch (context.insertSource()) {
            case InsertValuesContext values -> new InsertSource.InlineData("Values");
            case InsertFormatContext format -> new InsertSource.InlineData(TreeReader.identifier(format.identifier()));
            case InsertSelectContext select -> new InsertSource.FromQuery(tree.queries().union(select.selectUnion()));
            default -> throw LiteralReader.unknown(context.insertSource());
        };
        Expression partitionBy = context.expression() == null ? null : tree.expressions().read(context.expression());
        return new Insert(target, partitionBy, columns, except, context.settingsClause() == null ? List.of()
                : TreeReader.settings(context.settingsClause().settingList()), source);
    }
}
