package io.millrace.jmh.query;

import io.millrace.deploy.cli.Tool;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code ./jmh/run clickbench}: ClickBench's queries over generated rows, in Millrace and in ClickHouse. */
public final class ClickBench {
    private static final SideBySide.Targets TARGETS = new SideBySide.Targets(0.9, 2.5, 0.6);

    private ClickBench() {}

    @Command(name = "./jmh/run clickbench", description = """
            Creates ClickBench's table in a new node and in ClickHouse 26.7, fills both with the same
            generated rows, and times ClickBench's 43 queries in both, in turn. Prints the best time
            of each, and their ratio, with 10 ms added to both. Then it times those with a filter
            again, with use_query_condition_cache = 0 in both. The exit status is 1 if the answers
            differ, if the geometric mean of the ratios is over 0.9, if one is over 2.5, or if the
            table has more than 0.6 of ClickHouse's bytes.

            It takes about seven minutes and 8 GB of disk, and needs Node.js with npm. The first run
            installs ClickHouse (550 MB). Without --heap the start script chooses the heap.

              git clone --depth 1 https://github.com/ClickHouse/ClickBench /tmp/ClickBench
              ./jmh/run clickbench --copy /tmp/ClickBench
            """)
    private static final class Options {
        @Option(names = "--copy", paramLabel = "DIR", required = true, description = "a copy of ClickBench's repository")
        Path copy = Path.of("");
        @Option(names = "--generator", paramLabel = "NAME", description = "web: the columns of a visitor belong together; independent: each column is drawn by itself")
        WebRows generator = WebRows.WEB;

        @Mixin
        final SideBySide.Options both = new SideBySide.Options();
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, options -> {
            ClickBenchFiles files = ClickBenchFiles.read(options.copy);
            List<SideBySide.Query> queries = IntStream.range(0, files.queries().size())
                    .mapToObj(number -> new SideBySide.Query("Q" + number, files.queries().get(number)))
                    .toList();
            return SideBySide.run(options.both, files.fill(options.generator, options.both.rowCount), queries,
                    ClickBenchFiles::settled,
                    TARGETS);
        });
    }
}
