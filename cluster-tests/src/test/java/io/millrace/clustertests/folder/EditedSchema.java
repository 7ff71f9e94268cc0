package io.millrace.clustertests.folder;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The files of a folder after some edits, and what its tables must then hold. It knows nothing of how a change is made. Message {@code i}
 * has values that follow from {@code i}, for every field that any edit may use. Owned by one thread.
 */
final class EditedSchema {
    private static final int MAX_FIELDS = 64;

    private final Map<Edit, Integer> counts = new EnumMap<>(Edit.class);
    private String history = "keep";

    /** A query that answers one number, and the number that it must answer. */
    record Expectation(String query, long answer) {}

    void make(Edit edit) {
        // Without a field to drop, one is added first.
        counts.merge(edit == Edit.DROP_FIELD && fields().isEmpty() ? Edit.ADD_FIELD : edit, 1, Integer::sum);
        history = Set.of(Edit.ADD_FIELD, Edit.QUERY_REPROCESSED).contains(edit)
                || (edit == Edit.DROP_FIELD && !fields().isEmpty()) ? "reprocess" : "keep";
    }

    private int count(Edit edit) {
        return counts.getOrDefault(edit, 0);
    }

    private String either(Edit edit, String even, String odd) {
        return count(edit) % 2 == 0 ? even : odd;
    }

    private boolean has(Edit edit) {
        return count(edit) % 2 == 1;
    }

    private String name(String stem, Edit edit) {
        return stem + count(edit);
    }

    private String renamed(String stem, Edit edit) {
        return count(edit) == 0 ? "\n" : " -- renamed from " + stem + (count(edit) - 1) + "\n";
    }

    private List<Integer> fields() {
        return IntStream.range(count(Edit.DROP_FIELD), count(Edit.ADD_FIELD) + 1).boxed().toList();
    }

    private String each(IntFunction<String> field) {
        return fields().stream().map(field::apply).collect(Collectors.joining());
    }

    private static long amountOf(long i) {
        return i % 97 + 1;
    }

    static String message(long i) {
        return "{\"seq\":" + i + ",\"user\":" + i % 13 + ",\"amount\":" + amountOf(i)
                + IntStream.range(0, MAX_FIELDS)
                        .mapToObj(n -> ",\"f" + n + "\":" + (i + n) % 11 + ",\"kind" + n + "\":" + i % 5)
                        .collect(Collectors.joining())
                + "}";
    }

    static String insert(long i) {
        return "INSERT INTO intake_all SETTINGS insert_deduplication_token = 'row-" + i + "' VALUES (" + i + ", "
                + amountOf(i) + ")";
    }

    /** Names have no database, and {@code ${db}} stands for it. */
    List<String> statements() {
        String amount = name("amount", Edit.RENAME_COLUMN);
        String kind = name("kind", Edit.RENAME_FIELD);
        String price = name("price", Edit.RENAME_INSERTED_COLUMN);
        String user = "user " + either(Edit.KEY_TYPE, "UInt32", "UInt64") + ",\n";
        String kindColumn = kind + " UInt8" + either(Edit.COLUMN_COMMENT, "", " COMMENT 'of five'") + ","
                + renamed("kind", Edit.RENAME_FIELD);
        List<String> all = new ArrayList<>(List.of(
                "CREATE TABLE events (\n" + either(Edit.COLUMN_ORDER, user + kindColumn, kindColumn + user)
                        + each(n -> "f" + n + " UInt8,\n")
                        + amount + either(Edit.COLUMN_TYPE, " UInt32", " UInt64") + ","
                        + renamed("amount", Edit.RENAME_COLUMN)
                        + either(Edit.COMPUTED_COLUMN, "", "odd UInt8 DEFAULT seq % 2,\n") + "seq UInt64"
                        + either(Edit.CODEC, "", " CODEC(Delta, ZSTD)")
                        + either(Edit.INDEX, "", ",\nINDEX by_seq seq TYPE minmax GRANULARITY 2")
                        + either(Edit.CONSTRAINT, "", ",\nCONSTRAINT small CHECK user < 100")
                        + "\n) ENGINE = " + either(Edit.ENGINE, "MergeTree", "ReplacingMergeTree")
                        + either(Edit.PARTITION_KEY, "", " PARTITION BY seq % 3")
                        + " ORDER BY " + either(Edit.SORTING_KEY, "(user, seq)", "(seq % 7, user, seq)")
                        + either(Edit.TABLE_SETTING, "", " SETTINGS merge_with_ttl_timeout = 600")
                        + either(Edit.TABLE_COMMENT, "", " COMMENT 'all events'"),
                "CREATE TABLE events_all AS events ENGINE = Distributed(default, ${db}, events)",
                "CREATE TABLE queue (seq UInt64, user UInt32, amount UInt32" + each(n -> ", f" + n + " UInt8") + ",\n"
                        + kind + " UInt8" + renamed("kind", Edit.RENAME_FIELD)
                        + ") ENGINE = Kafka('${brokers}', 'events', '${db}', "
                        + either(Edit.KAFKA_ARGUMENT, "'JSONEachRow'", "'JSONLines'") + ")"
                        + either(Edit.KAFKA_SETTING, "", " SETTINGS kafka_max_block_size = 5000"),
                "-- history: " + history + "\n" + renamed("loader", Edit.RENAME_VIEW) + "CREATE MATERIALIZED VIEW "
                        + name("loader", Edit.RENAME_VIEW)
                        + " TO events AS SELECT seq, user, " + kind + each(n -> ", f" + n) + ", amount * " + factor()
                        + " AS " + amount + " FROM queue"
                        + either(Edit.QUERY_KEPT, "", " WHERE user < 100"),
                "CREATE MATERIALIZED VIEW by_user ENGINE = SummingMergeTree ORDER BY "
                        + either(Edit.ROLL_UP_KEY, "(user, k)", "(k, user)")
                        + " AS SELECT toUInt64(user) AS user, seq % 2 AS k, sum(" + amount
                        + either(Edit.ROLL_UP_QUERY, "", " + 1") + ") AS total FROM events GROUP BY user, k",
                "CREATE TABLE intake (id UInt64, cents UInt32) ENGINE = ReplicatedMergeTree ORDER BY id",
                "CREATE TABLE intake_all AS intake ENGINE = Distributed(default, ${db}, intake, id)",
                "CREATE TABLE orders (id UInt64, day Date DEFAULT '2026-01-01',\n" + price + " UInt32"
                        + renamed("price", Edit.RENAME_INSERTED_COLUMN)
                        + either(Edit.PROJECTION, "", ", PROJECTION by_day (SELECT day, count() GROUP BY day)")
                        + ") ENGINE = ReplicatedMergeTree ORDER BY id"
                        + either(Edit.TTL, "", " TTL day + INTERVAL 50 YEAR"),
                "-- history: keep\nCREATE MATERIALIZED VIEW ordering TO orders AS SELECT id, cents AS " + price
                        + " FROM intake",
                "CREATE TABLE takings (k UInt8, total UInt64) ENGINE = ReplicatedSummingMergeTree ORDER BY k",
                "-- history: keep\nCREATE MATERIALIZED VIEW taking TO takings AS SELECT 0 AS k, sum(" + price
                        + ") AS total FROM orders",
                "CREATE MATERIALIZED VIEW revenue REFRESH EVERY " + either(Edit.REFRESH_SCHEDULE, "1", "2")
                        + " SECOND INCREMENTAL AS SELECT id % 4 AS k, sum(cents"
                        + either(Edit.INCREMENTAL_QUERY, "", " * 2") + ") AS total FROM intake GROUP BY k",
                "CREATE FUNCTION ${db}_bonus AS x -> x + " + count(Edit.FUNCTION),
                "CREATE VIEW report AS SELECT ${db}_bonus(count()) + " + count(Edit.PLAIN_VIEW)
                        + " AS n FROM events_all",
                "CREATE DICTIONARY squares (id UInt64, n UInt64) PRIMARY KEY id SOURCE(CLICKHOUSE(QUERY 'SELECT toUInt64(1) AS id, toUInt64("
                        + count(Edit.DICTIONARY)
                        + ") AS n')) LIFETIME(0) LAYOUT(FLAT())",
                renamed("notes", Edit.RENAME_TABLE) + "CREATE TABLE " + name("notes", Edit.RENAME_TABLE)
                        + " (n UInt8) ENGINE = MergeTree ORDER BY n"));
        if (has(Edit.ROLL_UP)) {
            all.add("CREATE MATERIALIZED VIEW counted ENGINE = SummingMergeTree ORDER BY k AS SELECT seq % 3 AS k, count() AS n FROM events GROUP BY k");
        }
        if (has(Edit.ROLL_UP_WITH_TARGET)) {
            all.add("CREATE TABLE ids (id UInt64) ENGINE = ReplicatedMergeTree ORDER BY id");
            all.add("CREATE MATERIALIZED VIEW listing TO ids AS SELECT id FROM intake");
        }
        if (has(Edit.SECOND_VIEW_OF_KAFKA)) {
            all.add("CREATE MATERIALIZED VIEW raw ENGINE = MergeTree ORDER BY seq AS SELECT seq FROM queue");
        }
        if (has(Edit.SECOND_KAFKA_TABLE)) {
            all.add("CREATE TABLE audit (seq UInt64) ENGINE = Kafka('${brokers}', 'events', '${db}-audit"
                    + count(Edit.SECOND_KAFKA_TABLE) + "', 'JSONEachRow')");
            Stream.of("audited", "audited_again")
                    .forEach(view -> all.add("CREATE MATERIALIZED VIEW " + view
                            + " ENGINE = MergeTree ORDER BY seq AS SELECT seq FROM audit"));
        }
        return all;
    }

    private int factor() {
        return count(Edit.QUERY_REPROCESSED) + 1;
    }

    /** Each value is weighted by its row, so that a wrong, lost or doubled one changes the sum. */
    List<Expectation> expectations(long messageCount, long insertCount) {
        List<Expectation> all = new ArrayList<>();
        BiConsumer<String, LongUnaryOperator> ofMessages = (query, value) -> all
                .add(new Expectation(query, LongStream.range(0, messageCount).map(value).sum()));
        BiConsumer<String, LongUnaryOperator> ofInserts = (query, value) -> all
                .add(new Expectation(query, LongStream.range(0, insertCount).map(value).sum()));
        ofMessages.accept("SELECT count() FROM events_all", _ -> 1);
        ofMessages.accept("SELECT uniqExact(seq) FROM events_all", _ -> 1);
        ofMessages.accept("SELECT sum((seq + 1) * " + name("amount", Edit.RENAME_COLUMN) + ") FROM events_all",
                i -> (i + 1) * amountOf(i) * factor());
        ofMessages.accept(
                "SELECT sum((seq + 1) * (user * 5 + " + name("kind", Edit.RENAME_FIELD) + ")) FROM events_all",
                i -> (i + 1) * (i % 13 * 5 + i % 5));
        fields().forEach(n -> ofMessages.accept("SELECT sum((seq + 1) * f" + n + ") FROM events_all",
                i -> (i + 1) * ((i + n) % 11)));
        ofMessages.accept("SELECT sum((user + 1) * total) FROM cluster(default, by_user)",
                i -> (i % 13 + 1) * (amountOf(i) * factor() + (has(Edit.ROLL_UP_QUERY) ? 1 : 0)));
        ofInserts.accept("SELECT sum((id + 1) * " + name("price", Edit.RENAME_INSERTED_COLUMN)
                + ") FROM cluster(default, orders)", i -> (i + 1) * amountOf(i));
        ofInserts.accept("SELECT sum(total) FROM cluster(default, takings)", EditedSchema::amountOf);
        ofInserts.accept("SELECT sum((k + 1) * total) FROM revenue",
                i -> (i % 4 + 1) * amountOf(i) * (has(Edit.INCREMENTAL_QUERY) ? 2 : 1));
        all.add(new Expectation("SELECT n FROM report", messageCount + count(Edit.FUNCTION) + count(Edit.PLAIN_VIEW)));
        all.add(new Expectation("SELECT dictGet('squares', 'n', toUInt64(1))", count(Edit.DICTIONARY)));
        all.add(new Expectation("SELECT count() FROM cluster(default, " + name("notes", Edit.RENAME_TABLE) + ")", 1));
        if (has(Edit.COMPUTED_COLUMN)) {
            ofMessages.accept("SELECT sum((seq + 1) * odd) FROM events_all", i -> (i + 1) * (i % 2));
        }
        if (has(Edit.ROLL_UP)) {
            ofMessages.accept("SELECT sum((k + 1) * n) FROM cluster(default, counted)", i -> i % 3 + 1);
        }
        if (has(Edit.ROLL_UP_WITH_TARGET)) {
            ofInserts.accept("SELECT sum(id + 1) FROM cluster(default, ids)", i -> i + 1);
        }
        Stream.concat(Stream.of("raw").filter(_ -> has(Edit.SECOND_VIEW_OF_KAFKA)),
                Stream.of("audited", "audited_again").filter(_ -> has(Edit.SECOND_KAFKA_TABLE)))
                .forEach(view -> ofMessages.accept("SELECT sum(seq + 1) FROM cluster(default, " + view + ")",
                        i -> i + 1));
        return all;
    }
}
