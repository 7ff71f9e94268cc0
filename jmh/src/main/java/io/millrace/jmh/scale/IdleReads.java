package io.millrace.jmh.scale;

import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.storage.replica.ScrubLimits;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** What an idle node reads beside one large part. */
record IdleReads(Bench bench) {
    /** Three rounds of the scrub. */
    private static final Duration WATCHED = Duration.ofSeconds(30);
    /** Each takes 32 bytes that do not compress. */
    private static final long ROWS_FOR_A_MEGABYTE = 31_250;

    void run() throws IOException, InterruptedException {
        for (int megabytes : List.of(30, 300)) {
            try (FreshNode node = bench.start("scrub-" + megabytes, ""); NodeSql sql = new NodeSql(node.http())) {
                sql.run("CREATE TABLE large (a UInt64, b UInt64, c UInt64, d UInt64) ENGINE = MergeTree ORDER BY ()");
                sql.run("INSERT INTO large SELECT intHash64(number), intHash64(number + 1), intHash64(number + 2), intHash64(number + 3)"
                        + " FROM numbers(" + megabytes * ROWS_FOR_A_MEGABYTE / bench.shrink() + ")");
                sql.run("OPTIMIZE TABLE large FINAL");
                long before = Bench.readBytes(node);
                Thread.sleep(WATCHED);
                bench.verdicts()
                        .atMost("MB a second that an idle node reads beside a part of " + megabytes / bench.shrink()
                                + " MB",
                                (Bench.readBytes(node) - before) / 1e6 / WATCHED.toSeconds(),
                                1.1 * ScrubLimits.DEFAULT_BYTES_PER_SECOND / 1e6);
            }
        }
    }
}
