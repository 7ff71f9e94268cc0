package io.millrace.clustertests.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.clustertests.fault.S3Proxy;
import io.millrace.clustertests.oracle.LakeReader;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Testbed;
import io.millrace.clustertests.sql.SqlClient;
import io.millrace.storage.s3.SeaweedFs;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The work of a soak on a mirror: pgbench changes a PostgreSQL, whose mirror is verified, has incremental views, and is kept in Iceberg. It
 * needs three brokers. Owned by the test's thread.
 */
public final class Bank implements AutoCloseable {
    private static final String DATABASE = "bank";
    private static final String LAKE_FOLDER = "lake";
    private static final int TRANSACTIONS_PER_SECOND = 8;
    private static final int VIEW_INTERVAL_SECONDS = 5;
    private static final int LAKE_INTERVAL_SECONDS = 15;
    /** The columns that are compared, by table. The history has no key, so it has no table in the lake, and cannot be verified. */
    private static final Map<String, String> IN_LAKE = Map.of("pgbench_accounts", "aid,bid,abalance", "pgbench_tellers",
            "tid,bid,tbalance", "pgbench_branches", "bid,bbalance");
    /** Kafka Connect's producer is not idempotent by default. Its retries would put changes into the topic twice, and the history has no key. */
    private static final Map<String, String> CONNECTOR_SETTINGS = Map.of("topic.creation.default.replication.factor",
            "3",
            "producer.override.enable.idempotence", "true");

    private final Testbed testbed;
    private final SeaweedFs s3;
    private final S3Proxy proxy;
    private final LakeReader lake;
    private final PostgreSql source;
    private final Pgbench pgbench;
    private final VerifiedMirror verified;

    /** Returns when the mirror has its snapshot, and the views exist. */
    public Bank(Testbed testbed, SeaweedFs s3, long seed) throws IOException, InterruptedException {
        this.testbed = testbed;
        this.s3 = s3;
        lake = new LakeReader(testbed.directory());
        proxy = new S3Proxy(s3.port(), InetAddress.ofLiteral(testbed.address()));
        ConnectWorker connect = new ConnectWorker(testbed);
        source = new PostgreSql(testbed);
        pgbench = new Pgbench(testbed, source, seed, TRANSACTIONS_PER_SECOND);
        Path secret = Files.writeString(testbed.directory().resolve("lake-secret"), SeaweedFs.SECRET);
        verified = VerifiedMirror.create(DATABASE, source, testbed, connect,
                CONNECTOR_SETTINGS, "--lake",
                "http://" + testbed.address() + ":" + proxy.port() + "/" + SeaweedFs.BUCKET + "/" + LAKE_FOLDER,
                "--lake-key", SeaweedFs.KEY, "--lake-secret-file", secret.toString(), "--set",
                "kafka_mirror_lake_interval_seconds=" + LAKE_INTERVAL_SECONDS);
        awaitMirror(verified.sql(), "after the snapshot");
        PgbenchViews.create(source, testbed.clients(DATABASE).getFirst(), VIEW_INTERVAL_SECONDS);
    }

    /** Changes flow until {@link #stopAndCompare}. */
    public void start() throws IOException {
        pgbench.start();
    }

    /**
     * The mirror on each node, its views and the lake must come to equal PostgreSQL. They must catch up by their schedules. Returns the number
     * of rows that were compared in the views and the lake.
     */
    public long stopAndCompare(String when) throws IOException, InterruptedException {
        pgbench.stop();
        for (SqlClient node : testbed.clients(DATABASE)) {
            awaitMirror(node, when);
        }
        long rowCount = PgbenchViews.awaitEqual(source, testbed.clients(DATABASE), when);
        for (Map.Entry<String, String> table : IN_LAKE.entrySet()) {
            List<String> expected = source.ask("SELECT " + table.getValue() + " FROM " + table.getKey())
                    .lines()
                    .sorted()
                    .toList();
            String folder = String.join("/", LAKE_FOLDER, DATABASE, table.getKey());
            Await.nothingWrong("pyiceberg reads the rows of " + table.getKey() + " " + when, Mirror.TIMEOUT,
                    () -> PgbenchViews.difference(expected,
                            lake.lines(s3, folder, table.getValue()).stream().sorted().toList()));
            rowCount += expected.size();
        }
        Map<String, JsonNode> verdicts = verified.verify("");
        assertThat(VerifiedMirror.having("equal", verdicts)).as("the equal tables of %s", verdicts)
                .isEqualTo(IN_LAKE.keySet());
        assertThat(VerifiedMirror.having("undecided", verdicts)).containsExactly("pgbench_history");
        return rowCount;
    }

    /** Fails if a verification that runs by itself has taken a fault or the lag for a difference. */
    public void requireNoAlarm() throws IOException, InterruptedException {
        assertThat(
                verified.sql().rows("SELECT table, findings FROM " + DATABASE + "._status WHERE verdict = 'differs'"))
                .isEmpty();
    }

    private void awaitMirror(SqlClient node, String when) throws InterruptedException {
        new Mirror(new MirrorComparison(source, node, DATABASE, true), table -> table.startsWith("pgbench_"))
                .awaitEqual(when, Map.of());
    }

    @Override
    public void close() throws IOException {
        proxy.close();
    }
}
