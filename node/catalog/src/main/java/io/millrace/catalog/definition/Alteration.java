package io.millrace.catalog.definition;

import io.millrace.sql.syntax.AlterAction;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;

/** One command of ALTER TABLE on one entry. Pure. */
final class Alteration {
    private Alteration() {}

    /** @throws UserException when the command is invalid; NOT_IMPLEMENTED (48) by name for what this version lacks */
    static TableEntry apply(TableEntry table, AlterAction action) {
        return switch (action) {
            case AlterAction.AddColumn a -> ColumnAlteration.addColumn(table, a);
            case AlterAction.ModifyQuery a -> ClauseAlteration.modifyQuery(table, a.query());
            case AlterAction.ModifyRefresh a -> ClauseAlteration.modifyRefresh(table, a.refresh());
            case AlterAction.ModifySecurity a -> ClauseAlteration.modifySecurity(table, a.security());
            case AlterAction.CommentColumn a -> ColumnAlteration.commentColumn(table, a);
            case AlterAction.DropColumn a -> ColumnAlteration.dropColumn(table, a);
            case AlterAction.ClearColumn a -> throw unsupported("CLEAR COLUMN");
            case AlterAction.ModifyColumn a -> ColumnAlteration.modifyColumn(table, a);
            case AlterAction.RemoveColumnProperty a -> ColumnAlteration.removeProperty(table, a);
            case AlterAction.RenameColumn a -> ColumnAlteration.renameColumn(table, a);
            case AlterAction.ModifySetting a -> ClauseAlteration.modifySettings(table, a.settings());
            case AlterAction.ResetSetting a -> ClauseAlteration.resetSettings(table, a.names());
            case AlterAction.ModifyComment a ->
                TableEdits.withComment(table, a.comment().isEmpty() ? null : a.comment());
            case AlterAction.ModifyOrderBy a -> ClauseAlteration.modifyOrderBy(table, a.expression());
            case AlterAction.ModifyTtl a -> ClauseAlteration.withTtl(table, a.ttl());
            case AlterAction.OfElement a -> ElementAlteration.apply(table, a);
            case AlterAction.RemoveTtl a -> ClauseAlteration.removeTtl(table);
            case AlterAction.MaterializeTtl _,AlterAction.DropPart _,AlterAction.DropPartition _,AlterAction.OnPartition _ ->
                throw new UserException(ErrorCode.NOT_IMPLEMENTED, "A change of parts cannot be run from the DDL log");
            case AlterAction.DeleteRows a -> throw unsupported("DELETE");
            case AlterAction.MaterializeColumn a -> throw unsupported("MATERIALIZE COLUMN");
            case AlterAction.ApplyDeletedMask a -> throw unsupported("APPLY DELETED MASK");
            case AlterAction.UpdateRows a -> throw unsupported("UPDATE");
        };
    }

    static UserException unsupported(String what) {
        return new UserException(ErrorCode.NOT_IMPLEMENTED, "ALTER TABLE … " + what + " is not supported");
    }
}
