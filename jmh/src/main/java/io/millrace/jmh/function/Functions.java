package io.millrace.jmh.function;

import io.millrace.api.terminal.TextTable;
import io.millrace.api.terminal.Within;
import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.cli.Tool;
import io.millrace.jmh.compare.ClickHouse;
import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.MeasuredProcess;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.ProcessUsage;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.Verdicts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code ./jmh/run functions}: what views compute for each message, in Millrace and in ClickHouse. */
public final class Functions {
    private static final double MOST_MEAN = 0.8;
    private static final double MOST_WORST = 1.5;
    /** Added to both times, as in the other comparisons of queries. */
    private static final double PADDING_MS = 10;

    private Functions() {}

    @Command(name = "./jmh/run functions", description = """
            Fills the same Memory table of events in a new node and in ClickHouse 26.7, and computes over 200 expressions of all
            families of scalar functions in both. The first pass compares the answers and warms both up. The second takes the CPU
            time of each process for each expression. Prints the means of the rounds, and their ratio with 10 ms added to both.
            A star marks the 33 core expressions, which also have a mean of their own.
            The exit status is 1 if answers differ, if a geometric mean of the ratios is over 0.8, or if one is over 1.5.
            It takes five minutes, and needs Node.js with npm. The first run installs ClickHouse (550 MB).
            """)
    private static final class Options {
        @Option(names = "--rows", paramLabel = "N", description = "in the table")
        @Within(least = 1, most = 10_000_000)
        int rowCount = 300_000;

        @Option(names = "--rounds", paramLabel = "N", description = "runs of each expression in each pass")
        @Within(least = 1, most = 1000)
        int rounds = 10;

        @Option(names = "--family", paramLabel = "NAME", description = "only this family, such as url; may be repeated")
        List<String> families = new ArrayList<>();

        @Option(names = "--expression", paramLabel = "TEXT", description = "only those that contain the text")
        String text = "";

        @Option(names = "--core", description = "only the core expressions")
        boolean isCoreOnly;

        @Mixin
        final NodeOptions node = new NodeOptions(null);

        boolean selects(TimedExpression expression) {
            return (families.isEmpty() || families.contains(expression.family())) && expression.sql().contains(text)
                    && (expression.isCore() || !isCoreOnly);
        }
    }

    private interface Queries {
        String answer(String sql) throws IOException, InterruptedException;
    }

    private record Contender(long pid, Queries queries) {
        /** The kernel counts in steps of 10 ms, so all rounds are measured together. */
        double meanCpuMs(TimedExpression expression, int rounds) throws IOException, InterruptedException {
            double before = ProcessUsage.of(pid).cpuSeconds();
            for (int round = 0; round < rounds; round++) {
                queries.answer(expression.timedQuery());
            }
            return (ProcessUsage.of(pid).cpuSeconds() - before) * 1000 / rounds;
        }
    }

    private record Timing(TimedExpression expression, double cpuMs, double clickHouseCpuMs) {
        double ratio() {
            return (cpuMs + PADDING_MS) / (clickHouseCpuMs + PADDING_MS);
        }
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, Functions::run);
    }

    private static int run(Options options) throws IOException, InterruptedException {
        List<TimedExpression> expressions = TimedExpression.all().stream().filter(options::selects).toList();
        if (expressions.isEmpty()) {
            throw new CommandException("no expression is selected; the families are "
                    + TimedExpression.all().stream().map(TimedExpression::family).distinct().toList());
        }
        try (Teardown teardown = new Teardown()) {
            Scratch scratch = teardown.add(Scratch.of(options.node.keep));
            MeasuredProcess clickHouse = teardown
                    .add(ClickHouse.installed(System.err::println, teardown).startAnswering(scratch.sub("clickhouse")));
            Contender theirs = new Contender(clickHouse.pid(), clickHouse::ask);
            FreshNode node = FreshNode.start(options.node.fresh(), scratch.sub("node"), teardown);
            Contender ours = new Contender(node.pid(), teardown.add(new NodeSql(node.http()))::run);
            System.err.println("filling the tables");
            ours.queries().answer(EventsTable.statement(options.rowCount));
            theirs.queries().answer(EventsTable.statement(options.rowCount));
            System.err.println("comparing the answers");
            List<String> differing = differing(expressions, ours, theirs);
            // All are warmed up before any is timed, so that code which they share is compiled as in a node that runs many views.
            System.err.println("warming up");
            var _ = time(expressions, ours, theirs, options.rounds);
            node.awaitIdle(Duration.ofMinutes(5));
            System.err.println("timing");
            List<Timing> timings = time(expressions, ours, theirs, options.rounds);
            print(timings);
            differing.forEach(sql -> System.out.println("The answers differ: " + sql));
            return judge(timings, differing.size());
        }
    }

    private static List<String> differing(List<TimedExpression> expressions, Contender ours, Contender theirs)
            throws IOException, InterruptedException {
        List<String> differing = new ArrayList<>();
        for (TimedExpression expression : expressions) {
            String query = expression.checkedQuery();
            if (!ours.queries().answer(query).strip().equals(theirs.queries().answer(query))) {
                differing.add(expression.sql());
            }
        }
        return differing;
    }

    private static List<Timing> time(List<TimedExpression> expressions, Contender ours, Contender theirs, int rounds)
            throws IOException, InterruptedException {
        List<Timing> timings = new ArrayList<>();
        for (TimedExpression expression : expressions) {
            timings.add(
                    new Timing(expression, ours.meanCpuMs(expression, rounds), theirs.meanCpuMs(expression, rounds)));
        }
        return timings;
    }

    private static void print(List<Timing> timings) {
        TextTable table = TextTable.markdown(List.of("family", "expression", "CPU ms", "ClickHouse", "ratio"));
        for (Timing timing : timings) {
            TimedExpression expression = timing.expression();
            table.row(List.of(expression.family() + (expression.isCore() ? "*" : ""), expression.sql(),
                    Numbers.whole(timing.cpuMs()), Numbers.whole(timing.clickHouseCpuMs()),
                    Numbers.decimal(timing.ratio())));
        }
        table.print(System.out);
    }

    private static int judge(List<Timing> timings, int differingCount) {
        Verdicts verdicts = new Verdicts();
        timings.stream()
                .map(timing -> timing.expression().family())
                .distinct()
                .forEach(family -> verdicts.add(family + ", geometric mean",
                        mean(those(timings, expression -> expression.family().equals(family)))));
        judge("the core expressions", those(timings, TimedExpression::isCore), verdicts);
        judge("all expressions", timings, verdicts);
        verdicts.atMost("answers that differ", differingCount, 0);
        return verdicts.print();
    }

    private static void judge(String title, List<Timing> timings, Verdicts verdicts) {
        if (!timings.isEmpty()) {
            verdicts.atMost(title + ", geometric mean", mean(timings), MOST_MEAN);
            verdicts.atMost(title + ", the worst", timings.stream().mapToDouble(Timing::ratio).max().orElseThrow(),
                    MOST_WORST);
        }
    }

    private static List<Timing> those(List<Timing> timings, Predicate<TimedExpression> isWanted) {
        return timings.stream().filter(timing -> isWanted.test(timing.expression())).toList();
    }

    private static double mean(List<Timing> timings) {
        return Math.exp(timings.stream().mapToDouble(timing -> Math.log(timing.ratio())).average().orElseThrow());
    }
}
