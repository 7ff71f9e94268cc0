package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.ViewSettings;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Field;
import io.millrace.values.type.string.StringType;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CompiledViewTest {
    private static final String ROWS = "SELECT number AS id, toLowCardinality(['push', 'fork'][number % 2 + 1]) AS event,"
            + " [toString(number), 'x'] AS labels, '{\"a\":' || toString(number) || '}' AS raw, 'github' AS _topic FROM numbers(4)";
    private static final Block BLOCK = Blocks.of(ROWS);
    private static final TableDefinition QUEUE = new TableDefinition("default", "queue", new UUID(1, 1), "Kafka",
            BLOCK.schema()
                    .fields()
                    .subList(0, 4)
                    .stream()
                    .map(f -> ColumnDefinition.plain(f.name(), f.type()))
                    .toList(),
            List.of(new Field(
                    "_topic", StringType.STRING)),
            List.of(), List.of(), null);

    private final MemoryTables tables = new MemoryTables();

    private CompiledView view(String sql) {
        return CompiledView.compile(Blocks.query(sql), QUEUE, tables,
                () -> QueryContext.builder(Principal.NODE).build());
    }

    @Test
    void passesColumnsOfAnAsteriskThroughUntouched() {
        CompiledView view = view("SELECT * FROM queue");
        Block out = view.apply(BLOCK);
        for (int c = 0; c < 4; c++) {
            assertThat(out.column(c)).isSameAs(BLOCK.column(c));
        }
        assertThat(view.requiredSourceColumns()).containsExactlyInAnyOrder("id", "event", "labels", "raw");
    }

    @Test
    void renamesWithoutCopyingAndReadsVirtualColumns() {
        CompiledView view = view("SELECT event AS kind, _topic AS topic FROM default.queue");
        Block out = view.apply(BLOCK);
        assertThat(out.schema().fields()).extracting(Field::name).containsExactly("kind", "topic");
        assertThat(out.column("kind")).isSameAs(BLOCK.column("event"));
        assertThat(view.requiredSourceColumns()).containsExactlyInAnyOrder("event", "_topic");
    }

    @Test
    void filtersAndComputesOverTheBlockAlone() {
        Block out = view("SELECT id * 10 AS ten, JSONExtractInt(raw, 'a') AS a FROM queue WHERE event = 'fork'")
                .apply(BLOCK);
        assertThat(Blocks.text(out)).containsExactly("10|1", "30|3");
    }

    @Test
    void viewsOfEarlierReleasesKeepIgnoringTheirJoinAndLimitSettings() {
        String sql = "SELECT isNull(number) FROM queue LEFT JOIN numbers(1) ON id = number SETTINGS join_use_nulls = 1, limit = 2";

        assertThat(Blocks.text(view(sql).apply(BLOCK))).containsExactly("0", "0", "0", "0");
        assertThat(Blocks.text(view(SqlText.format(ViewSettings.marked(Blocks.query(sql)))).apply(BLOCK)))
                .containsExactly("0", "1");
    }

    @Test
    void viewsOfEarlierReleasesKeepIgnoringAProfile() {
        assertThat(Blocks.text(view("SELECT id FROM (SELECT id FROM queue SETTINGS profile = 'gone')").apply(BLOCK)))
                .hasSize(BLOCK.rowCount());
    }

    @Test
    void requiresTheColumnsThatARecursiveStepReads() {
        CompiledView view = view("WITH RECURSIVE r AS (SELECT id AS n FROM queue UNION ALL"
                + " SELECT n + 10 FROM r JOIN queue ON n = id WHERE event = 'fork') SELECT sum(n) FROM r");

        assertThat(view.requiredSourceColumns()).containsExactlyInAnyOrder("id", "event");
        assertThat(Blocks.text(view.apply(BLOCK))).containsExactly("30");
    }

    @Test
    void groupsWithinTheBlock() {
        Block out = view("SELECT event, count() AS c, sum(id) AS s FROM queue GROUP BY event ORDER BY event")
                .apply(BLOCK);
        assertThat(Blocks.text(out)).containsExactly("fork|2|4", "push|2|2");
        assertThat(out.column("event")).isInstanceOf(DictionaryColumn.class);
    }

    /** Each has dictionaries of its own, as granules do. Together they are more than one task of an aggregation reads. */
    private static List<Block> pieces() {
        return IntStream.range(0, 20)
                .mapToObj(piece -> Blocks.of("SELECT number AS id,"
                        + " toLowCardinality(toString(intHash32(number) % 3000)) AS event, [toString(number % 7), 'x'] AS labels"
                        + " FROM numbers(" + piece * 5000 + ", 5000)"))
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            true  | SELECT event, count(), sum(1 / (1 + id)), any(id), anyLast(id), groupArray(id) FROM queue GROUP BY event
            true  | SELECT label, id % 3 AS rest, uniqExact(event) AS n FROM queue ARRAY JOIN labels AS label WHERE id % 5 > 0 GROUP BY label, rest HAVING n > 0
            true  | SELECT count(), argMax(id, event) FROM queue
            true  | SELECT event, count() FROM queue WHERE id > 1000000 GROUP BY event
            false | SELECT event, max(rowNumberInBlock()) FROM queue GROUP BY event
            false | SELECT blockSize() AS size, count() FROM queue GROUP BY size
            false | SELECT event, count() FROM queue WHERE id IN (SELECT max(id) FROM queue) GROUP BY event
            false | SELECT id + 1, event FROM queue WHERE id % 100 = 0
            """)
    void piecesGiveTheRowsOfTheirBlock(boolean takesPieces, String sql) {
        CompiledView view = view(sql);
        List<Block> pieces = pieces();

        assertThat(view.takesPieces()).isEqualTo(takesPieces);
        assertThat(Blocks.text(view.applyToPieces(pieces)))
                .containsExactlyInAnyOrderElementsOf(Blocks.text(view.apply(Columns.concat(pieces))));
    }

    @ParameterizedTest
    @CsvSource({"max_rows_to_read, read_overflow_mode, break", "max_rows_to_group_by, group_by_overflow_mode, any"})
    void aLimitOfTheServerLeavesOutNoPiece(String limit, String mode, String overflow) {
        QueryContext server = QueryContext.builder(Principal.NODE).build();
        CompiledView view = CompiledView.compile(Blocks.query("SELECT id, count() FROM queue GROUP BY id"), QUEUE,
                tables,
                () -> server.withSettings(server.settings().with(limit, "10").with(mode, overflow)));

        assertThat(view.applyToPieces(pieces()).rowCount()).isEqualTo(100_000);
    }

    @Test
    void readsTheSameBlockWhereverTheSourceIsNamed() {
        Block out = view(
                "SELECT id FROM queue WHERE id IN (SELECT max(id) FROM queue) UNION ALL SELECT min(id) FROM queue")
                .apply(
                        BLOCK);
        assertThat(Blocks.text(out)).containsExactly("3", "0");
    }

    @Test
    void unfoldsArrays() {
        Block out = view("SELECT id, label FROM queue ARRAY JOIN labels AS label WHERE id < 2").apply(BLOCK);
        assertThat(Blocks.text(out)).containsExactly("0|0", "0|x", "1|1", "1|x");
    }

    /** A SELECT copies all columns through its joins, and a view only those that are read. */
    @ParameterizedTest
    @ValueSource(strings = {"SELECT id, label FROM queue ARRAY JOIN labels AS label",
        "SELECT labels, label FROM queue LEFT ARRAY JOIN arraySlice(labels, 1, id) AS label WHERE event = 'push'",
        "SELECT label, arrayMap(x -> x || raw, [label]) FROM queue ARRAY JOIN labels AS label",
        "SELECT a, b FROM queue ARRAY JOIN labels AS a ARRAY JOIN range(id) AS b WHERE raw != ''",
        "SELECT label, max(raw) FROM queue ARRAY JOIN labels AS label GROUP BY label WITH ROLLUP",
        "SELECT label FROM queue ARRAY JOIN labels AS label ORDER BY raw DESC, label LIMIT 1 BY event",
        "SELECT label, row_number() OVER (PARTITION BY event ORDER BY id, label) FROM queue ARRAY JOIN labels AS label",
        "SELECT DISTINCT * FROM (SELECT event, arrayJoin(labels) FROM queue UNION ALL SELECT event, raw FROM queue)",
        "SELECT q.raw, r.event FROM queue AS q LEFT JOIN queue AS r ON q.id = r.id + 1 AND q.labels != r.labels",
        "SELECT id, r.raw FROM queue ARRAY JOIN labels AS label FULL JOIN (SELECT id + 2 AS id, raw FROM queue) AS r USING id",
        "SELECT count() FROM queue AS q JOIN queue AS r USING event WHERE q.id < r.id"})
    void leavesOutOnlyColumnsThatNobodyReads(String sql) {
        Block selected = Blocks.of("WITH queue AS (" + ROWS + ") SELECT * FROM (" + sql + ") ORDER BY ALL");
        assertThat(Blocks.text(view(sql).apply(BLOCK))).containsExactlyInAnyOrderElementsOf(Blocks.text(selected));
    }

    @Test
    void joinsWithOtherTablesAsTheyAreThen() {
        Block users = Blocks.of("SELECT number AS id, 'user' || toString(number) AS name FROM numbers(2)");
        tables.with(TableDefinition.plain("default", "users", "MergeTree", users.schema().fields()), users, false);
        Block out = view("SELECT q.id, u.name FROM queue AS q ANY LEFT JOIN users AS u ON q.id = u.id").apply(BLOCK);
        assertThat(Blocks.text(out)).containsExactly("0|user0", "1|user1", "2|", "3|");
    }

    @Test
    void looksAtTheClockForEveryBlock() {
        AtomicLong seconds = new AtomicLong(1_600_000_000L);
        CompiledView view = CompiledView.compile(Blocks.query("SELECT toUnixTimestamp(now()) AS t FROM queue LIMIT 1"),
                QUEUE, tables,
                () -> QueryContext.builder(Principal.NODE)
                        .now(Instant.ofEpochSecond(seconds.incrementAndGet()))
                        .build());
        assertThat(Blocks.text(view.apply(BLOCK))).containsExactly("1600000002");
        assertThat(Blocks.text(view.apply(BLOCK))).containsExactly("1600000003");
    }

    @Test
    void keepsItsSchemaWhenNoRowIsLeft() {
        CompiledView view = view("SELECT id, lower(event) AS e FROM queue WHERE id > 100");
        Block out = view.apply(BLOCK);
        assertThat(out.rowCount()).isZero();
        assertThat(out.schema()).isEqualTo(view.schema());
        assertThat(out.schema().field(1).type().text()).isEqualTo("LowCardinality(String)");
    }

    @Test
    void refusesAnUnknownColumnWhenItIsMade() {
        assertThatThrownBy(() -> view("SELECT evnt FROM queue")).isInstanceOfSatisfying(UserException.class, e -> {
            assertThat(e.code()).isEqualTo(ErrorCode.UNKNOWN_IDENTIFIER);
            assertThat(e).hasMessageContaining("Maybe you meant: ['event']");
        });
    }
}
