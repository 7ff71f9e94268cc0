package io.millrace.database.statement.need;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.sql.access.Need;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.PartitionCommand;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SyntaxTrees;
import java.util.List;
import java.util.stream.Stream;

/**
 * The grants for the commands of ALTER TABLE, for one table. UPDATE and DELETE affect only the rows that a row policy allows. Other
 * commands that change rows or evaluate something on them require a user who sees all rows.
 */
record AlterNeeds(QualifiedName table, RequestScope scope) {
    static void check(QualifiedName name, List<AlterAction> actions, RequestScope scope) {
        for (AlterAction action : actions) {
            boolean changesRows = action instanceof AlterAction.UpdateRows || action instanceof AlterAction.DeleteRows;
            for (QualifiedName table : changesRows ? holdersOfRows(name, scope) : List.of(name)) {
                new AlterNeeds(table, scope).check(action);
            }
        }
    }

    /** A view with TO passes some changes of rows on to its target. */
    static List<QualifiedName> holdersOfRows(QualifiedName name, RequestScope scope) {
        return Stream.concat(Stream.of(name),
                scope.entry(name).filter(view -> view.innerTable().isEmpty()).flatMap(TableEntry::target).stream())
                .toList();
    }

    private void check(AlterAction action) {
        switch (action) {
            case AlterAction.AddColumn a -> {
                onColumn(Privilege.ALTER_ADD_COLUMN, a.column().name());
                stores(expressionsOf(a.column()));
            }
            case AlterAction.ModifyColumn a -> {
                onAllRows(Privilege.ALTER_MODIFY_COLUMN, a.column().name());
                if (a.column().type() != null) { // an error shows the value that does not fit
                    onColumn(Privilege.SELECT, a.column().name());
                }
                stores(expressionsOf(a.column()));
            }
            case AlterAction.RemoveColumnProperty a -> onAllRows(Privilege.ALTER_MODIFY_COLUMN, a.column());
            case AlterAction.DropColumn a -> onAllRows(Privilege.ALTER_DROP_COLUMN, a.column());
            case AlterAction.ClearColumn a -> writesDefault(Privilege.ALTER_CLEAR_COLUMN, a.column());
            case AlterAction.RenameColumn a -> {
                onAllRows(Privilege.ALTER_RENAME_COLUMN, a.from());
                // The new name must not show what the old one hid.
                if (scope.principal()
                        .may(new Need(Privilege.SELECT,
                                GrantTarget.column(scope.databaseOf(table), table.name(), a.to())))) {
                    onColumn(Privilege.SELECT, a.from());
                }
            }
            case AlterAction.CommentColumn a -> onColumn(Privilege.ALTER_COMMENT_COLUMN, a.column());
            case AlterAction.MaterializeColumn a -> writesDefault(Privilege.ALTER_MATERIALIZE_COLUMN, a.column());
            case AlterAction.ModifySetting a -> settings(a.settings());
            case AlterAction.ResetSetting a ->
                settings(a.names().stream().map(name -> new Setting(name, null)).toList());
            case AlterAction.ModifyQuery _ -> scope.require(table, Privilege.ALTER_VIEW_MODIFY_QUERY);
            case AlterAction.ModifyRefresh _ -> scope.require(table, Privilege.ALTER_VIEW_MODIFY_REFRESH);
            case AlterAction.ModifySecurity _ -> scope.require(table, Privilege.ALTER_VIEW_MODIFY_SQL_SECURITY);
            case AlterAction.ModifyComment _ -> scope.require(table, Privilege.ALTER_MODIFY_COMMENT);
            case AlterAction.ModifyOrderBy a -> {
                onAllRows(Privilege.ALTER_ORDER_BY);
                stores(List.of(a.expression()));
            }
            case AlterAction.ModifyTtl a -> {
                onAllRows(Privilege.ALTER_TTL);
                stores(a.ttl().stream().flatMap(AlterNeeds::expressionsOf).toList());
            }
            case AlterAction.RemoveTtl _ -> scope.require(table, Privilege.ALTER_TTL);
            case AlterAction.MaterializeTtl _ -> onAllRows(Privilege.ALTER_MATERIALIZE_TTL);
            case AlterAction.DropPart _,AlterAction.DropPartition _ -> onAllRows(Privilege.ALTER_DELETE);
            case AlterAction.ApplyDeletedMask _ -> scope.require(table, Privilege.ALTER_DELETE);
            case AlterAction.OnPartition a -> check(a.command());
            case AlterAction.DeleteRows a -> {
                scope.require(table, Privilege.ALTER_DELETE);
                mutates(List.of(a.where()));
            }
            case AlterAction.UpdateRows a -> {
                scope.requireColumns(table, Privilege.ALTER_UPDATE,
                        a.assignments().stream().map(AlterAction.Assignment::column).toList());
                mutates(List.of(a.assignments(), a.where()));
            }
            case AlterAction.AddIndex a -> {
                scope.require(table, Privilege.ALTER_ADD_INDEX);
                stores(List.of(a.index().expression()));
            }
            case AlterAction.DropIndex _ -> scope.require(table, Privilege.ALTER_DROP_INDEX);
            case AlterAction.RewriteIndex a ->
                scope.require(table, a.clears() ? Privilege.ALTER_CLEAR_INDEX : Privilege.ALTER_MATERIALIZE_INDEX);
            case AlterAction.AddProjection a -> {
                scope.require(table, Privilege.ALTER_ADD_PROJECTION);
                stores(List.of(SyntaxTrees.components(a.projection().select()), a.projection().orderBy()));
            }
            case AlterAction.DropProjection _ -> scope.require(table, Privilege.ALTER_DROP_PROJECTION);
            case AlterAction.RewriteProjection a -> scope.require(table,
                    a.clears() ? Privilege.ALTER_CLEAR_PROJECTION : Privilege.ALTER_MATERIALIZE_PROJECTION);
            case AlterAction.AddConstraint a -> {
                scope.require(table, Privilege.ALTER_ADD_CONSTRAINT);
                stores(List.of(a.constraint().condition()));
            }
            case AlterAction.DropConstraint _ -> scope.require(table, Privilege.ALTER_DROP_CONSTRAINT);
        }
    }

    private void check(PartitionCommand command) {
        switch (command) {
            case PartitionCommand.Detach _,PartitionCommand.DropDetached _ -> onAllRows(Privilege.ALTER_DELETE);
            case PartitionCommand.Attach _ -> onAllRows(Privilege.INSERT);
            case PartitionCommand.AttachFrom c -> {
                scope.requireWhole(c.source());
                scope.require(table, Privilege.INSERT, Privilege.ALTER_DELETE);
            }
            case PartitionCommand.ReplaceFrom c -> {
                scope.requireWhole(c.source());
                onAllRows(Privilege.INSERT, Privilege.ALTER_DELETE);
            }
            case PartitionCommand.MoveTo c -> {
                scope.require(table, Privilege.ALTER_MOVE_PARTITION);
                scope.require(c.target(), Privilege.INSERT);
                scope.requireWhole(table);
            }
            case PartitionCommand.MoveToStorage _ -> onAllRows(Privilege.ALTER_MOVE_PARTITION);
            case PartitionCommand.Freeze _ -> {
                scope.require(table, Privilege.ALTER_FREEZE_PARTITION);
                scope.requireWhole(table);
            }
            case PartitionCommand.Unfreeze _ -> scope.require(table, Privilege.ALTER_FREEZE_PARTITION);
        }
    }

    private void onColumn(Privilege privilege, String column) {
        scope.requireColumns(table, privilege, List.of(column));
    }

    private void onAllRows(Privilege privilege, String column) {
        onColumn(privilege, column);
        scope.requireUnfiltered(table);
    }

    private void onAllRows(Privilege... privileges) {
        scope.require(table, privileges);
        scope.requireUnfiltered(table);
    }

    /** @param name of a column, or of a nested table */
    private void writesDefault(Privilege privilege, String name) {
        onAllRows(privilege, name);
        stores(scope.entry(table)
                .stream()
                .flatMap(entry -> entry.columns().stream())
                .filter(column -> (column.name() + ".").startsWith(name + "."))
                .flatMap(column -> Stream.ofNullable(column.written().defaultExpression()))
                .toList());
    }

    /** @param changed one that is reset has no value */
    private void settings(List<Setting> changed) {
        scope.require(table, Privilege.ALTER_SETTINGS);
        scope.entry(table)
                .map(entry -> entry.innerTable().flatMap(scope::entry).orElse(entry))
                .ifPresent(entry -> EngineNeeds.alter(entry, changed, scope));
    }

    /** The node will evaluate these on every row, and their values or errors can be seen. */
    private void stores(List<?> expressions) {
        StoredExpressions.requireTables(expressions, scope);
        if (StoredExpressions.requireColumns(expressions, table, false, scope)) {
            scope.requireUnfiltered(table);
        }
    }

    /** Subqueries run as the principal. Only in a table with parts are they unable to read the changed row, and is a row filter applied. */
    private void mutates(List<?> expressions) {
        boolean hasParts = scope.entry(table).filter(entry -> entry.kind().has(TableKind.Feature.PARTS)).isPresent();
        var _ = StoredExpressions.requireColumns(expressions, table, !hasParts, scope);
        if (!hasParts) {
            scope.requireUnfiltered(table);
        }
    }

    private static List<Expression> expressionsOf(DdlStatement.ColumnDefinition column) {
        return Stream.concat(Stream.ofNullable(column.defaultExpression()), Stream.ofNullable(column.ttl())).toList();
    }

    private static Stream<Expression> expressionsOf(DdlStatement.TtlElement rule) {
        return Stream.of(Stream.of(rule.expression()), Stream.ofNullable(rule.where()), rule.groupBy().stream(),
                rule.assignments().stream().map(AlterAction.Assignment::value)).flatMap(each -> each);
    }
}
