package io.millrace.pipelines.mirror;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.mirror.MirrorTables;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * One SQL statement with which a mirror changes its tables, and the guard under which that statement may enter the DDL log. The guard keeps
 * a node that has lost the mirror's lease from undoing or repeating the work of its successor.
 */
sealed interface MirrorStep {
    String sql();

    /**
     * Whether the statement may be logged directly after this catalog.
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
     * The EXCHANGE that puts a filled copy in the place of the mirror's table. A node that has taken over the lease begins another copy under
     * the same name, so the guard also requires that the copy still has the UUID which the sender gave it.
     */
    record ExchangeWithCopy(String sql, UUID copy) implements MirrorStep {
        @Override
        public boolean isAllowedAfter(Catalog catalog, MirrorTables seen) {
            return areUnchanged(catalog, seen)
                    && catalog.entry(seen.copyNames().getLast()).map(TableEntry::uuid).equals(Optional.of(copy));
        }
    }

    /** A REBUILD TABLE, which is always allowed. Its job changes the catalog several times by itself, and running it twice does no harm. */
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
