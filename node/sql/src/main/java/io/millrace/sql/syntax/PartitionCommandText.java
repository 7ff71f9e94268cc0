package io.millrace.sql.syntax;

import io.millrace.sql.syntax.DdlStatement.PartitionChoice;

/** Writes a {@link PartitionCommand}. */
record PartitionCommandText(TextWriter out, DdlText ddl) {
    void write(PartitionCommand command) {
        switch (command) {
            case PartitionCommand.Detach detach -> parts("DETACH ", detach.parts());
            case PartitionCommand.Attach attach -> parts("ATTACH ", attach.parts());
            case PartitionCommand.DropDetached drop -> parts("DROP DETACHED ", drop.parts());
            case PartitionCommand.AttachFrom attach ->
                withTable("ATTACH ", attach.partition(), " FROM ", attach.source());
            case PartitionCommand.ReplaceFrom replace ->
                withTable("REPLACE ", replace.partition(), " FROM ", replace.source());
            case PartitionCommand.MoveTo move -> withTable("MOVE ", move.partition(), " TO TABLE ", move.target());
            case PartitionCommand.MoveToStorage move -> {
                parts("MOVE ", move.parts());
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

    void parts(String command, PartitionCommand.Parts parts) {
        out.text(command);
        switch (parts) {
            case PartitionCommand.NamedPart part -> out.text("PART ").text(SqlText.string(part.name()));
            case PartitionCommand.InPartition in -> ddl.partition(in.partition());
        }
    }

    private void withTable(String command, PartitionChoice partition, String direction, QualifiedName table) {
        out.text(command);
        ddl.partition(partition);
        out.text(direction).text(SqlText.name(table));
    }

    private void backup(String command, PartitionChoice partition) {
        out.text(command);
        if (partition != PartitionChoice.All.ALL) {
            out.text(" ");
            ddl.partition(partition);
        }
    }
}
