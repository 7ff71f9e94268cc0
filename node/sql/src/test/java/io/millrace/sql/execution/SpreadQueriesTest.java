package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.explain.Explanation;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBytes;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Where plans are cut, and what depends on the shard. The shards have the ids 0 to 99, 100 to 199 and 200 to 299. */
class SpreadQueriesTest {
    private final MemoryShards shards = new MemoryShards()
            .with("t", Blocks.of(
                    "SELECT number AS id, id % 4 AS k, nullIf(id % 5, 0) AS n, concat('s', toString(id % 7)) AS s FROM numbers(300)"))
            .with("few", Blocks.of("SELECT arrayJoin([1, 150, 101, 2, 201, 299])::UInt64 AS id, id * 2 AS twice"));

    private List<String> rows(String sql) {
        return Answers.rows(sql, MemoryShards.context(1).build(), shards);
    }

    /** Checks the answer against that of one table, and returns how many rows the shards have sent. */
    private long sentFor(String sql) {
        List<String> expected = rows(sql.replace("$", "one_"));
        shards.sentRowCount = 0;
        assertThat(rows(sql.replace("$", "all_"))).as(sql).isNotEmpty().isEqualTo(expected);
        return shards.sentRowCount;
    }

    @Test
    void shardsFilterUnfoldAndLimit() {
        assertThat(sentFor("SELECT id + 1 FROM $t WHERE id % 100 = 7")).isEqualTo(3);
        assertThat(sentFor("SELECT x FROM $t ARRAY JOIN [id, k] AS x WHERE x = 250")).isEqualTo(1);
        assertThat(sentFor("SELECT id FROM $t WHERE arrayExists(x -> x = id, [5, 205])")).isEqualTo(2);
        assertThat(sentFor("SELECT id FROM $t WHERE k = 1 LIMIT 2, 3")).isEqualTo(15);
        assertThat(sentFor("SELECT id FROM $t WHERE k = 1 LIMIT 2, 3 SETTINGS distributed_push_down_limit = 0"))
                .isEqualTo(75);
        assertThat(sentFor("SELECT id FROM $t WHERE id = 7 SETTINGS query_plan_enable_optimizations = 0"))
                .isEqualTo(300);
    }

    @Test
    void whatIsNotPortableStaysWithTheAsker() {
        assertThat(sentFor("SELECT id FROM $t WHERE arrayReduce('sum', [id, 1]) = 6 AND k = 1")).isEqualTo(75);
        assertThat(sentFor("SELECT id FROM $t WHERE arrayReduce('sum', [k]) > 0 AND intDiv(6, k) = 2")).isEqualTo(300);
        assertThat(sentFor("SELECT max(r) FROM (SELECT rowNumberInAllBlocks() AS r FROM $t WHERE k = 0)"))
                .isEqualTo(75);
        assertThat(sentFor("SELECT arrayReduce('sum', [k % 2]) AS odd, count() FROM $t GROUP BY odd ORDER BY odd"))
                .isEqualTo(6);
        sentFor("SELECT if(arrayReduce('sum', [k]) > 0, intDiv(6, k), 0), arrayMap(x -> arrayReduce('max', [x + 1, k]), [n]) FROM $t");
    }

    @Test
    void whatAnOlderNodeWouldComputeInAnotherWayStaysWithTheAsker() {
        for (String condition : List.of("extractURLParameter(concat('?a=', toString(id)), 'a') = '7'",
                "match(toString(id), '(?m)^7\\\\z')", "multiMatchAny(toString(id), ['x', '(?m)^7\\\\z'])",
                "hasAnyTokens(toString(id), '7', 'array')", "JSONExtractFloat(toString(id)) = 7",
                "JSONExtract(concat('[', toString(id), ']'), 'Array(Float32)')[1] = 7",
                "simpleJSONExtractFloat(concat('\"a\":', toString(id)), 'a') = 7",
                "JSONExtractFloat(concat('{\"a\":', toString(id), '}'), 'a') + JSONHas(concat('{\"a\":', toString(id), '}'), 'a') = 8",
                "CAST(id AS String) = '7' SETTINGS cast_keep_nullable = 1",
                "toJSONString(id) = '\"7\"' SETTINGS output_format_json_quote_64bit_integers = 1")) {
            shards.hasOlderNode = false;
            assertThat(sentFor("SELECT id FROM $t WHERE " + condition)).as(condition).isEqualTo(1);
            shards.hasOlderNode = true;
            assertThat(sentFor("SELECT id FROM $t WHERE " + condition)).as(condition).isEqualTo(300);
        }
        assertThat(sentFor("SELECT id FROM $t WHERE match(toJSONString(id), '^7\\\\z')")).isEqualTo(1);
    }

    @Test
    void shardsComputeTheArgumentsOfWhatTheAskerAggregates() {
        sentFor("SELECT varPop(length(concat(s, toString(id)))) FROM $t WHERE k = 1");
        assertThat(shards.lastBatch).as("the header and the lengths").hasSize(2).last().isInstanceOf(LongColumn.class);
    }

    @Test
    void aCallIsBoundWithTheArgumentsAndSettingsThatItHad() {
        assertThat(sentFor("SELECT count() FROM (SELECT 1 AS c, id FROM $t) WHERE isConstant(c) = 0")).isEqualTo(3);
        assertThat(sentFor(
                "SELECT * FROM (SELECT toTypeName(CAST(n + 0 AS Int8)) AS y FROM $t WHERE id = 1 SETTINGS cast_keep_nullable = 1)"))
                .isEqualTo(1);
    }

    @Test
    void shardsSendGroups() {
        assertThat(sentFor(
                "SELECT k, count(), sum(n), avg(id), min(s), max(id), median(id) FROM $t GROUP BY k ORDER BY k"))
                .isEqualTo(12);
        assertThat(sentFor("SELECT k, s, count() FROM $t GROUP BY CUBE(k, s) ORDER BY ALL")).isEqualTo(84);
        assertThat(sentFor("SELECT uniq(s), uniqIf(s, k = 1), count() FROM $t")).isEqualTo(42);
        assertThat(sentFor("SELECT uniq(s), uniq(id) FROM $t")).isEqualTo(3);
        assertThat(sentFor("SELECT DISTINCT k FROM $t ORDER BY k")).isEqualTo(12);
        assertThat(sentFor("SELECT arraySort(topKWeighted(4)(k, id)) FROM $t")).isEqualTo(300);
    }

    @Test
    void theLimitOnGroupsCountsOnlyThoseOfTheQuery() {
        String limited = " SETTINGS max_rows_to_group_by = 5, max_block_size = 10";
        assertThat(sentFor("SELECT k, uniq(id) FROM $t GROUP BY k ORDER BY k" + limited)).isEqualTo(12);
        assertThat(sentFor("SELECT uniq(id) FROM $t" + limited + ", group_by_overflow_mode = 'any'")).isEqualTo(3);
        assertThat(sentFor(
                "SELECT arrayReduce('max', [id]) % 2 AS odd, count() FROM $t GROUP BY odd ORDER BY odd" + limited))
                .isEqualTo(300);
    }

    @Test
    void groupsOfTheShardingKeyEndOnTheirShards() {
        String trusting = " SETTINGS optimize_skip_unused_shards = 1";
        String top = "SELECT id, varPop(x) AS v FROM $t ARRAY JOIN [k, 2] AS x GROUP BY id, s HAVING v > 0 ORDER BY v, id LIMIT 2";
        assertThat(sentFor(top + trusting)).isEqualTo(6);
        assertThat(sentFor(top)).isEqualTo(600);
        assertThat(sentFor(top + trusting + ", optimize_distributed_group_by_sharding_key = 0")).isEqualTo(600);
        assertThat(sentFor("SELECT count() FROM (SELECT DISTINCT id, k FROM $t)" + trusting)).isEqualTo(3);
        assertThat(sentFor("SELECT id, count() FROM $few GROUP BY id WITH ROLLUP ORDER BY ALL" + trusting))
                .isEqualTo(6);
        assertThat(sentFor("SELECT id, count() FROM (SELECT k AS id FROM $t) GROUP BY id ORDER BY id" + trusting))
                .isEqualTo(12);
        assertThat(rows(
                "SELECT a.id, count() FROM all_t AS a RIGHT JOIN few AS b ON a.id = b.id GROUP BY a.id ORDER BY 1 LIMIT 1"
                        + trusting))
                .containsExactly("0|2");
    }

    @Test
    void theSumInAnAverageDoesNotWrapAroundOnItsWay() {
        sentFor("SELECT avg(1700000000000000000 + id), avg(-1700000000000000000 - id), avgIf(bitNot(id), k = 1) FROM $t");
    }

    @Test
    void aShardWithoutRowsAddsNothingToTheOneGroup() {
        sentFor("SELECT min(id), max(-id), any(s), sum(n), avg(id), count() FROM $t WHERE id > 250");
        sentFor("SELECT min(id), max(n), any(s), sum(n), avg(id), count(), uniq(s) FROM $t WHERE id > 999");
        sentFor("SELECT min(id), max(n), any(s), sum(n), avg(id), count() FROM $t WHERE id > 999");
    }

    @Test
    void shardsCountWithoutReading() {
        assertThat(rows("SELECT count() FROM all_t")).containsExactly("300");
        assertThat(shards.shards).allSatisfy(shard -> assertThat(shard.scans).isEmpty());
    }

    @Test
    void aFilterAboveAJoinReachesTheScansOfTheShards() {
        rows("SELECT count() FROM all_t AS a JOIN all_few AS b USING (id) WHERE a.id = 150");
        assertThat(shards.shards.getLast().scans).hasSize(2)
                .allSatisfy(scan -> assertThat(scan.predicate().orElseThrow().requiredValues("id")).isPresent());
    }

    @Test
    void sortedRowsAreMerged() {
        assertThat(sentFor("SELECT id, n FROM $t ORDER BY n DESC NULLS FIRST, s")).isEqualTo(300);
        assertThat(sentFor("SELECT id FROM $t ORDER BY s DESC, id DESC LIMIT 3, 4")).isEqualTo(21);
        assertThat(sentFor("SELECT id FROM $t ORDER BY id DESC LIMIT 1, 1 BY k")).isEqualTo(24);
        sentFor("SELECT id, sum(id) OVER (PARTITION BY k ORDER BY id) FROM $t ORDER BY id");
    }

    @Test
    void rowsBeforeTheLimitAreThoseOfAllShards() {
        try (SelectResult result = SelectExecutor.execute(
                Blocks.query("SELECT id FROM all_t WHERE k > 0 ORDER BY id LIMIT 2"),
                MemoryShards.context(1).build(), shards)) {
            assertThat(Blocks.text(result.next())).containsExactly("1", "2");
            assertThat(result.next()).isNull();
            assertThat(result.rowsBeforeLimit()).contains(225L);
        }
    }

    @Test
    void rowsToReadAreLimitedForAllShardsAndForEach() {
        String query = "SELECT id FROM all_t WHERE s = 'none' SETTINGS ";
        assertThatThrownBy(() -> rows(query + "max_rows_to_read = 250")).hasMessageContaining("max rows: 250");
        assertThatThrownBy(() -> rows(query + "max_rows_to_read_leaf = 50")).hasMessageContaining("on leaf node");
        assertThat(rows(query + "max_rows_to_read_leaf = 150")).isEmpty();
    }

    @Test
    void eachRowHasTheValuesOfItsShard() {
        assertThat(rows(
                "SELECT hostName(), getMacro('shard'), shardNum(), shardCount(), _shard_num, min(id) FROM all_t GROUP BY ALL ORDER BY 1"))
                .containsExactly("host1|01|1|3|1|0", "host2|02|2|3|2|100", "host3|03|3|3|3|200");
        assertThat(rows(
                "SELECT hostName(), row_number() OVER (ORDER BY id) FROM all_t WHERE hostName() != 'host1' AND id % 100 = 0"))
                .containsExactly("host2|1", "host3|2");
        assertThat(rows("SELECT hostName(), count() FROM all_t")).containsExactly("host1|300");
        assertThat(rows("SELECT DISTINCT hostName(), shardNum() FROM (SELECT id FROM all_t)"))
                .containsExactly("host1|0");
    }

    @Test
    void spreadTablesAfterJoinAndInHaveAllRows() {
        for (String global : List.of("", "GLOBAL ")) {
            assertThat(sentFor("SELECT id FROM $t WHERE id " + global + "IN (SELECT id FROM $few) ORDER BY id"))
                    .isEqualTo(12);
            sentFor("SELECT id, twice FROM $t " + global + "FULL JOIN $few USING (id) ORDER BY id");
        }
        sentFor("SELECT id FROM $t WHERE id = (SELECT max(id) FROM $few)");
        sentFor("SELECT id FROM $t AS a WHERE EXISTS (SELECT 1 FROM $few AS b WHERE b.twice = a.id) ORDER BY id");
    }

    @Test
    void aPlainTableAfterJoinAndInIsThatOfEachShard() {
        List<String> colocated = List.of("1", "101", "201", "299");
        for (String rest : List.of("JOIN few USING (id)", "AS a, few AS b WHERE a.id = b.id",
                "LEFT SEMI JOIN few USING (id)",
                "WHERE id IN (SELECT id FROM few)", "WHERE id IN (SELECT max(id) FROM few GROUP BY twice)",
                "WHERE (id, id * 2) IN few", "JOIN few USING (id) WHERE arrayReduce('sum', [twice]) > 0",
                "AS a JOIN few AS b ON arrayReduce('sum', [a.id]) = b.id")) {
            assertThat(rows("SELECT id FROM all_t " + rest + " ORDER BY 1")).as(rest).isEqualTo(colocated);
            assertThat(rows("SELECT id FROM all_t " + rest.replace("few", "all_few")
                    + " ORDER BY 1 SETTINGS distributed_product_mode = 'local'"))
                    .as(rest)
                    .isEqualTo(colocated);
        }
        assertThat(rows("SELECT n IN (SELECT id FROM few) FROM all_t WHERE id IN (0, 1, 101, 102) ORDER BY id"))
                .containsExactly("NULL", "1", "0", "1");
        assertThat(rows("SELECT count() FROM all_t RIGHT JOIN few USING (id)")).containsExactly("6");
    }

    @Test
    void aJoinWithEachShardsTableRunsOnTheShards() {
        assertThat(rows("SELECT sum(twice) FROM all_t JOIN few USING (id)")).containsExactly("1204");
        assertThat(shards.fragments).hasSize(1);
        assertThat(shards.sentRowCount).isEqualTo(3);
    }

    @Test
    void afterGlobalAndAfterTheShardsAPlainTableIsTheAskers() {
        for (String query : List.of("all_t GLOBAL JOIN few USING (id) ORDER BY id",
                "all_t WHERE id GLOBAL IN (SELECT id FROM few) ORDER BY id",
                "all_t JOIN few USING (id) ORDER BY id SETTINGS prefer_global_in_and_join = 1",
                "(SELECT id FROM all_t) AS a JOIN few USING (id) ORDER BY id", "few JOIN all_t USING (id) ORDER BY id",
                "all_t GROUP BY id HAVING id IN (SELECT id FROM few) ORDER BY id")) {
            assertThat(rows("SELECT id FROM " + query)).as(query).containsExactly("1", "150");
        }
    }

    @Test
    void whatEachShardCannotJoinByItselfIsRefused() {
        Map.of("JOIN (SELECT id, rank() OVER () FROM few) AS b USING (id)", "a window function",
                "WHERE id IN (SELECT id FROM few WHERE id IN (SELECT id FROM t))", "a further IN",
                "WHERE id IN (SELECT id FROM few JOIN all_t USING (id))", "table default.all_t",
                "AS a RIGHT JOIN all_few AS b USING (id) JOIN few AS c ON c.id = b.id", "RIGHT or FULL JOIN")
                .forEach(
                        (rest, obstacle) -> assertThatThrownBy(() -> rows("SELECT count() FROM all_t " + rest)).as(rest)
                                .isInstanceOfSatisfying(UserException.class,
                                        e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_IMPLEMENTED))
                                .hasMessageContainingAll(obstacle, "write GLOBAL"));
    }

    @Test
    void withoutMergingEachShardGivesItsOwnAnswer() {
        String setting = " SETTINGS distributed_group_by_no_merge = ";
        assertThat(rows("SELECT hostName(), max(id) FROM all_t" + setting + 1)).containsExactly("host1|99", "host2|199",
                "host3|299");
        assertThat(rows("SELECT id FROM all_t ORDER BY id DESC LIMIT 1" + setting + 1)).containsExactly("99", "199",
                "299");
        assertThat(rows("SELECT max(id) AS m FROM all_t ORDER BY m DESC LIMIT 2" + setting + 2)).containsExactly("299",
                "199");
        assertThat(rows("SELECT sum(u) FROM (SELECT uniq(k) AS u FROM all_t" + setting + "1)")).containsExactly("12");
        assertThat(rows("SELECT count() FROM all_t JOIN few USING (id)" + setting + 1)).containsExactly("1", "1", "2");
        assertThatThrownBy(() -> rows("SELECT count() FROM all_t GLOBAL JOIN few USING (id)" + setting + 1))
                .hasMessageContaining("distributed_group_by_no_merge is not supported with table default.few");
    }

    @Test
    void aMaterializedViewReadsAllShardsForItsBlock() {
        Block block = Blocks.of("SELECT arrayJoin([2, 3, 299])::UInt64 AS id");
        TableDefinition source = TableDefinition.plain("default", "source", "Null", block.schema().fields());
        for (String query : List.of("source WHERE id IN (SELECT id FROM all_few)", "all_few JOIN source USING (id)",
                "all_few WHERE id IN (SELECT id FROM source)")) {
            CompiledView view = CompiledView.compile(Blocks.query("SELECT id FROM " + query), source, shards,
                    () -> MemoryShards.context(1).build());
            assertThat(Blocks.text(view.apply(block))).as(query).containsExactly("2", "299");
        }
    }

    @Test
    void aScanGivesTheRowsOfAllShards() {
        try (BlockStream rows = shards.table("default", "all_few")
                .orElseThrow()
                .scan(ScanRequest.of(List.of("_shard_num", "id")), MemoryShards.context(1).build())) {
            assertThat(Stream.generate(rows::next)
                    .takeWhile(Objects::nonNull)
                    .flatMap(block -> Blocks.text(block).stream()))
                    .containsExactly("1|1", "1|150", "2|101", "2|2", "3|201", "3|299");
        }
    }

    @Test
    void explainShowsWhatTheShardsRun() {
        Statement.Explain explain = (Statement.Explain) SqlParser
                .parse("EXPLAIN actions = 0, description = 0 SELECT k, avg(id) FROM all_t WHERE n > 1 GROUP BY k")
                .statement();
        try (BlockStream lines = Explanation.of(explain, MemoryShards.context(1).build(), shards)) {
            assertThat(Blocks.text(lines.next()).stream().map(String::strip))
                    .containsExactly("Expression", "Aggregating", "ReadFromRemote", "Aggregating", "Filter",
                            "ReadFromStorage");
        }
    }

    /**
     * The file has each kind of step and of expression. It is the fragment of a query that groups {@code all_t} by {@code s}, after an
     * ARRAY JOIN and an ASOF JOIN with a union over {@code few}.
     */
    @Test
    void aFragmentOfVersion1IsStillRead() throws IOException {
        try (InputStream golden = getClass().getResourceAsStream("fragment-1.bin");
                Fragments.Batches batches = Fragments.run(golden.readAllBytes(), 2, MemoryShards.context(2).build(),
                        shards.shards.get(1))) {
            List<Column> batch = batches.next();
            assertThat(((LongColumn) batch.get(0)).copyValues()).as("header").containsExactly(2, 2, 0);
            assertThat(IntStream.range(0, 2)
                    .mapToObj(row -> ((StringColumn) batch.get(1)).stringAt(row) + " "
                            + HexFormat.of().formatHex(ByteText.encode(((StringColumn) batch.get(2)).stringAt(row)))
                            + " "
                            + ((LongColumn) batch.get(3)).valueAt(row)))
                    .containsExactly("s1 01200000000000000008 8",
                            "s2 01170000000000000006 6");
        }
    }

    @Test
    void aFragmentOfAnotherVersionIsRefused() {
        byte[] fragment = ColumnBytes.encode(List.of(new LongColumn(new long[] {2}, 0, 1), ColumnShapes.string("")));
        assertThatThrownBy(() -> Fragments.run(fragment, 1, MemoryShards.context(1).build(), shards))
                .hasMessageContaining("it has version 2, and this node reads version 1");
    }
}
