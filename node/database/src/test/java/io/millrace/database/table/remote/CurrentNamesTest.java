package io.millrace.database.table.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.catalog.definition.TableEntry;
import org.junit.jupiter.api.Test;

/** A query has found the table {@code t} in one of three catalogs that follow each other. */
final class CurrentNamesTest {
    private static final Catalog BEFORE = Catalogs.after("CREATE TABLE other (k UInt8) ENGINE = MergeTree ORDER BY k");
    private static final Catalog CREATED = Catalogs.after(BEFORE,
            "CREATE TABLE t (k UInt8) ENGINE = MergeTree ORDER BY k");
    private static final Catalog SWAPPED = Catalogs.after(CREATED, "EXCHANGE TABLES t AND other");

    private static boolean isReplaced(Catalog foundIn, Catalog applied, Catalog latest, Catalog now) {
        TableEntry table = Catalogs.table(foundIn, "t");
        return CurrentNames.isReplaced(table.name(), table.uuid(), applied, latest, now);
    }

    @Test
    void aTableIsReplacedOnceTheLogHasGivenItsNameToAnother() {
        assertThat(isReplaced(CREATED, CREATED, CREATED, CREATED)).isFalse();
        assertThat(isReplaced(CREATED, CREATED, SWAPPED, CREATED)).isTrue();
    }

    @Test
    void aTableThatTheNodeHasLearntOfDuringTheQueryMayBeReplacedAlready() {
        assertThat(isReplaced(CREATED, BEFORE, SWAPPED, CREATED)).isTrue();
        assertThat(isReplaced(CREATED, BEFORE, SWAPPED, SWAPPED)).isTrue();
    }

    @Test
    void aTableThatIsNewerThanTheConfirmedCatalogIsNotReplaced() {
        Catalog renewed = Catalogs.after(CREATED, "CREATE OR REPLACE TABLE t (k UInt8) ENGINE = MergeTree ORDER BY k");

        assertThat(isReplaced(renewed, CREATED, CREATED, renewed)).isFalse();
    }
}
