package io.millrace.pipelines.mirror;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.mirror.MirrorTables;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * One SQL statement that changes the tables of a mirror (a copy of a source table), and its guard: a condition that the table definitions
 * must meet at the moment when the statement takes effect. The guard keeps a node that has lost the mirror's lock in ZooKeeper from undoing
 * or repeating the work of the node that has it now.
 */
sealed interface MirrorStep {
    String sql();

    /**
     * Whether the DDL statement may take effect, given that {@code catalog} has the table definitions directly before it. The statement is
     * refused otherwise, which keeps a node from acting on definitions that another node has changed.
     *
     * @param seen the mirror's tables as the sending node last saw them
     */
    boolean isAllowedAfter(Catalog catalog, MirrorTables seen);

    /** A statement that is allowed only while the Kafka table and the table with the rows have the definitions that its sender saw. */
    record WhileUnchanged(String sql) implements MirrorStep {
        @Override
        public boolean isAllowedAfter(Catalog catalog, MirrorTables seen) {
            return areUnchanged(catalog, seen);
        }
    }

    /**
     * The EXCHANGE that puts a filled copy in the place of the mirror's table. A node that has taken over the work on the mirror begins
     * another copy under the same name. So the statement is allowed only while the mirror's tables are unchanged, and the copy still has
     * the UUID which the sender gave it.
     */
    record ExchangeWithCopy(String sql, UUID copy) implements MirrorStep {
        @Override
        public boolean isAllowedAfter(Catalog catalog, MirrorTables seen) {
            return areUnchanged(catalog, seen)
                    && catalog.entry(seen.copyNames().getLast()).map(TableEntry::uuid).equals(Optional.of(copy));
        }
    }

    /**
     * A REBUILD TABLE, which copies a table into one with another key or other types. Unlike a mirror's other statements, it is allowed
     * even if the table definitions have changed since its sender saw them: it changes them several times by itself, and running it twice
     * does no harm.
     */
    record Rebuild(String sql) implements MirrorStep {
        @Override
        public boolean isAllowedAfter(Catalog catalog, MirrorTables seen) {
            return true;
        }
    }

    private static boolean areUnchanged(Catalog catalog, MirrorTables seen) {
        return Stream.of(seen.queue(), seen.local())
                .allMatch(table -> catalog.entry(table.name())
                        .filter(now -> now.create().equals(table.create()))
                        .isPresent());
    }
}
