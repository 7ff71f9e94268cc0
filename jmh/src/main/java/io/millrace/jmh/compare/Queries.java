package io.millrace.jmh.compare;

import io.millrace.api.terminal.TextTable;
import io.millrace.api.terminal.Within;
import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.cli.Tool;
import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.MeasuredProcess;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Teardown;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code ./jmh/queries}: the same queries over the same rows, in Millrace and in ClickHouse. */
public final class Queries {
    private static final double MOST_RATIO = 5;
    private static final Duration MERGE_POLL = Duration.ofSeconds(2);
    /** Large merges start only some seconds after the last insert. */
    private static final int QUIET_POLLS = 6;
    private static final int MOST_MERGE_POLLS = 150;

    private interface Server {
        TimedAnswer ask(String sql) throws IOException, InterruptedException;
    }

    private Queries() {}

    @Command(name = "./jmh/queries", description = """
            Fills the same table in a new node and in ClickHouse 26.7, and times twelve queries in
            both, in turn. Prints the best time of each, and their ratio. The exit status is 1 if
            the answers differ, or a query takes over 5 times as long as in ClickHouse. It takes
            about three minutes, and needs Node.js with npm. The first run installs ClickHouse (550 MB).

            Without --heap the start script chooses the heap.
            """)
    private static final class Options {
        @Option(names = "--rows", paramLabel = "N", description = "in the table")
        @Within(least = 1, most = 100_000_000)
        int rowCount = 10_000_000;
        @Option(names = "--rounds", paramLabel = "N", description = "runs of each query")
        @Within(least = 1, most = 1000)
        int rounds = 3;
        @Mixin
        final NodeOptions node = new NodeOptions(null);
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, Queries::run);
    }

    private static int run(Options options) throws IOException, InterruptedException {
        try (Teardown teardown = new Teardown()) {
            Scratch scratch = teardown.add(Scratch.of(options.node.keep));
            MeasuredProcess clickHouse = teardown
                    .add(ClickHouse.installed(System.err::println, teardown).startAnswering(scratch.sub("clickhouse")));
            NodeSql node = teardown
                    .add(new NodeSql(FreshNode.start(options.node.fresh(), scratch.sub("node"), teardown).http()));
            Server ours = sql -> timed(node, sql);
            Server theirs = sql -> ClickHouse.ask(clickHouse, sql);
            fill("Millrace", ours, options.rowCount);
            fill("ClickHouse", theirs, options.rowCount);
            return compare(ours, theirs, options.rounds) ? Tool.OK : Tool.FAILED;
        }
    }

    private static TimedAnswer timed(NodeSql node, String sql) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        String rows = node.run(sql);
        return new TimedAnswer(rows, (System.nanoTime() - startNs) / 1e6);
    }

    /** Also waits for the merges, which would take a core from the queries of both servers. */
    private static void fill(String name, Server server, int rowCount) throws IOException, InterruptedException {
        System.err.println("filling the table in " + name);
        for (String statement : statements("hits.sql")) {
            server.ask(statement.replace("$rows", Integer.toString(rowCount)));
        }
        int quietPolls = 0;
        for (int poll = 0; poll < MOST_MERGE_POLLS; poll++) {
            Thread.sleep(MERGE_POLL);
            quietPolls = server.ask("SELECT count() FROM system.merges").rows().strip().equals("0") ? quietPolls + 1
                    : 0;
            if (quietPolls == QUIET_POLLS) {
                return;
            }
        }
        throw new CommandException(
                name + " still merges after " + MERGE_POLL.multipliedBy(MOST_MERGE_POLLS).toSeconds() + " s");
    }

    /** Prints the times, and tells whether all are within the target. */
    private static boolean compare(Server ours, Server theirs, int rounds) throws IOException, InterruptedException {
        TextTable table = TextTable.markdown(List.of("query", "first ms", "best ms", "ClickHouse ms", "ratio", "met"));
        boolean areAllMet = true;
        for (String query : statements("queries.sql")) {
            System.err.println(query);
            double firstMs = 0;
            double ourMs = Double.MAX_VALUE;
            double theirMs = Double.MAX_VALUE;
            for (int round = 0; round < rounds; round++) {
                TimedAnswer our = ours.ask(query);
                TimedAnswer their = theirs.ask(query);
                if (!our.agreesWith(their)) {
                    throw new CommandException("the answers differ: " + query + "\nMillrace:\n" + our.rows()
                            + "ClickHouse:\n" + their.rows());
                }
                firstMs = round == 0 ? our.elapsedMs() : firstMs;
                ourMs = Math.min(ourMs, our.elapsedMs());
                theirMs = Math.min(theirMs, their.elapsedMs());
            }
            boolean isMet = ourMs <= MOST_RATIO * theirMs;
            areAllMet &= isMet;
            table.row(List.of(query, Numbers.decimal(firstMs), Numbers.decimal(ourMs), Numbers.decimal(theirMs),
                    Numbers.decimal(ourMs / theirMs), isMet ? "yes" : "no"));
        }
        table.print(System.out);
        return areAllMet;
    }

    private static List<String> statements(String resource) throws IOException {
        try (InputStream text = Objects.requireNonNull(Queries.class.getResourceAsStream(resource), resource)) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        }
    }
}
