package io.millrace.database.table;

import io.millrace.catalog.definer.Definers;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.table.definition.ForwardingResolver;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.dictionary.DictionaryDefinition;
import io.millrace.database.table.insert.InsertPlanner;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.TableSource;
import io.millrace.values.error.UserException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Whether materialized views and dictionaries could run if users had these rights. As a resolver it has the node's tables, whose plain
 * views run with these rights too. Any thread.
 */
public record DefinerCheck(LiveTables tables, Definers definers) implements ForwardingResolver {
    /** The reasons, for each view or dictionary that runs now and could not run with these rights. */
    public List<UserException> newRefusals() {
        DefinerCheck present = new DefinerCheck(tables, tables.services().server().definers());
        Map<String, Boolean> hasChanged = new HashMap<>();
        List<TableEntry> changed = tables.catalog()
                .tables()
                .filter(stored -> stored.definer()
                        .filter(name -> hasChanged.computeIfAbsent(name, _ -> !found(name).equals(present.found(name))))
                        .isPresent())
                .toList();
        // Any of them may read a plain view.
        boolean hasView = changed.stream().anyMatch(stored -> stored.kind() == TableKind.VIEW);
        return (hasView ? tables.catalog().tables() : changed.stream()).filter(stored -> !stored.isDetached())
                .flatMap(stored -> refusal(stored).filter(_ -> present.refusal(stored).isEmpty()).stream())
                .toList();
    }

    private Optional<Principal> found(String name) {
        try {
            return Optional.of(definers.named(name));
        } catch (UserException e) {
            return Optional.empty();
        }
    }

    /** Why a definer cannot run it; empty also if it fails for another reason, or is neither of the two kinds. */
    Optional<UserException> refusal(TableEntry stored) {
        ServerDefaults server = server();
        try {
            if (stored.kind() == TableKind.MATERIALIZED_VIEW) {
                new InsertPlanner(tables.catalog(), tables.inserts()::writable, this, server.zone(), server.contexts(),
                        definers).forChecks().checkColumns(stored);
            } else if (stored.kind() == TableKind.DICTIONARY) {
                new DictionaryDefinition(stored).checkRights(server, this);
            }
            return Optional.empty();
        } catch (UserException e) {
            return Optional.of(e).filter(Definers::isRefusal);
        }
    }

    private ServerDefaults server() {
        return tables.services().server().withDefiners(definers);
    }

    @Override
    public Optional<TableSource> table(String database, String name) {
        TableServices live = tables.services();
        return tables.catalog()
                .attached(QualifiedName.of(database, name))
                .filter(entry -> entry.kind() == TableKind.VIEW)
                .map(view -> tables.newEngine(view, new TableServices(server(), live.storage(), live.kafka()), this)
                        .rows())
                .or(() -> tables.table(database, name));
    }
}
