package io.millrace.jmh.query;

import io.millrace.deploy.cli.Tool;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code ./jmh/run queries}: what dashboards ask of a table of events, in Millrace and in ClickHouse. */
public final class Queries {
    private static final SideBySide.Targets TARGETS = new SideBySide.Targets(1, 2, 1);

    private Queries() {}

    @Command(name = "./jmh/run queries", description = """
            Fills the same table in a new node and in ClickHouse 26.7, and times twelve queries in
            both, in turn. Prints the best time of each, and their ratio, with 10 ms added to both.
            Then it times those with a filter again, with use_query_condition_cache = 0 in both.
            The exit status is 1 if the answers differ, if the geometric mean of the ratios is over
            1, if one is over 2, or if the table is larger than ClickHouse's. It takes two minutes,
            and needs Node.js with npm. The first run installs ClickHouse (550 MB). Without --heap
            the start script chooses the heap.
            """)
    private static final class Options {
        @Mixin
        final SideBySide.Options both = new SideBySide.Options();
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, options -> SideBySide.run(options.both,
                Scripts.lines("hits.sql", options.both.rowCount),
                Scripts.lines("queries.sql").stream().map(sql -> new SideBySide.Query(sql, sql)).toList(),
                (sql, _) -> sql, TARGETS));
    }
}
