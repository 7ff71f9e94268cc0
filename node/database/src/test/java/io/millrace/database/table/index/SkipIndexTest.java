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
import io.millrace.sql.function.string.Tokenizer;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.part.ByteWriter;
import io.millrace.storage.part.IndexDirectory;
import io.millrace.storage.part.IndexRecipe;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.PartScratch;
import io.millrace.storage.part.PartSpec;
import io.millrace.storage.part.PartWriter;
import io.millrace.storage.part.RowOrder;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.part.TableLayout;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringColumn;
import io.millrace.values.hash.XxHash;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.Block;
import io.millrace.values.type.string.StringType;
import java.io.IOException;
import java.io.InputStream;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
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

    private static Block rowsOf(String select) {
        Expression query = SqlParser.parseExpression("(" + select + ")");
        try (SelectResult rows = SelectExecutor.execute(((Expression.Subquery) query).query(),
                TableFixture.CONTEXTS.get(), new TableFixture(Catalog.EMPTY))) {
            return rows.next();
        }
    }

    /** An insert summarizes while it writes a column, unless the summaries are too large to hold, as those of the index e are. */
    @Test
    void anInsertWritesTheSummariesOfItsSortedGranules() {
        TableEntry table = Catalogs.table(Catalogs.after("""
                CREATE TABLE t (k UInt8, s String, m Map(LowCardinality(String), Nullable(String)), INDEX a k TYPE minmax,
                    INDEX b s TYPE minmax GRANULARITY 2, INDEX c mapKeys(m) TYPE set(0) GRANULARITY 2, INDEX d (k, s) TYPE set(0),
                    INDEX e s TYPE tokenbf_v1(2000000, 2, 0), INDEX f mapValues(m) TYPE bloom_filter GRANULARITY 3)
                ENGINE = MergeTree ORDER BY k"""), "t");
        TableLayout layout = SkipIndex.addAll(table,
                MergeTreeDefinition.of(table, new Macros(Map.of("shard", "1", "replica", "n1"))).layout(),
                TableFixture.CONTEXTS);
        Block rows = rowsOf(
                "SELECT toUInt8(intHash32(number) % 3) AS k, if(k = 0, '', toString(intHash64(number) % 999 * k)) AS s,"
                        + " map(s, nullIf(s, '7'))::Map(LowCardinality(String), Nullable(String)) AS m FROM numbers(30000)");
        SortKey key = SortKey.of(rows, List.of("k"));
        List<byte[]> written = new ArrayList<>();
        PartWriter.write(new PartSpec(new PartId(1, 2), new UUID(3, 4), "all", layout, 0, List.of()), rows, key,
                (chunk, value, length) -> {
                    int id = PartLayout.columnOf(chunk) - IndexDirectory.FIRST_INDEX_ID;
                    if (id >= 0 && id < layout.indexes().size()) {
                        written.add(Arrays.copyOf(value, length));
                    }
                }, new PartScratch());

        Block sorted = rows.gather(RowOrder.sort(key, rows.rowCount()), rows.rowCount());
        List<byte[]> expected = new ArrayList<>();
        for (IndexRecipe index : layout.indexes()) {
            int step = index.granularity() * PartLayout.GRANULE_ROWS;
            for (int from = 0; from < sorted.rowCount(); from += step) {
                expected.add(summary(index, sorted.slice(from, Math.min(sorted.rowCount(), from + step))));
            }
        }
        assertThat(written).containsExactlyElementsOf(expected);
    }

    private static byte[] summary(IndexRecipe index, Block rows) {
        IndexRecipe.Summarizer summarizer = index.newSummarizer();
        for (int from = 0; from < rows.rowCount(); from += PartLayout.GRANULE_ROWS) {
            summarizer.add(rows.slice(from, Math.min(rows.rowCount(), from + PartLayout.GRANULE_ROWS)));
        }
        return summarizer.finish();
    }

    /** The filters skip strings and tokens that they have just had. They must still hold each one that a search would ask for. */
    @Test
    void filtersHaveTheBitsOfAllValuesAndTokens() {
        Block rows = rowsOf(
                "SELECT repeat('a', intHash32(number) % 18) || ['', '\\0', ' ', '\\xff b', 'é'][number % 5 + 1]"
                        + " || if(number % 3 = 0, toString(intHash64(number) % 400), '') AS s FROM numbers(3000)");
        StringColumn strings = (StringColumn) rows.column("s");
        for (Tokenizer tokenizer : List.of(Tokenizer.WORDS, new Tokenizer.Ngrams(4), new Tokenizer.Whole())) {
            BloomBits plain = BloomBits.empty(3, 8192);
            for (int row = 0; row < strings.rowCount(); row++) {
                tokenizer.split(strings.bytes(), strings.startAt(row), strings.endAt(row),
                        (from, end) -> plain.add(XxHash.hash64(strings.bytes(), from, end - from) ^ 5));
            }
            assertThat(bytesOf(collected(new TextIndex(1, tokenizer, 8192, 3, 5), strings)::write))
                    .isEqualTo(bytesOf(plain::write));
        }
        // A FixedString is hashed without its padding, and none of its values is skipped.
        Column padded = Casts.of(StringType.STRING, DataTypes.parse("FixedString(30)"), ZoneOffset.UTC).apply(strings);
        BloomIndex bloom = new BloomIndex(List.of(StringType.STRING), 0.01);
        assertThat(bytesOf(collected(bloom, strings)::write)).isEqualTo(bytesOf(collected(bloom, padded)::write));
    }

    private static IndexType.Collector collected(IndexType<?> type, Column values) {
        IndexType.Collector collector = type.newCollector();
        assertThat(collector.add(List.of(values))).isTrue();
        return collector;
    }

    private static byte[] bytesOf(Consumer<ByteWriter> writing) {
        ByteWriter out = new ByteWriter(64);
        writing.accept(out);
        return out.copyBytes();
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
