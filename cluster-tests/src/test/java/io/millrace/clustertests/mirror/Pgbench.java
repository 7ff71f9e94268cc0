package io.millrace.clustertests.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.process.ChildProcess;
import io.millrace.clustertests.process.Testbed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * pgbench and its tables. Its own scale has 100,000 accounts for each branch, whose snapshot would take most of a test's time. So the tables
 * are cut to 10,000 accounts in 10 branches, and pgbench runs scripts with those numbers. Owned by the test's thread.
 */
final class Pgbench {
    private static final String RESIZE = """
            DELETE FROM pgbench_accounts WHERE aid > 10000;
            UPDATE pgbench_accounts SET bid = 1 + aid % 10;
            UPDATE pgbench_tellers SET bid = tid;
            INSERT INTO pgbench_branches (bid, bbalance) SELECT generate_series(2, 10), 0;
            ALTER TABLE pgbench_history REPLICA IDENTITY FULL;
            """;
    /** The statements of pgbench's script tpcb-like. */
    private static final String PAYMENT = """
            \\set aid random(1, 10000)
            \\set bid random(1, 10)
            \\set tid random(1, 10)
            \\set delta random(-5000, 5000)
            BEGIN;
            UPDATE pgbench_accounts SET abalance = abalance + :delta WHERE aid = :aid;
            SELECT abalance FROM pgbench_accounts WHERE aid = :aid;
            UPDATE pgbench_tellers SET tbalance = tbalance + :delta WHERE tid = :tid;
            UPDATE pgbench_branches SET bbalance = bbalance + :delta WHERE bid = :bid;
            INSERT INTO pgbench_history (tid, bid, aid, delta, mtime) VALUES (:tid, :bid, :aid, :delta, CURRENT_TIMESTAMP);
            END;
            """;
    /** What tpcb-like lacks: a group loses the row with its maximum, and a row is added or changes its group. There is no branch 11. */
    private static final String TURNOVER = """
            \\set aid random(1, 10500)
            \\set from random(1, 11)
            \\set to random(1, 11)
            DELETE FROM pgbench_accounts WHERE aid = (SELECT aid FROM pgbench_accounts WHERE bid = :from ORDER BY abalance DESC LIMIT 1);
            INSERT INTO pgbench_accounts (aid, bid, abalance) VALUES (:aid, :to, 0) ON CONFLICT (aid) DO UPDATE SET bid = :to;
            """;

    private final ChildProcess process;

    /** Creates the tables. Each gets rows, since a mirror has no table before the first message. */
    Pgbench(Testbed testbed, PostgreSql database, long seed) throws IOException, InterruptedException {
        this(testbed, database, seed, 50);
    }

    Pgbench(Testbed testbed, PostgreSql database, long seed, int transactionsPerSecond)
            throws IOException, InterruptedException {
        Path payment = Files.writeString(testbed.directory().resolve("payment.sql"), PAYMENT);
        Path turnover = Files.writeString(testbed.directory().resolve("turnover.sql"), TURNOVER);
        var _ = Programs.run(database.pgbench("--initialize", "--quiet"), "");
        database.run(RESIZE);
        var _ = Programs.run(database.pgbench("--no-vacuum", "--file=" + payment, "--transactions=200",
                "--random-seed=" + seed), "");
        process = testbed.program("pgbench", database.pgbench("--no-vacuum", "--file=" + payment + "@9",
                "--file=" + turnover + "@1", "--client=2", "--rate=" + transactionsPerSecond, "--time=86400",
                "--random-seed=" + (seed + 1)));
    }

    /** It runs until {@link #stop}. */
    void start() throws IOException {
        process.start();
    }

    /** Fails if pgbench, or one of its clients, has ended by itself. */
    void stop() throws InterruptedException {
        assertThat(process.isAlive()).as("pgbench runs: %s", process.tail(10)).isTrue();
        process.stop(Programs.TIMEOUT);
        assertThat(process.tail(10)).doesNotContain("error");
    }
}
