package io.millrace.database.table;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.DictionaryUses;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.table.definition.Constraints;
import io.millrace.database.table.definition.Definitions;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.dictionary.DictionaryDefinition;
import io.millrace.database.table.dictionary.DictionaryRows;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;

/** Refuses, before it is logged, a statement that would take from a table the dictionary that its columns or constraints need. */
public record DictionaryCheck(TableServices services, TableResolver live) {
    public void run(Catalog before, Catalog after) {
        for (TableEntry old : before.tables().filter(table -> table.kind() == TableKind.DICTIONARY).toList()) {
            Optional<TableEntry> next = after.entry(old.name()).filter(table -> table.kind() == TableKind.DICTIONARY);
            if (next.filter(now -> now.create().equals(old.create())).isPresent()) {
                continue;
            }
            for (TableEntry user : after.tables()
                    .filter(table -> DictionaryUses.includes(table, old.name()))
                    .toList()) {
                checkUser(user, next.orElseThrow(() -> new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS,
                        "Cannot drop or rename dictionary " + old.name() + ", because table " + user.name()
                                + " depends on it. Change that table first")));
            }
        }
    }

    private void checkUser(TableEntry user, TableEntry replacement) {
        TableResolver dictionaries = new TableResolver() {
            @Override
            public Optional<TableSource> table(String database, String name) {
                return replacement.name().equals(QualifiedName.of(database, name))
                        ? Optional.of(DictionaryRows.of(new DictionaryDefinition(replacement), services.server(),
                                services.storage(), live))
                        : live.table(database, name);
            }

            @Override
            public boolean databaseExists(String database) {
                return live.databaseExists(database);
            }
        };
        ServerDefaults server = services.server().withDictionaries(dictionaries);
        try {
            Definitions.checkColumns(Definitions.of(user, List.of()), server);
            new Constraints(user, server.contexts());
        } catch (UserException e) {
            throw new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS, "Cannot replace dictionary " + replacement.name()
                    + ", because table " + user.name() + " would fail with the new one. Cause: " + e.getMessage(), e);
        }
    }
}
