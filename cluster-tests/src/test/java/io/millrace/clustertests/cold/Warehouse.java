package io.millrace.clustertests.cold;

import io.millrace.clustertests.oracle.TableComparison;
import io.millrace.clustertests.process.Setup;
import io.millrace.clustertests.sql.SqlClient;
import io.millrace.storage.s3.SeaweedFs;
import java.io.IOException;

/**
 * The configuration and the tables of the cells. The table {@code events} has a partition for each <i>shelf</i>:
 *
 * <pre>
 * hot     a quarter of the messages, which never move
 * cold    the other messages, which are due at once
 * scrap   copies of some messages, which move too, and which the {@link Churn} drops
 * bulk    for a while, the {@link BulkPart}
 * </pre>
 */
final class Warehouse {
    static final String TOPIC = "events";
    static final int TOPIC_PARTITIONS = 2;
    static final String DISK_FOLDER = "disk/";
    static final String LAKE_FOLDER = "lake";
    /** Has each message once. */
    static final String MESSAGES = "events WHERE shelf IN ('hot', 'cold')";
    static final TableComparison.Columns COLUMNS = new TableComparison.Columns("lane", "position", "sequence", "body");

    private Warehouse() {}

    /** The lake's address is in a collection, because each node has another. */
    static String nodeYaml(int s3Port) {
        return """
                named_collections:
                  bucket: {url: '%1$s', %2$s}
                storage_configuration:
                  move_quiet_seconds: 0
                  delete_grace_seconds: 4
                  disks:
                    s3: {type: s3, endpoint: '%1$s%3$s', %2$s}
                    cached: {type: cache, disk: s3, max_size: 64Mi}
                  policies:
                    tiered: {move_factor: 0, volumes: {hot: {disk: default}, cold: {disk: cached}}}
                """.formatted("http://127.0.0.1:" + s3Port + "/" + SeaweedFs.BUCKET + "/",
                "access_key_id: " + SeaweedFs.KEY + ", secret_access_key: " + SeaweedFs.SECRET, DISK_FOLDER);
    }

    static void create(SqlClient sql, Setup setup) throws IOException, InterruptedException {
        String columns = "lane Int32, position Int64, sequence Int64, body String";
        String message = "_partition AS lane, _offset AS position, sequence, body";
        sql.run("CREATE TABLE queue (sequence Int64, body String) ENGINE = Kafka('{broker}', '" + TOPIC
                + "', 'cold', 'JSONEachRow')" + setup.kafkaSettings(2_000));
        sql.run("CREATE TABLE events (" + columns + ", shelf String, touched UInt32,"
                + " time DateTime DEFAULT toDateTime(if(shelf = 'hot', '2100-01-01', '2020-01-01')))"
                + " ENGINE = MergeTree PARTITION BY shelf ORDER BY sequence TTL time + INTERVAL 1 DAY TO VOLUME 'cold'"
                + " SETTINGS storage_policy = 'tiered'");
        sql.run("CREATE TABLE lake (" + columns + ") ENGINE = IcebergS3(bucket, filename = '" + LAKE_FOLDER + "')"
                + " SETTINGS iceberg_commit_interval_ms = 2000, iceberg_snapshot_lifetime_ms = 20000");
        sql.run("CREATE MATERIALIZED VIEW to_lake TO lake AS SELECT " + message + " FROM queue");
        sql.run("CREATE MATERIALIZED VIEW to_events TO events AS SELECT " + message
                + ", arrayJoin(multiIf(sequence % 4 = 0, ['hot'], sequence % 4 = 1, ['cold', 'scrap'], ['cold'])) AS shelf"
                + " FROM queue");
    }
}
