package io.millrace.jmh.query;

import io.millrace.api.terminal.TextTable;
import io.millrace.api.terminal.Within;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.Verdicts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The same table and queries in a new node and in ClickHouse. */
final class SideBySide {
    private static final String UNCACHED = " SETTINGS use_query_condition_cache = 0";

    /** The options that all such commands have. */
    static final class Options {
        @Option(names = "--rows", paramLabel = "N", description = "in the table")
        @Within(least = 1, most = 100_000_000)
        int rowCount = 10_000_000;
        @Option(names = "--rounds", paramLabel = "N", description = "runs of each query")
        @Within(least = 1, most = 1000)
        int rounds = 3;
        @Mixin
        final NodeOptions node = new NodeOptions(null);
    }

    record Query(String title, String sql) {}

    /** The most that the ratios to ClickHouse may be: the geometric mean and the worst of the times, and the table's bytes. */
    record Targets(double mean, double worst, double bytes) {}

    /** Gives a query that has only one right answer, and so can be compared. */
    interface Settling {
        String settled(String sql, int columnCount);
    }

    private SideBySide() {}

    /**
     * Prints the times.
     *
     * @param fill statements that make the table
     * @return the exit status
     */
    static int run(Options options, List<String> fill, List<Query> queries, Settling settling, Targets targets)
            throws IOException, InterruptedException {
        try (Teardown teardown = new Teardown()) {
            Scratch scratch = teardown.add(Scratch.of(options.node.keep));
            Server theirs = Server.startClickHouse(scratch, teardown);
            Server ours = Server.startNode(options.node, scratch, teardown);
            System.err.println("filling the table in Millrace");
            ours.run(fill);
            System.err.println("filling the table in ClickHouse");
            theirs.run(fill);
            System.err.println("waiting for merges");
            Server.awaitMerges(List.of(ours, theirs));
            List<Race> races = new ArrayList<>();
            for (Query query : queries) {
                System.err.println(query.title());
                races.add(Race.of(ours, query.sql(), theirs, query.sql(), options.rounds));
            }
            List<Race> uncached = new ArrayList<>();
            for (int i = 0; i < queries.size(); i++) {
                String sql = queries.get(i).sql() + UNCACHED;
                uncached.add(sql.contains(" WHERE ") ? Race.of(ours, sql, theirs, sql, options.rounds) : races.get(i));
            }
            print(queries, races, uncached);
            // Answers are compared after the timing, so that the comparison warms nothing up.
            for (int i = 0; i < queries.size(); i++) {
                compare(queries.get(i).sql(), races.get(i), settling, ours, theirs);
            }
            System.out.println("The answers agree.\n");
            return judge(races, uncached, bytesOf(ours) / bytesOf(theirs), targets);
        }
    }

    private static void compare(String sql, Race race, Settling settling, Server ours, Server theirs)
            throws IOException, InterruptedException {
        if (!race.answer().agreesWith(race.otherAnswer())) {
            String firstRow = (race.otherAnswer().rows() + race.answer().rows()).lines().findFirst().orElse("");
            String settled = settling.settled(sql, firstRow.split("\t", -1).length);
            ours.ask(settled).demandAgreement(theirs.ask(settled), settled);
        }
    }

    private static double bytesOf(Server server) throws IOException, InterruptedException {
        return Double.parseDouble(
                server.ask("SELECT sum(bytes_on_disk) FROM system.parts WHERE active AND table = 'hits'").rows());
    }

    private static void print(List<Query> queries, List<Race> races, List<Race> uncached) {
        TextTable table = TextTable
                .markdown(
                        List.of("query", "first ms", "best ms", "ClickHouse ms", "ratio", "without condition caches"));
        for (int i = 0; i < races.size(); i++) {
            Race race = races.get(i);
            table.row(List.of(queries.get(i).title(), Numbers.whole(race.firstMs()), Numbers.whole(race.bestMs()),
                    Numbers.whole(race.otherBestMs()), Numbers.decimal(race.paddedRatio()),
                    Numbers.decimal(uncached.get(i).paddedRatio())));
        }
        table.print(System.out);
    }

    private static int judge(List<Race> races, List<Race> uncached, double bytesRatio, Targets targets) {
        Verdicts verdicts = new Verdicts();
        verdicts.atMost("time, geometric mean", mean(races), targets.mean());
        verdicts.atMost("time, the worst query", worst(races), targets.worst());
        verdicts.add("without condition caches, geometric mean", mean(uncached));
        verdicts.add("without condition caches, the worst query", worst(uncached));
        verdicts.atMost("bytes on disk", bytesRatio, targets.bytes());
        return verdicts.print();
    }

    private static double mean(List<Race> races) {
        return Math.exp(races.stream().mapToDouble(race -> Math.log(race.paddedRatio())).average().orElseThrow());
    }

    private static double worst(List<Race> races) {
        return races.stream().mapToDouble(Race::paddedRatio).max().orElseThrow();
    }
}
