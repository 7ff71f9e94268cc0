package io.millrace.sql.syntax;

import io.millrace.sql.syntax.AlterAction.Place;
import io.millrace.sql.syntax.DdlStatement.PartitionChoice;
import org.jspecify.annotations.Nullable;

/** Writes the commands of ALTER TABLE. Owned by one call of {@link SqlText}. */
final class AlterText {

    private final TextWriter out;
    private final QueryText queries;
    private final DdlText ddl;

    AlterText(TextWriter out, QueryText queries, DdlText ddl) {
        this.out = out;
        this.queries = queries;
        this.ddl = ddl;
    }

    void write(AlterAction action) {
        out.text("(");
        switch (action) {
            case AlterAction.AddColumn add -> {
                out.text("ADD COLUMN ").text(DdlText.ifNotExists(add.ifNotExists()));
                ddl.column(add.column());
                place(add.place());
            }
            case AlterAction.DropColumn drop -> column("DROP COLUMN ", drop.ifExists(), drop.column());
            case AlterAction.ClearColumn clear -> {
                column("CLEAR COLUMN ", clear.ifExists(), clear.column());
                in(clear.partition());
            }
            case AlterAction.ModifyColumn modify -> {
                out.text("MODIFY COLUMN ").text(DdlText.ifExists(modify.ifExists()));
                ddl.column(modify.column());
                place(modify.place());
            }
            case AlterAction.RemoveColumnProperty remove -> {
                out.text("MODIFY COLUMN ").text(DdlText.ifExists(remove.ifExists()));
                out.text(SqlText.quotedIdentifier(remove.column()) + " REMOVE " + remove.property());
            }
            case AlterAction.RenameColumn rename -> {
                column("RENAME COLUMN ", rename.ifExists(), rename.from());
                out.text(" TO ").text(SqlText.columnName(rename.to()));
            }
            case AlterAction.CommentColumn comment -> {
                column("COMMENT COLUMN ", comment.ifExists(), comment.column());
                out.text(" ").text(SqlText.string(comment.comment()));
            }
            case AlterAction.ModifySetting modify -> {
                out.text("MODIFY SETTING ");
                queries.settingList(modify.settings());
            }
            case AlterAction.ResetSetting reset ->
                out.text("RESET SETTING " + AccessText.list(reset.names(), SqlText::identifier));
            case AlterAction.ModifyQuery modify -> {
                out.text("MODIFY QUERY").line();
                queries.write(modify.query());
            }
            case AlterAction.ModifyRefresh modify -> modify.refresh().write(out.text("MODIFY "), queries);
            case AlterAction.ModifySecurity modify -> out.text("MODIFY ").text(modify.security().text());
            case AlterAction.ModifyComment modify -> out.text("MODIFY COMMENT ").text(SqlText.string(modify.comment()));
            case AlterAction.ModifyOrderBy modify ->
                queries.expressions().clause("MODIFY ORDER BY ", modify.expression());
            case AlterAction.ModifyTtl modify -> {
                out.text("MODIFY ");
                ddl.ttl(modify.ttl());
            }
            case AlterAction.OfElement element -> element(element);
            case AlterAction.RemoveTtl _ -> out.text("REMOVE TTL");
            case AlterAction.MaterializeTtl materialize -> { out.text("MATERIALIZE TTL"); in(materialize.partition()); }
            case AlterAction.DropPart drop -> out.text("DROP PART ").text(SqlText.string(drop.name()));
            case AlterAction.DropPartition drop -> ddl.partition("DROP ", drop.partition());
            case AlterAction.OnPartition on -> command(on.command());
            case AlterAction.MaterializeColumn materialize -> {
                column("MATERIALIZE COLUMN ", false, materialize.column());
                in(materialize.partition());
            }
            case AlterAction.ApplyDeletedMask apply -> {
                out.text("APPLY DELETED MASK");
                in(apply.partition());
            }
            case AlterAction.DeleteRows delete -> {
                out.text("DELETE");
                in(delete.partition());
                queries.expressions().clause(" WHERE ", delete.where());
            }
            case AlterAction.UpdateRows update -> {
                out.text("UPDATE ");
                out.joined(update.assignments(), ddl::assignment);
                in(update.partition());
                queries.expressions().clause(" WHERE ", update.where());
            }
        }
        out.text(")");
    }

    private void element(AlterAction.OfElement action) {
        switch (action) {
            case AlterAction.AddIndex add -> {
                ddl.index(add.ifNotExists() ? "ADD INDEX IF NOT EXISTS " : "ADD INDEX ", add.index());
                place(add.place());
            }
            case AlterAction.AddConstraint add -> ddl.constraint(
                    add.ifNotExists() ? "ADD CONSTRAINT IF NOT EXISTS " : "ADD CONSTRAINT ", add.constraint());
            case AlterAction.DropIndex drop -> named("DROP INDEX ", drop.ifExists(), drop.name());
            case AlterAction.DropConstraint drop -> named("DROP CONSTRAINT ", drop.ifExists(), drop.name());
            case AlterAction.AddProjection add -> {
                ddl.projection(add.ifNotExists() ? "ADD PROJECTION IF NOT EXISTS " : "ADD PROJECTION ",
                        add.projection());
                place(add.place());
            }
            case AlterAction.DropProjection drop -> named("DROP PROJECTION ", drop.ifExists(), drop.name());
            case AlterAction.Rewrite rewrite -> {
                named((rewrite.clears() ? "CLEAR " : "MATERIALIZE ")
                        + (rewrite instanceof AlterAction.RewriteIndex ? "INDEX " : "PROJECTION "),
                        rewrite.ifExists(), rewrite.name());
                in(rewrite.partition());
            }
        }
    }

    private void named(String command, boolean ifExists, String name) {
        out.text(command).text(DdlText.ifExists(ifExists)).text(SqlText.identifier(name));
    }

    private void column(String command, boolean ifExists, String column) {
        out.text(command).text(DdlText.ifExists(ifExists)).text(SqlText.columnName(column));
    }

    private void place(@Nullable Place place) {
        switch (place) {
            case Place.First first -> out.text(" FIRST");
            case Place.After after -> out.text(" AFTER ").text(SqlText.columnName(after.column()));
            case null -> {
                // At the end.
            }
        }
    }

    private void command(PartitionCommand command) {
        switch (command) {
            case PartitionCommand.Detach detach -> ddl.parts("DETACH ", detach.parts());
            case PartitionCommand.Attach attach -> ddl.parts("ATTACH ", attach.parts());
            case PartitionCommand.DropDetached drop -> ddl.parts("DROP DETACHED ", drop.parts());
            case PartitionCommand.AttachFrom attach ->
                withTable("ATTACH ", attach.partition(), " FROM ", attach.source());
            case PartitionCommand.ReplaceFrom replace ->
                withTable("REPLACE ", replace.partition(), " FROM ", replace.source());
            case PartitionCommand.MoveTo move -> withTable("MOVE ", move.partition(), " TO TABLE ", move.target());
            case PartitionCommand.MoveToStorage move -> {
                ddl.parts("MOVE ", move.parts());
                out.text(move.isVolume() ? " TO VOLUME " : " TO DISK ").text(SqlText.string(move.name()));
            }
            case PartitionCommand.Freeze freeze -> {
                backup("FREEZE", freeze.partition());
                out.text(freeze.name().isEmpty() ? "" : " WITH NAME " + SqlText.string(freeze.name()));
            }
            case PartitionCommand.Unfreeze unfreeze -> {
                backup("UNFREEZE", unfreeze.partition());
                out.text(" WITH NAME ").text(SqlText.string(unfreeze.name()));
            }
        }
    }

    private void withTable(String command, PartitionChoice partition, String direction, QualifiedName table) {
        ddl.partition(command, partition);
        out.text(direction).text(SqlText.name(table));
    }

    private void backup(String command, PartitionChoice partition) {
        out.text(command);
        ddl.partition(" ", partition == PartitionChoice.All.ALL ? null : partition);
    }

    private void in(@Nullable PartitionChoice partition) {
        ddl.partition(" IN ", partition);
    }
}
