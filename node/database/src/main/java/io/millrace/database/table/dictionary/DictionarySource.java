package io.millrace.database.table.dictionary;

import io.millrace.database.table.definition.StorageServices;
import io.millrace.sql.access.Need;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableResolver;
import java.util.Optional;

/** What stands in SOURCE(…). Immutable. */
sealed interface DictionarySource permits DictionaryQuery, DictionaryFile, DictionaryUrl {
    /**
     * What one read of a source works with.
     *
     * @param storage tells whether this node has all rows of a table
     */
    record Reading(QueryContext context, TableResolver tables, StorageServices storage) {}

    /** @throws UserException what is wrong with the clause */
    void check();

    /** What reading it takes, besides what its queries do. */
    Optional<Need> need();

    /** As {@code system.dictionaries} names it. It has no secret. */
    String text();

    /** A value that stays equal while the rows stay the same; empty if the source cannot tell. */
    Optional<Object> version(Reading reading);

    /** All rows, with the columns of {@link DictionaryDefinition#schema}. */
    BlockStream open(Reading reading);
}
