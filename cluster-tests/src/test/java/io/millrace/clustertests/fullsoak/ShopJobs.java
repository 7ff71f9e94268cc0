package io.millrace.clustertests.fullsoak;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.backup.Shop;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** One job of each kind on the tables of the {@link Shop}. */
final class ShopJobs {
    /** About so long they take without faults, so that several faults meet each. */
    private static final int SECONDS = 30;

    private ShopJobs() {}

    /** @param turn differs from call to call */
    static void start(SqlClient owner, int turn, long rowsInShard) throws IOException, InterruptedException {
        String paced = " SETTINGS wait_for_job = 0, max_job_rows_per_second = " + (1 + rowsInShard / SECONDS);
        owner.run("CREATE OR REPLACE MATERIALIZED VIEW populated ENGINE = SummingMergeTree ORDER BY key POPULATE"
                + " AS SELECT key, count() AS messages, sum(offset) AS offsets FROM events GROUP BY key" + paced);
        owner.run("REPROCESS VIEW totals_mv PARTITION ALL" + paced);
        owner.run("REBUILD TABLE latest PARTITION BY key % " + (1 + turn % 2) + paced + ", keep_former_table_seconds = "
                + SECONDS);
    }

    /** None may fail. */
    static void awaitDone(SqlClient sql) throws IOException, InterruptedException {
        String jobs = "SELECT kind, table, stage, waits_for, exception FROM system.jobs WHERE database = '" + Shop.NAME
                + "' AND ";
        Await.nothingWrong("the jobs have ended", Site.TIMEOUT,
                () -> Optional.of(sql.run(jobs + "(status = 'running' OR former_table_until IS NOT NULL)"))
                        .filter(rows -> !rows.isEmpty()));
        assertThat(sql.run(jobs + "status != 'done'")).as("jobs that have failed").isEmpty();
    }

    /** What is wrong in the populated view, once the table {@code totals} is right. */
    static Optional<String> judge(SqlClient sql) throws IOException, InterruptedException {
        String sums = "SELECT key, sum(messages), sum(offsets) FROM $ GROUP BY key";
        List<List<String>> expected = sql.rows(sums.replace("$", "totals_all"));
        Set<List<String>> found = Set
                .copyOf(sql.rows(sums.replace("$", "cluster(default, " + Shop.NAME + ".populated)")));
        return expected.stream()
                .filter(row -> !found.contains(row))
                .findFirst()
                .map(row -> "it lacks the totals " + row)
                .or(() -> Optional.of("it has other keys too").filter(_ -> found.size() > expected.size()));
    }
}
