package io.millrace.clustertests.fullsoak;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.backup.Shop;
import io.millrace.clustertests.oracle.ProducerRecordBook;
import io.millrace.clustertests.oracle.TableComparison;
import io.millrace.clustertests.process.Setup;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The pipeline of the plain topic, beside the {@link Shop}'s keyed one. Its table has a projection and moves to S3. Its rows also go to
 * another topic and to a lake. Every so many messages bring a new field, which must become a column.
 */
final class Clicks {
    static final String TOPIC = "clicks";
    static final String OUT_TOPIC = "clicks-out";
    static final int PARTITIONS = 4;
    static final String LAKE_FOLDER = "lake";
    static final TableComparison.Columns COLUMNS = new TableComparison.Columns("lane", "position", "sequence", "body");
    /** Mutations change the rows below this sequence number. They are stored before the first one. */
    static final int TOUCHED = 100;
    private static final int MESSAGES_PER_FIELD = 10_000;

    private Clicks() {}

    static void create(SqlClient sql, Setup setup) throws IOException, InterruptedException {
        String columns = "lane Int32, position Int64, sequence Int64, body String";
        String message = "*, _partition AS lane, _offset AS position";
        sql.run("CREATE TABLE clicks_queue (sequence Int64, body String) ENGINE = Kafka('{broker}', '" + TOPIC
                + "', 'clicks', 'JSONEachRow')" + setup.kafkaSettings(5_000, "kafka_new_fields = 'add'"));
        sql.run("CREATE TABLE clicks (" + columns + ", time DateTime, touched UInt32,"
                + " PROJECTION by_lane (SELECT lane, count(), sum(position) GROUP BY lane))"
                + " ENGINE = MergeTree PARTITION BY toStartOfTenMinutes(time) ORDER BY sequence"
                + " TTL time + INTERVAL 20 SECOND TO VOLUME 'cold' SETTINGS storage_policy = 'tiered'");
        sql.run("CREATE TABLE clicks_all AS clicks ENGINE = Distributed(default, " + Shop.NAME + ", clicks, rand())");
        sql.run("CREATE TABLE clicks_out (" + columns + ") ENGINE = Kafka('{broker}', '" + OUT_TOPIC
                + "', 'out', 'TabSeparated')");
        sql.run("CREATE TABLE lake (" + columns + ") ENGINE = IcebergS3(bucket, filename = '" + LAKE_FOLDER + "')"
                + " SETTINGS iceberg_commit_interval_ms = 15000, iceberg_snapshot_lifetime_ms = 120000");
        sql.run("CREATE MATERIALIZED VIEW out_mv TO clicks_out AS SELECT lane, position, sequence, body FROM clicks");
        sql.run("CREATE MATERIALIZED VIEW lake_mv TO lake AS SELECT " + message + " FROM clicks_queue");
        sql.run("CREATE MATERIALIZED VIEW clicks_mv TO clicks_all AS SELECT " + message
                + ", assumeNotNull(_timestamp) AS time FROM clicks_queue");
    }

    /** The further field of a message, with the message's sequence number as its value. */
    static String field(long sequence) {
        return ",\"field" + sequence / MESSAGES_PER_FIELD + "\":" + sequence;
    }

    /** What is wrong in the table, its projection and its new columns, once the stream has paused. */
    static Optional<String> judge(SqlClient sql, ProducerRecordBook registry, int mutationCount)
            throws IOException, InterruptedException {
        TableComparison rows = TableComparison.of(sql, "clicks_all", COLUMNS, registry);
        assertThat(rows.isOnlyBehind()).as("clicks has " + rows).isTrue();
        if (!rows.isEqual()) {
            return Optional.of(rows.toString());
        }
        Map<String, String> answers = new LinkedHashMap<>();
        answers.put("SELECT lane, count(), sum(position) FROM clicks_all GROUP BY lane ORDER BY lane"
                + " SETTINGS force_optimize_projection = 1", lanes(registry));
        answers.put("SELECT touched, count() FROM clicks_all WHERE touched > 0 GROUP BY touched",
                mutationCount + "\t" + TOUCHED + "\n");
        for (long from = 0; from < registry.count(); from += MESSAGES_PER_FIELD) {
            long count = Math.min(MESSAGES_PER_FIELD, registry.count() - from);
            answers.put("SELECT count(%1$s), countIf(%1$s = sequence), min(%1$s) FROM clicks_all"
                    .formatted("field" + from / MESSAGES_PER_FIELD), count + "\t" + count + "\t" + from + "\n");
        }
        for (Map.Entry<String, String> expected : answers.entrySet()) {
            String found = sql.run(expected.getKey());
            if (!found.equals(expected.getValue())) {
                return Optional.of(expected.getKey() + " gives\n" + found + "instead of\n" + expected.getValue());
            }
        }
        return Optional.empty();
    }

    private static String lanes(ProducerRecordBook registry) {
        StringBuilder rows = new StringBuilder();
        for (int lane = 0; lane < PARTITIONS; lane++) {
            long end = registry.endOffset(lane);
            rows.append(lane + "\t" + end + "\t" + end * (end - 1) / 2 + "\n");
        }
        return rows.toString();
    }
}
