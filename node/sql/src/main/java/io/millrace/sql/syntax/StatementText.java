package io.millrace.sql.syntax;

import io.millrace.sql.syntax.Statement.Insert;
import io.millrace.sql.syntax.Statement.InsertSource;
import io.millrace.sql.syntax.Statement.InsertTarget;
import io.millrace.sql.syntax.Statement.KillMode;
import io.millrace.sql.syntax.Statement.KillTarget;
import io.millrace.sql.syntax.Statement.ShowFilter;
import io.millrace.sql.syntax.Statement.SystemCommand;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes statements that are no DDL. Owned by one call of {@link SqlText}. */
final class StatementText {

    private final TextWriter out;
    private final QueryText queries;

    StatementText(TextWriter out) {
        this.out = out;
        queries = new QueryText(out);
    }

    void write(Statement statement) {
        switch (statement) {
            case Statement.SelectStatement select -> queries.write(select.query());
            case Insert insert -> insert(insert);
            case Statement.Use use -> out.text("USE ").text(SqlText.identifier(use.database()));
            case Statement.SetSettings set -> {
                out.text("SET ");
                queries.settingList(set.settings());
            }
            case Statement.ShowTables show -> {
                out.text("SHOW ")
                        .text(show.full() ? "FULL " : "")
                        .text(show.temporary() ? "TEMPORARY " : "")
                        .text("TABLES");
                if (show.database() != null) {
                    out.text(" FROM ").text(SqlText.identifier(show.database()));
                }
                filter(show.filter());
            }
            case Statement.ShowDatabases show -> {
                out.text("SHOW DATABASES");
                filter(show.filter());
            }
            case Statement.ShowCreate show -> out.text("SHOW CREATE ")
                    .text(show.kind() == null ? "" : show.kind().name() + " ")
                    .text(SqlText.name(show.name()));
            case Statement.ShowColumns show -> {
                out.text("SHOW ")
                        .text(show.full() ? "FULL " : "")
                        .text("COLUMNS FROM ")
                        .text(SqlText.name(show.table()));
                filter(show.filter());
            }
            case Statement.ShowOther show -> {
                out.text("SHOW ").text(show.subject().name().replace('_', ' '));
                if (show.name() != null) {
                    out.text(show.subject() == Statement.ShowSubject.DICTIONARIES ? " FROM " : " ")
                            .text(SqlText.identifier(show.name()));
                }
                filter(show.filter());
            }
            case Statement.Describe describe -> {
                out.text("DESCRIBE TABLE");
                if (describe.source() instanceof FromItem.QuerySource) {
                    out.line();
                } else {
                    out.text(" ");
                }
                queries.source(describe.source());
            }
            case Statement.CheckTable check -> {
                out.text("CHECK TABLE ").text(SqlText.name(check.name()));
                if (check.parts() != null) {
                    new DdlText(out, queries).parts(" ", check.parts());
                }
            }
            case Statement.Exists exists -> out.text("EXISTS ")
                    .text(exists.temporary() ? "TEMPORARY " : "")
                    .text(exists.kind().name())
                    .text(" ")
                    .text(SqlText.name(exists.name()));
            case Statement.Explain explain -> explain(explain);
            case Statement.Kill kill -> kill(kill);
            case Statement.AboutBackups about -> new BackupText(out, queries).write(about);
            case Statement.SetRole set -> new AccessText(out, queries).write(set);
            case Statement.CheckGrant check -> out.text("CHECK GRANT ").text(GrantText.of(check.elements()));
            case ShowAccess show -> new AccessText(out, queries).write(show);
            case SystemCommand command -> system(command);
            case JobStatement job -> job(job);
            case DdlStatement ddl -> new DdlText(out, queries).write(ddl);
        }
    }

    private void filter(@Nullable ShowFilter filter) {
        if (filter == null) {
            return;
        }
        if (filter.pattern() != null) {
            out.text(filter.negated() ? " NOT" : "")
                    .text(filter.caseInsensitive() ? " ILIKE " : " LIKE ")
                    .text(SqlText.string(filter.pattern()));
        }
        queries.expressions().clause(" WHERE ", filter.where());
        queries.expressions().clause(" LIMIT ", filter.limit());
    }

    private void explain(Statement.Explain explain) {
        out.text("EXPLAIN");
        if (explain.kind() != Statement.ExplainKind.PLAN) {
            out.text(" ").text(explain.kind().name());
        }
        if (!explain.settings().isEmpty()) {
            out.text(" ");
            queries.settingList(explain.settings());
        }
        out.line();
        write(explain.statement());
    }

    private void job(JobStatement statement) {
        DdlText ddl = new DdlText(out, queries);
        switch (statement) {
            case JobStatement.Rebuild rebuild -> {
                out.text("REBUILD TABLE " + SqlText.name(rebuild.table()));
                for (DdlStatement.ColumnDefinition column : rebuild.columns()) {
                    out.line().text("MODIFY COLUMN ");
                    ddl.column(column);
                }
                ddl.storage(rebuild.storage());
            }
            case JobStatement.EndRebuild end ->
                out.text("REBUILD TABLE " + SqlText.name(end.table()) + (end.isRollback() ? " ROLLBACK" : " COMMIT"));
            case JobStatement.Reprocess reprocess -> {
                out.text("REPROCESS VIEW " + SqlText.name(reprocess.view()) + " ");
                out.joined(reprocess.partitions(), partition -> ddl.partition("", partition));
                out.text(reprocess.isCascade() ? " CASCADE" : "");
            }
            case JobStatement.Cancel cancel -> out.text("CANCEL JOB " + SqlText.string(cancel.id()));
        }
    }

    private void kill(Statement.Kill kill) {
        out.text("KILL ").text(kill.target().name());
        out.onCluster(kill.cluster());
        queries.expressions().clause(" WHERE ", kill.where());
        if (kill.mode() != KillMode.ASYNC || kill.target() == KillTarget.MUTATION) {
            out.text(" ").text(kill.mode().name());
        }
    }

    private void insert(Insert insert) {
        out.text("INSERT INTO ");
        switch (insert.target()) {
            case InsertTarget.Table table -> out.text(SqlText.name(table.name()));
            case InsertTarget.TableFunction function -> {
                out.text("FUNCTION ");
                queries.expressions().write(function.call());
            }
        }
        if (insert.partitionBy() != null) {
            out.text(" PARTITION BY ");
            queries.expressions().write(insert.partitionBy());
        }
        List<String> names = insert.columns().isEmpty() ? insert.exceptColumns() : insert.columns();
        if (!names.isEmpty()) {
            String list = String.join(", ", names.stream().map(SqlText::columnName).toList());
            out.text(insert.columns().isEmpty() ? " (* EXCEPT (" + list + "))" : " (" + list + ")");
        }
        if (!insert.settings().isEmpty()) {
            queries.settings(insert.settings());
            out.line();
        } else {
            out.text(" ");
        }
        switch (insert.source()) {
            case InsertSource.InlineData data -> out.text("FORMAT ").text(data.format());
            case InsertSource.FromQuery query -> queries.write(query.query());
        }
    }

    private void system(SystemCommand command) {
        out.text(command.title());
        out.onCluster(command.cluster());
        boolean textFirst = command.argument() != null && command.action().words().startsWith("DROP");
        if (textFirst && command.argument() != null) {
            out.text(" ").text(SqlText.string(command.argument()));
        }
        if (textFirst) {
            command.modifiers().forEach(modifier -> out.text(" ").text(modifier));
        }
        if (command.target() != null) {
            out.text(" ")
                    .text(command.modifiers().contains("ZKPATH") ? SqlText.string(command.target().name())
                            : SqlText.name(command.target()));
        }
        if (command.seek() != null) {
            out.text(" ").text(command.seek().text());
        }
        if (command.rebalance() != null) {
            out.text(command.rebalance().text());
            queries.settings(command.rebalance().settings());
        }
        if (!textFirst) {
            if (command.argument() != null) {
                out.text(" ").text(SqlText.string(command.argument()));
            }
            command.modifiers().forEach(modifier -> out.text(" ").text(modifier));
        }
    }
}
