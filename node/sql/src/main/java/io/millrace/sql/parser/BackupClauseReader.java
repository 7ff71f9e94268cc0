package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlParserGrammar.BackupAllContext;
import io.millrace.sql.grammar.SqlParserGrammar.BackupClauseContext;
import io.millrace.sql.grammar.SqlParserGrammar.BackupContext;
import io.millrace.sql.grammar.SqlParserGrammar.BackupDatabaseContext;
import io.millrace.sql.grammar.SqlParserGrammar.BackupElementContext;
import io.millrace.sql.grammar.SqlParserGrammar.BackupOptionContext;
import io.millrace.sql.grammar.SqlParserGrammar.BackupPlaceContext;
import io.millrace.sql.grammar.SqlParserGrammar.BackupSettingContext;
import io.millrace.sql.grammar.SqlParserGrammar.BackupStatementContext;
import io.millrace.sql.grammar.SqlParserGrammar.BackupTableContext;
import io.millrace.sql.grammar.SqlParserGrammar.CheckBackupContext;
import io.millrace.sql.grammar.SqlParserGrammar.DropBackupContext;
import io.millrace.sql.grammar.SqlParserGrammar.ExceptTablesContext;
import io.millrace.sql.grammar.SqlParserGrammar.RestoreContext;
import io.millrace.sql.grammar.SqlParserGrammar.ShowBackupsContext;
import io.millrace.sql.syntax.BackupClause;
import io.millrace.sql.syntax.BackupElement;
import io.millrace.sql.syntax.DdlStatement.PartitionChoice;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the statements about backups. */
record BackupClauseReader(TreeReader tree) {

    Statement read(BackupStatementContext context) {
        return switch (context) {
            case BackupContext backup -> new Statement.Backup(elements(backup.backupElement()),
                    DdlReader.cluster(backup.onCluster()), clause(backup.backupClause()));
            case RestoreContext restore -> new Statement.Restore(elements(restore.backupElement()),
                    DdlReader.cluster(restore.onCluster()), clause(restore.backupClause()));
            case ShowBackupsContext show when show.backupClause() == null -> throw SyntaxErrors.because(
                    "SHOW BACKUPS needs a place, as in SHOW BACKUPS FROM File(''). The jobs are in system.backups");
            case ShowBackupsContext show -> new Statement.ShowBackups(clause(show.backupClause()));
            case CheckBackupContext check -> new Statement.CheckBackup(clause(check.backupClause()));
            case DropBackupContext drop ->
                new Statement.DropBackup(drop.ifExists() != null, clause(drop.backupClause()));
            default -> throw LiteralReader.unknown(context);
        };
    }

    private List<BackupElement> elements(List<BackupElementContext> elements) {
        return elements.stream().<BackupElement> map(element -> switch (element) {
            case BackupTableContext table -> table(table);
            case BackupDatabaseContext database -> database(database);
            case BackupAllContext all -> new BackupElement.All(all.namePart().stream().map(tree::namePart).toList(),
                    exceptTables(all.exceptTables()));
            default -> throw LiteralReader.unknown(element);
        }).toList();
    }

    private BackupElement table(BackupTableContext table) {
        if (table.TEMPORARY() != null) {
            throw SyntaxErrors.notSupported("A TEMPORARY TABLE in a backup");
        }
        List<PartitionChoice> partitions = table.partition().stream().map(tree::partition).toList();
        return new BackupElement.Table(tree.name(table.qualifiedName().getFirst()),
                tree.name(table.qualifiedName().getLast()),
                partitions.contains(PartitionChoice.All.ALL) ? List.of() : partitions);
    }

    private BackupElement database(BackupDatabaseContext database) {
        String name = tree.namePart(database.namePart().getFirst());
        List<String> except = new ArrayList<>();
        for (QualifiedName table : exceptTables(database.exceptTables())) {
            if (!name.equals(table.inDatabase(name).database())) {
                throw SyntaxErrors.because(table + " in EXCEPT TABLES is not a table of the database " + name);
            }
            except.add(table.name());
        }
        return new BackupElement.Database(name, tree.namePart(database.namePart().getLast()), except);
    }

    private List<QualifiedName> exceptTables(@Nullable ExceptTablesContext except) {
        return except == null ? List.of() : except.qualifiedName().stream().map(tree::name).toList();
    }

    private BackupClause clause(BackupClauseContext clause) {
        BackupClause.Place base = null;
        List<Setting> settings = new ArrayList<>();
        for (BackupOptionContext option : clause.backupOption()) {
            if (option.SETTINGS() == null) {
                settings.add(new Setting(BackupClause.ASYNC, new Literal.BooleanLiteral(option.ASYNC() != null)));
            }
            for (BackupSettingContext setting : option.backupSetting()) {
                boolean isPlace = setting.backupPlace() != null;
                String name = TreeReader.identifier(isPlace ? setting.identifier() : setting.setting().identifier());
                if (isPlace != name.equalsIgnoreCase(BackupClause.BASE)) {
                    String wanted = isPlace ? "a literal" : "a place, such as File('monday'), without quotes around it";
                    throw SyntaxErrors.because("the value of " + name + " must be " + wanted);
                }
                if (isPlace) {
                    SyntaxErrors.refuseSecond(base, BackupClause.BASE);
                    base = place(setting.backupPlace());
                } else {
                    settings.add(TreeReader.setting(setting.setting()));
                }
            }
        }
        return new BackupClause(place(clause.backupPlace()), base, settings);
    }

    private BackupClause.Place place(BackupPlaceContext place) {
        return new BackupClause.Place(TreeReader.identifier(place.anyIdentifier()),
                place.expression().stream().map(tree.expressions()::read).toList());
    }
}
