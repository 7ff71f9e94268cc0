package io.millrace.jmh.query;

import io.millrace.api.terminal.TextTable;
import io.millrace.api.terminal.Within;
import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.cli.Tool;
import io.millrace.deploy.local.LocalCluster;
import io.millrace.jmh.measure.HeapSize;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.Verdicts;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code ./jmh/run shards}: what a second shard gains, what routing costs, and what a third one moves. */
public final class ShardGain {
    private static final double LEAST_INGESTION_GAIN = 1.7;
    private static final double LEAST_QUERY_GAIN = 1.6;
    private static final double MOST_ROUTING_COST = 1.3;
    private static final double MOST_MOVED_SHARE = 0.4;
    private static final String CHECKSUM = "SELECT count(), sum(cityHash64(t, user, url) % 1000003) FROM ";

    private final Options options;
    private final BoundNodes nodes;
    private final Server first;
    private final Verdicts verdicts = new Verdicts();

    private ShardGain(Options options, BoundNodes nodes) {
        this.options = options;
        this.nodes = nodes;
        this.first = Server.of(nodes.sql());
    }

    @Command(name = "./jmh/run shards", description = """
            Grows a cluster from one shard to three, each a node that taskset binds to one core.
            Compares two shards with one, in ingestion and in large GROUP BYs, and routing by key
            with writing to the own shard. Then it rebalances a table from two shards to three.
            The exit status is 1 if an answer differs or a target is missed. It takes ten minutes.
            """)
    private static final class Options {
        @Option(names = "--count", paramLabel = "N", description = "GitHub events in the topic, such as 2m")
        @Within(least = 500_000, most = 1_000_000_000)
        long messageCount = 7_000_000;

        @Option(names = "--rows", paramLabel = "N", description = "in the table that is queried and moved")
        @Within(least = 1000, most = 100_000_000)
        int rowCount = 10_000_000;

        @Option(names = "--rounds", paramLabel = "N", description = "of each measurement; the best counts")
        @Within(least = 1, most = 100)
        int rounds = 3;

        @Mixin
        final NodeOptions node = new NodeOptions(HeapSize.SCRIPT_DEFAULT);
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, ShardGain::run);
    }

    private static int run(Options options) throws IOException, InterruptedException {
        try (Teardown teardown = new Teardown()) {
            LocalCluster files = teardown.add(LocalCluster.in(teardown.add(Scratch.of(options.node.keep)).directory())
                    .nodes(3)
                    .shards(3)
                    .classPath(options.node.distribution().mainJar().toString())
                    .build());
            files.startServices(System.err::println);
            BoundNodes nodes = new BoundNodes(files, options.node, teardown);
            ShardGain gain = new ShardGain(options, nodes);
            gain.compareIngestion(new ShardedIngestion(files, nodes, options.messageCount));
            gain.compareQueries();
            gain.rebalance();
            return gain.verdicts.print();
        }
    }

    private void compareIngestion(ShardedIngestion topic) throws IOException, InterruptedException {
        topic.fill();
        nodes.grow();
        ShardedIngestion.Cost one = topic.read(false);
        for (int round = 1; round < options.rounds; round++) {
            one = one.best(topic.read(false));
        }
        nodes.grow();
        ShardedIngestion.Cost two = topic.read(false);
        ShardedIngestion.Cost routed = topic.read(true);
        for (int round = 1; round < options.rounds; round++) {
            two = two.best(topic.read(false));
            routed = routed.best(topic.read(true));
        }
        TextTable table = TextTable
                .markdown(List.of("ingestion", "rows/s", "nodes' CPU ns a row", "broker's CPU ns a row"));
        table.row(one.cells("one shard"));
        table.row(two.cells("two shards"));
        table.row(routed.cells("two shards, routed by key"));
        print(table);
        verdicts.atLeast("ingestion, two shards by one", two.rowsPerSecond() / one.rowsPerSecond(),
                LEAST_INGESTION_GAIN);
        verdicts.atMost("CPU a row, routed by direct", routed.nodeNsPerRow() / two.nodeNsPerRow(), MOST_ROUTING_COST);
    }

    /** The first shard has all rows in {@code hits}, and its half of them in {@code half}. */
    private void compareQueries() throws IOException, InterruptedException {
        first.run(Scripts.lines("hits.sql", options.rowCount));
        first.run(List.of("CREATE TABLE half AS hits",
                "CREATE TABLE halves AS hits ENGINE = Distributed(default, default, half, cityHash64(user))",
                "INSERT INTO halves SELECT * FROM hits"));
        Server.awaitMerges(List.of(sql -> first.ask(sql.replace("system.merges", "cluster(default, system.merges)"))));
        TextTable table = TextTable.markdown(List.of("query", "one shard ms", "two shards ms", "times as fast"));
        for (String query : Scripts.lines("sharded.sql")) {
            System.err.println(query);
            Race race = Race.of(first, query, first, query.replace("FROM hits", "FROM halves"), 3 * options.rounds);
            if (!race.answer().rows().equals(race.otherAnswer().rows())) {
                throw new CommandException("two shards give another answer than one: " + query);
            }
            table.row(List.of(query, Numbers.whole(race.bestMs()), Numbers.whole(race.otherBestMs()),
                    Numbers.decimal(race.ratio())));
            verdicts.atLeast(query.replaceAll(".*(GROUP BY \\w+).*", "$1") + ", two shards by one", race.ratio(),
                    LEAST_QUERY_GAIN);
        }
        print(table);
    }

    private void rebalance() throws IOException, InterruptedException {
        NodeSql sql = nodes.sql();
        List<Long> checksum = sql.numbers(CHECKSUM + "hits");
        sql.run("DROP TABLE hits SYNC");
        sql.run("CREATE TABLE before ENGINE = Memory AS SELECT DISTINCT user, _shard_num AS shard FROM halves");
        nodes.grow();
        long startNs = System.nanoTime();
        nodes.rebalance();
        System.out.println("The rebalance took " + Numbers.decimal((System.nanoTime() - startNs) / 1e9) + " s.\n");
        if (!sql.numbers(CHECKSUM + "halves").equals(checksum)) {
            throw new CommandException("the rebalance has changed the rows");
        }
        long moved = sql.numbers("SELECT count() FROM halves WHERE (user, _shard_num) GLOBAL NOT IN before").getFirst();
        verdicts.atMost("share of the rows that a third shard moves", moved / (double) options.rowCount,
                MOST_MOVED_SHARE);
    }

    private static void print(TextTable table) {
        table.print(System.out);
        System.out.println();
    }
}
