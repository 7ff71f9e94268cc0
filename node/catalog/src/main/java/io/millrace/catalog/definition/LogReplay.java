package io.millrace.catalog.definition;

import io.millrace.catalog.definition.CatalogStep.Effect;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.values.error.UserException;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers the statements that an older release skipped. Nodes of the first format level took a statement that they could not read for one
 * that all nodes refuse, so that tables were missing there for good. The upgraded node applies the whole log anew, as a node does that joins,
 * and takes what its own catalog lacks. What only its own catalog has it keeps, unless the log drops it. Used once, by one thread.
 */
public final class LogReplay {
    private static final Logger LOG = LoggerFactory.getLogger(LogReplay.class);

    private final Set<UUID> dropped = new HashSet<>();
    private Catalog replayed = Catalog.EMPTY;

    /** The next statement of the log. */
    public void add(long index, String statement) {
        replayed = replayed.at(index);
        try {
            CatalogStep step = CatalogMachine.apply(replayed, (DdlStatement) SqlParser.parse(statement).statement());
            for (Effect effect : step.effects()) {
                if (effect instanceof Effect.Dropped gone) {
                    dropped.add(gone.table().uuid());
                }
            }
            replayed = step.next();
        } catch (UserException e) {
            LOG.debug("Statement {} is refused by every node: {}", index, e.getMessage());
        }
    }

    /** The catalog to continue with for a node that had stored {@code own}, as of the last statement that was added. */
    public Catalog result(Catalog own) {
        Map<UUID, TableEntry> known = own.tables().collect(Collectors.toMap(TableEntry::uuid, Function.identity()));
        Catalog result = replayed;
        for (TableEntry table : replayed.tables().toList()) {
            TableEntry before = known.remove(table.uuid());
            if (before == null) {
                LOG.info("Table {} is added now: the previous release did not understand the statement that created it",
                        table.name());
            } else if (before.schemaVersion() > table.schemaVersion()) {
                result = result.with(TableEntries.renamed(before, table.name()));
            }
        }
        for (TableEntry table : known.values()) {
            if (dropped.contains(table.uuid())) {
                LOG.info("Table {} is dropped now: the previous release did not"
                        + " understand the statement that dropped it",
                        table.name());
                continue;
            }
            Optional<DatabaseEntry> database = result.database(table.database());
            if (database.isEmpty() || result.entry(table.name()).isPresent()) {
                LOG.error("The catalog is unchanged: table {} does not match the DDL log", table.name());
                return own.asComplete();
            }
            result = result.with(table);
        }
        return result.asComplete();
    }
}
