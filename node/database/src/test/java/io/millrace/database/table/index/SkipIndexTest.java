package io.millrace.database.table.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.log.PartId;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.insert.TableFixture;
import io.millrace.database.table.mergetree.MergeTreeDefinition;
import io.millrace.sql.access.Principal;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.execution.SelectResult;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.part.ByteWriter;
import io.millrace.storage.part.IndexRecipe;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.PartScratch;
import io.millrace.storage.part.PartSpec;
import io.millrace.storage.part.PartWriter;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.part.TableLayout;
import java.io.IOException;
import java.io.InputStream;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class SkipIndexTest {

    private static final TableEntry TABLE = Catalogs.table(Catalogs.after("""
            CREATE TABLE t (n Nullable(Int32), f Float64, s String, INDEX a (n, f, s) TYPE minmax, INDEX b lower(s) TYPE set(0) GRANULARITY 2,
                INDEX c (n, f, s) TYPE bloom_filter, INDEX d s TYPE tokenbf_v1(32, 2, 7), INDEX e s TYPE ngrambf_v1(3, 32, 2, 0))
            ENGINE = MergeTree ORDER BY tuple()"""), "t");
    private static final TableLayout LAYOUT = SkipIndex.addAll(TABLE,
            MergeTreeDefinition.of(TABLE, new Macros(Map.of("shard", "1", "replica", "n1"))).layout(),
            TableFixture.CONTEXTS);

    /** Other hashes or terms under the same signature would skip rows of stored parts. */
    @Test
    void summariesAndDirectoryKeepTheirBytes() throws IOException {
        Expression query = SqlParser
                .parseExpression("(SELECT nullIf(toInt32(number % 5 - 1), 2) AS n, number % 3 / 2 AS f,"
                        + " concat('Größe_', toString(number % 4), ' x') AS s FROM numbers(10))");
        ByteWriter out = new ByteWriter(1024);
        try (SelectResult rows = SelectExecutor.execute(((Expression.Subquery) query).query(),
                TableFixture.CONTEXTS.get(), new TableFixture(Catalog.EMPTY))) {
            PartWriter.write(new PartSpec(new PartId(1, 2), new UUID(3, 4), "all", LAYOUT, 0, List.of()), rows.next(),
                    SortKey.NONE, (key, value, length) -> {
                        if (PartLayout.columnOf(key) >= 0xF000
                                && PartLayout.columnOf(key) != PartLayout.MANIFEST_COLUMN_ID) {
                            out.sized(key);
                            out.sized(Arrays.copyOf(value, length));
                        }
                    }, new PartScratch());
        }
        try (InputStream golden = SkipIndexTest.class.getResourceAsStream("/golden/skip-indexes-v1.bin")) {
            assertThat(out.copyBytes()).isEqualTo(golden.readAllBytes());
        }
    }

    /** Up to level 6 all signatures began with 1, and these expressions had other values. */
    @Test
    void summariesOfCorrectedFunctionsAreRetired() {
        TableEntry table = Catalogs.table(Catalogs.after("""
                CREATE TABLE t (t DateTime('Asia/Tokyo'), s String, m Map(String, String), a String ALIAS extract(s, '^(.)'),
                    INDEX plain t TYPE minmax, INDEX keys mapKeys(m) TYPE bloom_filter, INDEX element lower(m['k']) TYPE set(0),
                    INDEX zoned toDate(t::DateTime) TYPE minmax, INDEX raw lower(JSONExtractRaw(s, 'k')) TYPE set(0),
                    INDEX aliased a TYPE set(0))
                ENGINE = MergeTree ORDER BY tuple()"""), "t");
        TableLayout layout = SkipIndex.addAll(table,
                MergeTreeDefinition.of(table, new Macros(Map.of("shard", "1", "replica", "n1"))).layout(),
                TableFixture.CONTEXTS);
        assertThat(layout.indexes()).filteredOn(index -> index.signature().startsWith("1 "))
                .extracting(IndexRecipe::name)
                .containsExactly("plain", "keys", "element");
    }

    /** Release 0.4 found other parameters in URLs, and other beginnings of lines. */
    @Test
    void onlySummariesOfFunctionsThatWereCorrectedLaterGetAThirdVersion() {
        TableEntry table = Catalogs.table(Catalogs.after("""
                CREATE TABLE t (s String, INDEX url extractURLParameter(s, 'a') TYPE set(0), INDEX line match(s, '(?m)^$') TYPE set(0),
                    INDEX other match(s, '^$') TYPE set(0), INDEX words s TYPE text(tokenizer = 'splitByNonAlpha'))
                ENGINE = MergeTree ORDER BY tuple()"""), "t");

        TableLayout layout = SkipIndex.addAll(table,
                MergeTreeDefinition.of(table, new Macros(Map.of("shard", "1", "replica", "n1"))).layout(),
                TableFixture.CONTEXTS);

        assertThat(layout.indexes()).extracting(index -> index.signature().charAt(0))
                .containsExactly('3', '3', '2', '1');
    }

    @Test
    void inAnotherTimeZoneOnlyIndexesOfPlainColumnsAreValid() {
        QueryContext tokyo = QueryContext.builder(Principal.NODE).serverZone(ZoneId.of("Asia/Tokyo")).build();
        assertThat(LAYOUT.indexes()).filteredOn(index -> !((SkipIndex) index).isValidIn(tokyo))
                .extracting(IndexRecipe::name)
                .containsExactly("b");
    }
}
