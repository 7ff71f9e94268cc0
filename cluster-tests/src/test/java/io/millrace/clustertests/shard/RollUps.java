package io.millrace.clustertests.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.oracle.ChangeHistory;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A database with a target of each kind behind its table {@code fan}, for the rows of the stream.
 *
 * @param isKeyed the rows of a key come in one shard, in the order of their messages. Only then are there tables where the later row wins
 */
record RollUps(String database, boolean isKeyed) {
    private static final String COLUMNS = " (key UInt32, deleted UInt8, offset UInt64)";

    /** @param fanEngine Null, or one that keeps the rows */
    void create(SqlClient sql, String fanEngine) throws IOException, InterruptedException {
        String view = "CREATE MATERIALIZED VIEW $.%s ENGINE = %s ORDER BY key AS SELECT %s FROM $.fan %s";
        List<String> statements = new ArrayList<>(
                List.of("CREATE DATABASE $", "CREATE TABLE $.fan" + COLUMNS + " ENGINE = " + fanEngine,
                        "CREATE TABLE $.plain" + COLUMNS
                                + " ENGINE = ReplicatedMergeTree('/faulty/$/{shard}', '{replica}') ORDER BY key",
                        "CREATE TABLE $.spread AS $.plain ENGINE = Distributed(default, $, plain, offset)",
                        "CREATE MATERIALIZED VIEW $.to_plain TO $.spread AS SELECT * FROM $.fan",
                        view.formatted("sums", "SummingMergeTree", "key, count() AS c, sum(offset) AS s",
                                "GROUP BY key"),
                        view.formatted("states", "AggregatingMergeTree",
                                "key, countState() AS c, sumState(offset) AS s", "GROUP BY key")));
        if (isKeyed) {
            statements.add(view.formatted("latest", "ReplacingMergeTree", "*", ""));
            // Each message cancels the row before it, and adds its own.
            statements.add(view.formatted("signed", "CollapsingMergeTree(sign)", "key, deleted, offset, sign",
                    "ARRAY JOIN [-1, 1]::Array(Int8) AS sign"));
        }
        for (String statement : statements) {
            sql.run(statement.replace("$", database));
        }
    }

    String feed(String source, boolean populates) {
        return "CREATE MATERIALIZED VIEW " + database + ".history TO " + database + ".fan"
                + (populates ? " POPULATE" : "") + " AS SELECT key, deleted, "
                + (source.equals(Pipelines.QUEUE) ? "_offset AS offset" : "offset") + " FROM default." + source;
    }

    void compare(SqlClient sql, ChangeHistory sent) throws IOException, InterruptedException {
        Map<String, String> totalsByTable = Map.of("plain", "count(), sum(offset)", "sums", "sum(c), sum(s)", "states",
                "countMerge(c), sumMerge(s)");
        for (Map.Entry<String, String> table : totalsByTable.entrySet()) {
            Map<Integer, List<Long>> totals = sql
                    .rows("SELECT key, " + table.getValue() + " FROM " + whole(table.getKey()) + " GROUP BY key")
                    .stream()
                    .collect(Collectors.toMap(row -> Integer.valueOf(row.getFirst()),
                            row -> row.stream().skip(1).map(Long::valueOf).toList()));
            assertThat(totals).as(table.getKey()).isEqualTo(sent.totals());
        }
        for (String table : isKeyed ? List.of("latest", "signed") : List.<String> of()) {
            List<ChangeHistory.Latest> rows = sql
                    .rows("SELECT key, offset FROM " + whole(table) + " FINAL WHERE NOT deleted")
                    .stream()
                    .map(row -> new ChangeHistory.Latest(Integer.parseInt(row.getFirst()),
                            Long.parseLong(row.getLast())))
                    .toList();
            assertThat(sent.judgeLatest(rows, sent.ends())).as(table).isEmpty();
        }
    }

    private String whole(String table) {
        return "cluster(default, " + database + "." + table + ")";
    }
}
