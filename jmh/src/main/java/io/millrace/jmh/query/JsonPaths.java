package io.millrace.jmh.query;

import io.millrace.api.terminal.TextTable;
import io.millrace.api.terminal.Within;
import io.millrace.deploy.cli.Tool;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Teardown;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code ./jmh/run json-paths}: queries for one path of a JSON column, against the same queries for a plain column. */
public final class JsonPaths {
    private static final int PATH_COUNT = 200;
    private static final double MOST_RATIO = 2;

    /** @param query with {@code $} for the value */
    private record Pair(String query, String path, String column) {}

    private static final List<Pair> PAIRS = List.of(
            new Pair("SELECT sum($) FROM documents", "j.n100.:Int64", "n100"),
            new Pair("SELECT sum($) FROM documents", "j.n100::Int64", "n100"),
            new Pair("SELECT count() FROM documents WHERE $ = 7", "j.n100", "n100"),
            new Pair("SELECT $ AS s, count() FROM documents GROUP BY s ORDER BY s LIMIT 5", "j.s101::String", "s101"));

    private JsonPaths() {}

    @Command(name = "./jmh/run json-paths", description = """
            Fills a JSON column of a new node with documents of 200 paths, and two plain columns with
            the values of two of these paths. Times queries for a path and for its column, in turn.
            The exit status is 1 if the answers differ, or a path takes over twice the time.
            It takes three minutes.
            """)
    private static final class Options {
        @Option(names = "--rows", paramLabel = "N", description = "in the table")
        @Within(least = 1, most = 100_000_000)
        int rowCount = 1_000_000;
        @Option(names = "--rounds", paramLabel = "N", description = "runs of each query")
        @Within(least = 1, most = 1000)
        int rounds = 30;
        @Mixin
        final NodeOptions node = new NodeOptions(null);
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, JsonPaths::run);
    }

    private static int run(Options options) throws IOException, InterruptedException {
        try (Teardown teardown = new Teardown()) {
            Server node = Server.startNode(options.node, teardown.add(Scratch.of(options.node.keep)), teardown);
            System.err.println("filling the table");
            node.run(fill(options.rowCount));
            Server.awaitMerges(List.of(node));
            TextTable table = TextTable.markdown(List.of("query", "path ms", "plain column ms", "ratio"));
            double worst = 0;
            for (Pair pair : PAIRS) {
                String query = pair.query().replace("$", pair.path());
                Race race = Race.of(node, query, node, pair.query().replace("$", pair.column()), options.rounds);
                race.answer().demandAgreement(race.otherAnswer(), query);
                worst = Math.max(worst, race.ratio());
                table.row(List.of(query, Numbers.decimal(race.bestMs()), Numbers.decimal(race.otherBestMs()),
                        Numbers.decimal(race.ratio())));
            }
            table.print(System.out);
            System.out.println("The target of " + MOST_RATIO + " is " + (worst <= MOST_RATIO ? "met." : "missed."));
            return worst <= MOST_RATIO ? Tool.OK : Tool.FAILED;
        }
    }

    /** Paths with even numbers are integers, the others strings. */
    private static List<String> fill(int rowCount) {
        String members = IntStream.range(0, PATH_COUNT)
                .mapToObj(path -> (path % 2 == 0 ? "'\"n%d\":', %s" : "'\"s%d\":\"v', %s, '\"'").formatted(path,
                        "toString(" + value(path) + ")"))
                .collect(Collectors.joining(", ',', "));
        return List.of(
                "CREATE TABLE documents (id UInt64, j JSON, n100 Int64, s101 String) ENGINE = MergeTree ORDER BY id",
                "INSERT INTO documents SELECT number, concat('{', " + members + ", '}'), " + value(100)
                        + ", concat('v', toString("
                        + value(101) + ")) FROM numbers(" + rowCount + ") SETTINGS max_block_size = 8192");
    }

    private static String value(int path) {
        return "intHash32(number) % " + (900 + path);
    }
}
