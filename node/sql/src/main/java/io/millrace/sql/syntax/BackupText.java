package io.millrace.sql.syntax;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes the statements about backups, with their keys and passwords. */
record BackupText(TextWriter out, QueryText queries) {

    void write(Statement.AboutBackups statement) {
        switch (statement) {
            case Statement.Backup backup -> head("BACKUP ", backup.elements(), backup.cluster(), " TO ");
            case Statement.Restore restore -> head("RESTORE ", restore.elements(), restore.cluster(), " FROM ");
            case Statement.ShowBackups _ -> out.text("SHOW BACKUPS FROM ");
            case Statement.CheckBackup _ -> out.text("CHECK BACKUP ");
            case Statement.DropBackup drop -> out.text(drop.ifExists() ? "DROP BACKUP IF EXISTS " : "DROP BACKUP ");
        }
        BackupClause clause = statement.clause();
        place(clause.place());
        if (clause.base() != null) {
            out.text(" SETTINGS " + BackupClause.BASE + " = ");
            place(clause.base());
        }
        if (!clause.settings().isEmpty()) {
            out.text(clause.base() == null ? " SETTINGS " : ", ");
            queries.settingList(clause.settings());
        }
    }

    private void head(String verb, List<BackupElement> elements, @Nullable String cluster, String direction) {
        out.text(verb).joined(elements, this::element);
        out.onCluster(cluster);
        out.text(direction);
    }

    private void element(BackupElement element) {
        switch (element) {
            case BackupElement.Table table -> {
                renamed("TABLE ", SqlText.name(table.name()), SqlText.name(table.newName()));
                list(" PARTITION", table.partitions(), new DdlText(out, queries)::partitionValue);
            }
            case BackupElement.Database database -> {
                renamed("DATABASE ", SqlText.identifier(database.name()), SqlText.identifier(database.newName()));
                list(" EXCEPT TABLE", database.exceptTables(), name -> out.text(SqlText.identifier(name)));
            }
            case BackupElement.All all -> {
                out.text("ALL");
                list(" EXCEPT DATABASE", all.exceptDatabases(), name -> out.text(SqlText.identifier(name)));
                list(" EXCEPT TABLE", all.exceptTables(), name -> out.text(SqlText.name(name)));
            }
        }
    }

    private void renamed(String kind, String name, String newName) {
        out.text(kind).text(name).text(newName.equals(name) ? "" : " AS " + newName);
    }

    private <T> void list(String singular, List<T> items, Consumer<T> writer) {
        if (!items.isEmpty()) {
            out.text(singular).text(items.size() == 1 ? " " : "S ").joined(items, writer);
        }
    }

    private void place(BackupClause.Place place) {
        queries.expressions().list(SqlText.identifier(place.engine()) + "(", place.arguments(), ")");
    }
}
