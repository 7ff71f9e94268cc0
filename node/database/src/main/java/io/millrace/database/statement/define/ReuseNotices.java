package io.millrace.database.statement.define;

import io.millrace.catalog.deadletter.DeadLetterTables;
import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.database.system.TextRows;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.TableServices;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.UserException;
import java.util.Objects;

/** Warns the author of a CREATE of what a dropped table may have left under the same name or UUID. Used by the statement's thread. */
public record ReuseNotices(LiveTables tables, TableServices services, QueryContext context) {
    void warnOf(DdlStatement.CreateTable create, Catalog catalog) {
        if (create.uuid() != null) {
            context.notice("If a dropped table had this UUID, a fault can make a node mix the two up and lose rows."
                    + " Leave out the UUID clause in that case.");
        }
        DdlStatement.Engine engine = create.storage().engine();
        if (engine != null && engine.name().equals("Kafka")) {
            QualifiedName name = create.name().inDatabase(context.currentDatabase());
            warnOfLetters("table", "database = " + SqlText.string(Objects.requireNonNull(name.database()))
                    + " AND table = " + SqlText.string(name.name()), catalog);
        }
    }

    /** Looks at the dead letters of this shard only. {@code condition} selects those of the name. */
    public void warnOfLetters(String kind, String condition, Catalog catalog) {
        boolean hasLetters = catalog.entry(DeadLetterTables.LETTERS)
                .flatMap(letters -> services.storage().replicas().find(letters.uuid()))
                .filter(replica -> replica.storage().rowCount() > 0)
                .isPresent();
        String waiting = "SELECT 'yes' FROM " + DeadLetterTables.LETTERS + " WHERE " + condition
                + " AND letter_id NOT IN (SELECT letter_id FROM " + DeadLetterTables.REPLAYS + ") LIMIT 1";
        try {
            if (hasLetters && !TextRows.of(waiting, services.contexts().get(), tables).isEmpty()) {
                context.notice("Dead letters of an earlier " + kind
                        + " of this name are waiting. If the new one reads the topic from its"
                        + " start, delete them from " + DeadLetterTables.LETTERS
                        + ", or a replay stores their messages twice.");
            }
        } catch (UserException | RetriableException e) {
            context.notice("It is not known whether an earlier " + kind + " of this name has left dead letters: "
                    + e.getMessage());
        }
    }
}
