package io.millrace.jmh.query;

import io.millrace.api.terminal.Within;
import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.cli.Tool;
import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.HeapSize;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Spread;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.Verdicts;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code ./jmh/run rights}. */
public final class RightsCost {
    private static final double MOST_TIME = 1.1;
    private static final int GRANTS_PER_USER = 10;
    private static final int TURN = 20;
    private static final String QUERY = "SELECT count(), sum(n) FROM t WHERE id < 100";
    private static final String ANSWER = "100\t9900";

    private RightsCost() {}

    @Command(name = "./jmh/run rights", description = """
            Compares the time of a short query on a node without users, and on one with many users and
            ten grants for each. The exit status is 1 if it is more than 10 %% slower there.
            It takes ten minutes.
            """)
    private static final class Options {
        @Option(names = "--users", paramLabel = "N", description = "how many")
        @Within(least = 1, most = 10_000)
        int userCount = 1000;

        @Option(names = "--queries", paramLabel = "N", description = "of each series, after as many to warm up")
        @Within(least = TURN, most = 1_000_000)
        int queryCount = 10_000;

        @Mixin
        final NodeOptions node = new NodeOptions(HeapSize.SCRIPT_DEFAULT);
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, RightsCost::run);
    }

    private static int run(Options options) throws IOException, InterruptedException {
        try (Teardown teardown = new Teardown()) {
            Scratch scratch = teardown.add(Scratch.of(options.node.keep));
            NodeSql alone = teardown
                    .add(new NodeSql(FreshNode.start(options.node.fresh(), scratch.sub("alone"), teardown).http()));
            URI shared = FreshNode.start(options.node.fresh(), scratch.sub("shared"), teardown).http();
            NodeSql admin = teardown.add(new NodeSql(shared));
            for (NodeSql sql : List.of(alone, admin)) {
                sql.run("CREATE TABLE t ENGINE = MergeTree ORDER BY id"
                        + " AS SELECT number AS id, 2 * number AS n, 0 AS hidden FROM numbers(1000)");
            }
            addUsers(admin, options.userCount);
            NodeSql user = teardown.add(new NodeSql(shared, "u0", "secret"));
            Verdicts verdicts = new Verdicts();
            var _ = compare("warming up", alone, user, options.queryCount);
            verdicts.atMost("time with many users, by that without",
                    compare("grants", alone, user, options.queryCount), MOST_TIME);
            admin.run("CREATE ROW POLICY p ON t USING hidden = 0 TO reader");
            var _ = compare("grants and a policy", alone, user, options.queryCount);
            return verdicts.print();
        }
    }

    /** Only the user who asks has a password, since each takes a while to hash. */
    private static void addUsers(NodeSql admin, int userCount) throws IOException, InterruptedException {
        admin.run("CREATE ROLE reader");
        admin.run("GRANT SELECT(id, n) ON t TO reader");
        long startNs = System.nanoTime();
        for (int user = 0; user < userCount; user++) {
            admin.run("CREATE USER u" + user + " IDENTIFIED " + (user == 0 ? "BY 'secret'" : "WITH no_password")
                    + " DEFAULT ROLE reader");
            for (int grant = 0; grant < GRANTS_PER_USER; grant++) {
                admin.run("GRANT SELECT ON d" + grant + ".t" + user + " TO u" + user);
            }
            if ((user + 1) % Math.ceilDiv(userCount, 4) == 0) {
                System.out.printf(Locale.ROOT, "%d users and their grants after %.1f s%n", user + 1,
                        (System.nanoTime() - startNs) / 1e9);
            }
        }
    }

    /** The ratio of the median times. */
    private static double compare(String series, NodeSql alone, NodeSql user, int queryCount)
            throws IOException, InterruptedException {
        List<Double> aloneUs = new ArrayList<>();
        List<Double> userUs = new ArrayList<>();
        while (userUs.size() < queryCount) {
            takeTurn(alone, aloneUs);
            takeTurn(user, userUs);
        }
        double without = Spread.of(aloneUs).median();
        double with = Spread.of(userUs).median();
        System.out.printf(Locale.ROOT, "%s: %.0f µs, and %.0f µs without users: %.2f%n", series, with, without,
                with / without);
        return with / without;
    }

    private static void takeTurn(NodeSql sql, List<Double> timesUs) throws IOException, InterruptedException {
        for (int i = 0; i < TURN; i++) {
            long startNs = System.nanoTime();
            String answer = sql.run(QUERY).strip();
            timesUs.add((System.nanoTime() - startNs) / 1e3);
            if (!answer.equals(ANSWER)) {
                throw new CommandException(QUERY + " answers " + answer + ", not " + ANSWER);
            }
        }
    }
}
