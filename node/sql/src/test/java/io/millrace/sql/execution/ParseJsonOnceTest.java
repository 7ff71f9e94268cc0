package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.json.RandomJson;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TestMachine;
import io.millrace.values.type.Block;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls that share a pass over their text give what each call gives alone. */
class ParseJsonOnceTest {
    private static final String PLAINLY = "query_plan_enable_optimizations = 0";
    /** A {@code #} stands for the text and the keys. */
    private static final List<String> CALLS = List.of("JSONExtractString(#)", "JSONExtractInt(#)",
            "JSONExtractFloat(#)",
            "JSONExtractBool(#)", "JSONExtractRaw(#)", "JSONHas(#)", "JSONType(#)", "JSONLength(#)",
            "JSONExtract(#, 'Nullable(String)')", "JSONExtractString(#, -1)", "JSONExtractRaw(#, 1, 'a')",
            "JSONExtractString(#, key)", "JSONHas(#, nullIf(key, 'b'))", "JSONHas(#, toNullable('a'))");
    /** These cannot be NULL, so they refuse a Nullable text. */
    private static final List<String> CALLS_OF_PLAIN = List.of("JSONExtractKeys(#)", "JSONExtractArrayRaw(#)",
            "JSONKey(#, 2)",
            "JSONExtract(#, 'Tuple(a String, b Int64)')", "JSONExtract(#, 'Map(String, String)')",
            "JSONExtractKeysAndValues(#, 'String')", "JSONExtractKeysAndValuesRaw(#)");
    private static final List<String> CALLS_WITHOUT_KEYS = List.of("isValidJSON(#)", "JSON_VALUE(#, '$.a')",
            "JSON_QUERY(#, '$.a.b')", "JSON_EXISTS(#, '$.b[*].a')", "JSON_QUERY(#, '$')");
    /** A {@code ?} stands for a call on the text {@code raw}. */
    private static final List<String> QUERIES = List.of("SELECT ?, ?, ?, ? FROM t",
            "SELECT ?, ? FROM t WHERE cityHash64(toString(?)) % 3 != 0 AND id != 5",
            "SELECT if(JSONHas(raw, 'a'), toString(?) || toString(intDiv(1, id + 1)), ''), ? FROM t",
            "SELECT ?, x, ? FROM t ARRAY JOIN [toString(?), 'x'] AS x",
            "SELECT arrayMap(x -> toString(?) || x, ['1', '2']), arrayMap(raw -> (?, ?), [raw, key]), ? FROM t",
            "SELECT toString(?) AS k, max(toString(?)) FROM t WHERE toString(?) != '1' GROUP BY k WITH ROLLUP ORDER BY 1, 2",
            "SELECT ?, c FROM (SELECT raw, key, ? AS c FROM t) WHERE toString(?) != ''",
            "SELECT ?, ?, n FROM t FULL JOIN (SELECT number AS n FROM numbers(40)) AS r ON length(toString(?)) = n ORDER BY ALL",
            "SELECT raw FROM t WHERE toString(?) >= toString(?) UNION ALL SELECT toString(?) FROM t");

    private final TestMachine machine = new TestMachine();
    private Random random = new Random(0);
    private RandomJson json = new RandomJson(random, false);

    private static TableDefinition tableOf(Block rows) {
        return new TableDefinition("default", "t", new UUID(1, 1), "Memory",
                rows.schema().fields().stream().map(f -> ColumnDefinition.plain(f.name(), f.type())).toList(),
                List.of(),
                List.of(), List.of(), null);
    }

    /** @param text an expression that makes the column {@code raw} of the string {@code s} */
    private Block randomRows(long seed, String text) {
        random = new Random(seed);
        json = new RandomJson(random, seed % 2 == 0);
        String texts = Stream.generate(() -> "'" + HexFormat.of().formatHex(json.next()) + "'")
                .limit(60)
                .collect(Collectors.joining(", "));
        return Blocks.of("WITH unhex([" + texts + "][number + 1]) AS s SELECT number AS id, " + text
                + " AS raw, ['a', 'b'][number % 2 + 1] AS key FROM numbers(60)");
    }

    private String keys() {
        return json.path().stream().map(name -> ", '" + name + "'").collect(Collectors.joining());
    }

    private String randomCall(boolean isNullable) {
        String text = "raw";
        while (random.nextInt(3) == 0) {
            text = List.of("JSONExtractRaw(#)", "JSONExtractRaw(#)", "JSONExtractRaw(#, 1)", "JSONExtractString(#)")
                    .get(random.nextInt(4))
                    .replace("#", text + keys());
        }
        int kind = random.nextInt(5);
        List<String> calls = kind == 0 ? CALLS_WITHOUT_KEYS : kind == 1 && !isNullable ? CALLS_OF_PLAIN : CALLS;
        return calls.get(random.nextInt(calls.size())).replace("#", kind == 0 ? text : text + keys());
    }

    private String filled(String query, boolean isNullable) {
        return query.chars()
                .mapToObj(c -> c == '?' ? randomCall(isNullable) : Character.toString(c))
                .collect(Collectors.joining());
    }

    @ParameterizedTest
    @ValueSource(strings = {"s", "if(number % 7 = 0, NULL, s)", "toLowCardinality(nullIf(s, '{}'))"})
    void queriesGiveWhatTheyGiveWithoutSharing(String text) {
        for (long seed = 0; seed < 8; seed++) {
            Block rows = randomRows(seed + text.length() * 100L, text);
            MemoryTables tables = new MemoryTables().with(tableOf(rows), rows, false);
            for (String query : QUERIES) {
                String sql = filled(query, !text.equals("s"));
                assertThat(Answers.rows(sql, machine.context("max_threads = 1"), tables)).as("seed %d: %s", seed, sql)
                        .isEqualTo(Answers.rows(sql, machine.context("max_threads = 1, " + PLAINLY), tables));
            }
        }
    }

    @Test
    void theViewsOfOneBlockGiveWhatEachGivesAlone() {
        for (long seed = 0; seed < 6; seed++) {
            Block rows = randomRows(seed, "s");
            // The last view has more paths than the views share.
            List<String> queries = Stream.concat(QUERIES.stream(), Stream.of(IntStream.range(0, 70)
                    .mapToObj(i -> "JSONHas(raw, 'a', '" + i + "')")
                    .collect(Collectors.joining(", ", "SELECT ?, ", ", ? FROM t WHERE isValidJSON(raw)"))))
                    .map(query -> filled(query, false))
                    .toList();
            List<CompiledView> views = queries.stream().map(sql -> view(sql, rows, "")).toList();
            Block parsed = SharedSpans.addTo(rows, views);
            assertThat(parsed.columns()).hasSize(rows.columns().size() + 1);
            for (int i = 0; i < views.size(); i++) {
                assertThat(Blocks.text(views.get(i).apply(parsed))).as("seed %d: %s", seed, queries.get(i))
                        .isEqualTo(Blocks.text(view(queries.get(i), rows, PLAINLY).apply(rows)));
            }
        }
    }

    @Test
    void aLargeBlockGivesTheSameRowsInSlices() {
        Block rows = Blocks.of("SELECT toLowCardinality(toString(number % 9)) AS kind,"
                + " '{\"a\":' || toString(number) || ',\"b\":\"x\"}' AS raw FROM numbers(13001)");
        String sql = "SELECT kind, JSONExtractInt(raw, 'a') AS a, JSONExtractRaw(raw, 'b') FROM t WHERE a % 1000 < 2";
        assertThat(Blocks.text(view(sql, rows, "").apply(rows))).hasSize(27)
                .isEqualTo(Blocks.text(view(sql, rows, PLAINLY).apply(rows)));
    }

    @Test
    void jsonExtractStringIsJsonExtractOfAString() {
        Block rows = randomRows(2, "s");
        String pairs = Stream.generate(this::keys)
                .limit(20)
                .map(keys -> "JSONExtractString(raw%s) = JSONExtract(raw%1$s, 'String')".formatted(keys))
                .collect(Collectors.joining(" AND "));
        assertThat(Blocks.text(view("SELECT " + pairs + " FROM t", rows, "").apply(rows))).containsOnly("1");
    }

    /** A place or a key that is not constant makes JSONExtract look for the elements in a pass of its own. */
    @ParameterizedTest
    @ValueSource(strings = {"Tuple(a String, b Int64)", "Tuple(String, Int64)",
        "Tuple(b Nullable(Float64), a Tuple(a Tuple(b Int8, a String), b Array(Tuple(a Int64))))"})
    void aTupleHasTheSameElementsIfTheCheckOfItsTextFindsThem(String type) {
        for (long seed = 0; seed < 30; seed++) {
            Block rows = randomRows(seed, "s");
            String sql = "SELECT JSONExtract(raw, '%s'), JSONExtract(raw, 'a', '%1$s') FROM t".formatted(type);
            String plain = "SELECT JSONExtract('[' || raw || ']', 1, '%s'), JSONExtract(raw, materialize('a'), '%1$s') FROM t"
                    .formatted(type);
            String whole = " WHERE isValidJSON(raw) = isValidJSON('[' || raw || ']')";
            assertThat(Blocks.text(view(sql + whole, rows, PLAINLY).apply(rows))).as("seed %d", seed)
                    .isEqualTo(Blocks.text(view(plain + whole, rows, PLAINLY).apply(rows)));
        }
    }

    private CompiledView view(String sql, Block rows, String settings) {
        return CompiledView.compile(Blocks.query(sql), tableOf(rows), new MemoryTables(),
                () -> machine.context(settings));
    }

    @Test
    void aViewReadsTheSpansThatItsBlockBrings() {
        Block rows = Blocks.of("SELECT '{\"a\":1,\"b\":2}' AS raw");
        List<CompiledView> views = List.of(view("SELECT JSONExtractInt(raw, 'a') FROM t", rows, ""),
                view("SELECT JSONExtractInt(raw, 'b') FROM t", rows, ""));
        assertThat(SharedSpans.addTo(rows, views.subList(0, 1))).isSameAs(rows);
        Block parsed = SharedSpans.addTo(rows, views);
        // A view that parsed this text by itself would find the names in the other order.
        Block swapped = new Block(parsed.schema(),
                List.of(Blocks.of("SELECT '{\"b\":3,\"a\":4}'").column(0), parsed.column(1)), 1);
        assertThat(Blocks.text(views.getFirst().apply(swapped))).containsExactly("3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT JSONExtractInt(raw, 'a'), JSON_VALUE(raw, '$.b') FROM $t",
        "SELECT JSONExtractInt(JSONExtractRaw(raw, 'b'), 'c') FROM $t",
        "SELECT sum(JSONExtractInt(raw, 'a')) FROM $t WHERE isValidJSON(raw)",
        "SELECT JSONExtractInt(raw, 'a'), x FROM $t ARRAY JOIN JSONExtractArrayRaw(raw, 'b') AS x",
        "SELECT JSONHas(raw, 'b') FROM $t AS l LEFT JOIN numbers(3) AS r ON JSONExtractUInt(raw, 'a') = number"})
    void allCallsOfAPlanReadSpans(String query) {
        String plan = String.join("\n",
                Answers.explain(query.replace("$t", "values('raw String', ('{}'))"), machine.context("")));
        assertThat(plan).contains("jsonSpans(").doesNotContainPattern("JSON\\w*(?<!AtSpan)\\(");
    }
}
