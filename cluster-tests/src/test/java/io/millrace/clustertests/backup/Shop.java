package io.millrace.clustertests.backup;

import io.millrace.clustertests.oracle.ChangeHistory;
import io.millrace.clustertests.oracle.ChangeHistory.Latest;
import io.millrace.clustertests.oracle.ChangeHistory.Offsets;
import io.millrace.clustertests.oracle.ChangeProducer;
import io.millrace.clustertests.process.Setup;
import io.millrace.clustertests.sql.Answer;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The database of the cells, and its comparison with what was sent. Each table has a Distributed table {@code <name>_all}. */
public final class Shop {
    public static final String NAME = "shop";
    static final int COUNTERS = 200;
    public static final List<String> TABLES = List.of("events", "totals", "latest", "inserted", "counters");
    private static final String MESSAGE = "key, deleted, _partition AS partition, _offset AS offset";

    private Shop() {}

    /** @param sql in the empty database */
    public static void create(SqlClient sql, Setup setup) throws IOException, InterruptedException {
        sql.run("CREATE TABLE changes (key UInt32, deleted UInt8) ENGINE = Kafka('{broker}', '" + ChangeProducer.TOPIC
                + "', 'changes', 'JSONEachRow')" + setup.kafkaSettings(1_500));
        table(sql, "events",
                "deleted UInt8, partition UInt8, offset UInt64, touched UInt64) ENGINE = MergeTree PARTITION BY partition % 2");
        table(sql, "totals", "messages UInt64, offsets UInt64) ENGINE = SummingMergeTree");
        // Without a version the order of the parts decides, which a restore must keep.
        table(sql, "latest", "deleted UInt8, partition UInt8, offset UInt64) ENGINE = ReplacingMergeTree");
        table(sql, "inserted", "batch UInt32) ENGINE = MergeTree");
        table(sql, "counters", "n UInt64) ENGINE = MergeTree");
        sql.run("INSERT INTO counters_all SELECT number, 0 FROM numbers(" + COUNTERS + ")");
        view(sql, "events", MESSAGE + " FROM changes");
        view(sql, "totals", "key, count() AS messages, sum(_offset) AS offsets FROM changes GROUP BY key");
        view(sql, "latest", MESSAGE + " FROM changes");
    }

    private static void table(SqlClient sql, String name, String rest) throws IOException, InterruptedException {
        sql.run("CREATE TABLE " + name + " (key UInt32, " + rest + " ORDER BY key");
        sql.run("CREATE TABLE " + name + "_all AS " + name + " ENGINE = Distributed(default, " + NAME + ", " + name
                + ", cityHash64(key))");
    }

    private static void view(SqlClient sql, String name, String select) throws IOException, InterruptedException {
        sql.run("CREATE MATERIALIZED VIEW " + name + "_mv TO " + name + "_all AS SELECT " + select);
    }

    /** By topic partition, the offset after the newest row. */
    static List<Long> ends(SqlClient sql) throws IOException, InterruptedException {
        List<Long> ends = new ArrayList<>(Collections.nCopies(ChangeHistory.PARTITIONS, 0L));
        offsets(sql).forEach(each -> ends.set(each.partition(), each.endExclusive()));
        return ends;
    }

    private static List<Offsets> offsets(SqlClient sql) throws IOException, InterruptedException {
        return numbers(sql,
                "SELECT partition, count(), uniqExact(offset), max(offset + 1), sum(key) FROM events_all GROUP BY partition")
                .map(row -> new Offsets(Math.toIntExact(row.get(0)), row.get(1), row.get(2), row.get(3), row.get(4)))
                .toList();
    }

    /** What is wrong in the plain, the Summing and the Replacing target, once the stream has paused. */
    public static Optional<String> judgeStream(SqlClient sql, ChangeHistory history)
            throws IOException, InterruptedException {
        List<Offsets> offsets = offsets(sql);
        List<Latest> latest = numbers(sql, "SELECT key, offset FROM latest_all FINAL WHERE NOT deleted")
                .map(row -> new Latest(Math.toIntExact(row.getFirst()), row.getLast()))
                .toList();
        Map<Integer, List<Long>> totals = numbers(sql,
                "SELECT key, sum(messages), sum(offsets) FROM totals_all GROUP BY key")
                .collect(Collectors.toMap(row -> Math.toIntExact(row.getFirst()), row -> row.subList(1, 3)));
        Map<Integer, List<Long>> sent = history.totals();
        return history.judgeRows(offsets, offsets, history.ends())
                .or(() -> history.judgeLatest(latest, history.ends()))
                .or(() -> Stream.concat(sent.keySet().stream(), totals.keySet().stream())
                        .filter(key -> !sent.getOrDefault(key, List.of()).equals(totals.get(key)))
                        .findFirst()
                        .map(key -> "key " + key + " has the totals " + totals.get(key) + " instead of "
                                + sent.get(key)));
    }

    static Stream<List<Long>> numbers(SqlClient sql, String query) throws IOException, InterruptedException {
        return sql.rows(query + Answer.WHOLE).stream().map(row -> row.stream().map(Long::valueOf).toList());
    }
}
