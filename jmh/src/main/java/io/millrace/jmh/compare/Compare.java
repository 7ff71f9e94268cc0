package io.millrace.jmh.compare;

import io.millrace.api.terminal.TextTable;
import io.millrace.deploy.cli.Tool;
import io.millrace.deploy.local.LocalCluster;
import io.millrace.jmh.measure.JsonObject;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Spread;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.workload.MessageFormat;
import io.millrace.jmh.workload.Workload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** Millrace, ClickHouse and Jackson on the same messages, measured alike. See {@code jmh/README.md}. */
public final class Compare {
    private Compare() {}

    public static void main(String[] args) {
        Tool.exit(new CompareOptions(), args, Compare::run);
    }

    private static int run(CompareOptions options) throws IOException, InterruptedException {
        TextTable targets = TextTable.markdown(
                List.of("Millrace in relation to", "events", "target", "median", "least",
                        "most", "met", "basis"));
        TextTable engines = TextTable.markdown(List.of("engine", "events", "rows/CPU-s", "rows/s", "CPU s", "wall s",
                "parts", "disk MB", "peak RSS MB"));
        List<String> runs = new ArrayList<>();
        List<String> targetsJson = new ArrayList<>();
        String version = "";
        try (Teardown teardown = new Teardown()) {
            Scratch scratch = teardown.add(Scratch.of(options.node.keep));
            ClickHouse clickHouse = options.engines().stream().anyMatch(Engine::isClickHouse)
                    ? ClickHouse.installed(System.err::println, teardown)
                    : null;
            LocalCluster services = options.node.services(scratch, teardown);
            services.startServices(System.err::println);
            for (Workload workload : options.workloads()) {
                CompareRounds rounds = new CompareRounds(options, workload, clickHouse, services.bootstrap(), scratch,
                        teardown, System.err::println);
                List<Measured> results = rounds.run();
                version = rounds.clickHouseVersion();
                add(engines, workload, results);
                for (Target each : options.awaitsMerges ? Target.ofMerged(workload, results)
                        : options.format == MessageFormat.JSON ? Target.of(workload, results)
                                : Target.ofBinaryFormat(workload, results)) {
                    add(targets, each);
                    targetsJson.add(each.json());
                }
                runs.addAll(rounds.json());
            }
        }
        engines.print(System.out);
        System.out.println();
        targets.print(System.out);
        String json = new JsonObject().text("clickhouse", version)
                .text("format", options.format.option())
                .text("java", Runtime.version().toString())
                .number("processors", Runtime.getRuntime().availableProcessors())
                .number("rounds", options.rounds)
                .number("rows", options.count)
                .number("topic_partitions", options.partitions)
                .number("consumers", options.consumers)
                .number("clickhouse_consumers", options.clickHouseConsumers)
                .number("flush_interval_ms", options.flushIntervalMs)
                .list("targets", targetsJson)
                .list("runs", runs)
                .toString();
        JsonObject.report(json, options.json);
        return Tool.OK;
    }

    private static void add(TextTable table, Workload workload, List<Measured> results) {
        for (Engine engine : Engine.of(workload)) {
            List<Measured> rounds = results.stream().filter(each -> each.engine() == engine).toList();
            if (!rounds.isEmpty()) {
                table.row(List.of(engine.title(), workload.eventName(),
                        cell(rounds, Measured::rowsPerCpuSecond, Numbers::whole),
                        cell(rounds, Measured::rowsPerSecond, Numbers::whole),
                        cell(rounds, Measured::cpuSeconds, Numbers::decimal),
                        cell(rounds, Measured::wallSeconds, Numbers::decimal),
                        cell(rounds, each -> (double) each.partCount(), Numbers::whole),
                        cell(rounds, each -> each.diskBytes() / 1e6, Numbers::decimal),
                        cell(rounds, each -> each.peakBytes() / 1e6, Numbers::whole)));
            }
        }
    }

    /** A dash if the figure is not measured. */
    private static String cell(List<Measured> rounds, ToDoubleFunction<Measured> figure,
            Function<Double, String> format) {
        Spread spread = Spread.of(rounds, figure);
        return spread.most() == 0 ? "-" : spread.text(format::apply);
    }

    private static void add(TextTable table, Target target) {
        table.row(List.of(target.what(), target.workload().eventName(),
                (target.isAtMost() ? "<= " : ">= ") + (target.isAtMost() ? Numbers.whole(target.wanted())
                        : Numbers.decimal(target.wanted())),
                Numbers.decimal(target.figure().median()), Numbers.decimal(target.figure().least()),
                Numbers.decimal(target.figure().most()), target.isMet() ? "yes" : "no", target.basis()));
    }
}
