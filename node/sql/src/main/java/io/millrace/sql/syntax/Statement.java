package io.millrace.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a client sends. Immutable. Its FORMAT and trailing SETTINGS are in {@link ParsedStatement}. */
public sealed interface Statement
        permits Statement.SelectStatement, Statement.Insert, Statement.Use, Statement.SetSettings,
        Statement.ShowTables, Statement.ShowDatabases, Statement.ShowCreate, Statement.ShowColumns,
        Statement.ShowOther, Statement.Describe, Statement.Exists, Statement.CheckTable, Statement.Explain,
        Statement.Kill, Statement.AboutBackups, Statement.SetRole, Statement.CheckGrant, ShowAccess, JobStatement,
        Statement.SystemCommand, DdlStatement {

    record SelectStatement(Query query) implements Statement {}

    /**
     * The head of an INSERT.
     *
     * @param partitionBy only for a table function
     * @param columns empty: all columns that can be inserted
     * @param exceptColumns of {@code (* EXCEPT (a, b))}; then {@code columns} is empty
     */
    record Insert(InsertTarget target, @Nullable Expression partitionBy, List<String> columns,
            List<String> exceptColumns, List<Setting> settings, InsertSource source) implements Statement {
        public Insert {
            columns = List.copyOf(columns);
            exceptColumns = List.copyOf(exceptColumns);
            settings = List.copyOf(settings);
        }
    }

    sealed interface InsertTarget {

        record Table(QualifiedName name) implements InsertTarget {}

        record TableFunction(Expression.FunctionCall call) implements InsertTarget {}
    }

    sealed interface InsertSource {

        /** {@code VALUES} is the format {@code Values}. The bytes are {@link ParsedStatement#dataOffset()} onwards. */
        record InlineData(String format) implements InsertSource {}

        record FromQuery(Query query) implements InsertSource {}
    }

    record Use(String database) implements Statement {}

    record SetSettings(List<Setting> settings) implements Statement {
        public SetSettings {
            settings = List.copyOf(settings);
        }
    }

    /** @param roles null for DEFAULT */
    record SetRole(@Nullable RoleSet roles) implements Statement {}

    record CheckGrant(List<AccessStatement.GrantElement> elements) implements Statement {
        public CheckGrant {
            elements = List.copyOf(elements);
        }
    }

    /** @param database null: the current one */
    record ShowTables(@Nullable String database, boolean full, boolean temporary,
            @Nullable ShowFilter filter) implements Statement {}

    record ShowDatabases(@Nullable ShowFilter filter) implements Statement {}

    /** SHOW CREATE; {@code kind} is null if none was written, which means a table or view. */
    record ShowCreate(@Nullable EntityKind kind, QualifiedName name) implements Statement {}

    record ShowColumns(QualifiedName table, boolean full, @Nullable ShowFilter filter) implements Statement {}

    /** @param name of the SETTING or CLUSTER, or the database of DICTIONARIES */
    record ShowOther(ShowSubject subject, @Nullable String name, @Nullable ShowFilter filter) implements Statement {
        public ShowOther(ShowSubject subject, @Nullable ShowFilter filter) {
            this(subject, null, filter);
        }
    }

    enum ShowSubject {
        PROCESSLIST, FUNCTIONS, SETTINGS, CHANGED_SETTINGS, SETTING, ENGINES, DICTIONARIES, CLUSTERS, CLUSTER, MERGES
    }

    /**
     * {@code [NOT] LIKE 'pattern'} or {@code WHERE condition}, and LIMIT.
     *
     * @param pattern null without LIKE
     */
    record ShowFilter(@Nullable String pattern, boolean negated, boolean caseInsensitive,
            @Nullable Expression where, @Nullable Expression limit) {}

    /** DESCRIBE of a table, a table function or a query. */
    record Describe(FromItem source) implements Statement {}

    record Exists(EntityKind kind, QualifiedName name, boolean temporary) implements Statement {}

    record Explain(ExplainKind kind, List<Setting> settings, Statement statement) implements Statement {
        public Explain {
            settings = List.copyOf(settings);
        }
    }

    enum ExplainKind {
        AST, SYNTAX, PLAN, PIPELINE, ESTIMATE
    }

    /** KILL QUERY or KILL MUTATION. */
    record Kill(KillTarget target, @Nullable String cluster, Expression where, KillMode mode) implements Statement {}

    enum KillTarget {
        QUERY, MUTATION
    }

    enum KillMode {
        SYNC, ASYNC, TEST
    }

    /**
     * SYSTEM.
     *
     * @param target the table, or what else the command names; null if none was written
     * @param argument a text in quotes ({@code DROP REPLICA 'r'}), or null
     * @param modifiers further words in upper case: {@code STRICT}, {@code LIGHTWEIGHT}
     * @param seek null unless the command is {@code SEEK}
     * @param rebalance null unless the command is {@code START SHARD REBALANCE}
     */
    record SystemCommand(SystemAction action, @Nullable QualifiedName target, @Nullable String argument,
            @Nullable String cluster, List<String> modifiers, @Nullable SeekClause seek,
            @Nullable RebalanceClause rebalance) implements Statement {
        public SystemCommand {
            modifiers = List.copyOf(modifiers);
            if ((action == SystemAction.START_SHARD_REBALANCE) != (rebalance != null)) {
                throw new IllegalArgumentException("action=" + action + " rebalance=" + rebalance);
            }
        }

        /** Any command but {@code START SHARD REBALANCE}. */
        public SystemCommand(SystemAction action, @Nullable QualifiedName target, @Nullable String argument,
                @Nullable String cluster, List<String> modifiers, @Nullable SeekClause seek) {
            this(action, target, argument, cluster, modifiers, seek, null);
        }

        public SystemCommand withoutCluster() {
            return new SystemCommand(action, target, argument, null, modifiers, seek, rebalance);
        }

        /** For messages: {@code SYSTEM SYNC REPLICA}. */
        public String title() {
            return "SYSTEM " + action.words();
        }
    }

    /** What DDL speaks about. A materialized view is a {@code VIEW} here, unless the statement says otherwise. */
    enum EntityKind {
        DICTIONARY,
        TABLE, VIEW, DATABASE
    }

    /** A statement with the place of a backup. It may have keys and a password. */
    sealed interface AboutBackups extends Statement {
        BackupClause clause();
    }

    record Backup(List<BackupElement> elements, @Nullable String cluster, BackupClause clause) implements AboutBackups {
        public Backup {
            elements = List.copyOf(elements);
        }
    }

    record Restore(List<BackupElement> elements, @Nullable String cluster,
            BackupClause clause) implements AboutBackups {
        public Restore {
            elements = List.copyOf(elements);
        }
    }

    /** Lists the backups below a place. */
    record ShowBackups(BackupClause clause) implements AboutBackups {}

    record CheckBackup(BackupClause clause) implements AboutBackups {}

    record DropBackup(boolean ifExists, BackupClause clause) implements AboutBackups {}

    /** @param parts null for all */
    record CheckTable(QualifiedName name, PartitionCommand.@Nullable Parts parts) implements Statement {}
}
