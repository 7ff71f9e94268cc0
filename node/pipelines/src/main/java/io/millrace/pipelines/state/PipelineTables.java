package io.millrace.pipelines.state;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.ledger.Counters;
import io.millrace.database.system.Disclosure;
import io.millrace.database.system.RowSink;
import io.millrace.database.system.RowTable;
import io.millrace.database.system.TextRows;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The columns and rows of {@code system.kafka_pipelines} and {@code system.kafka_pipeline_history}. */
final class PipelineTables {
    /** Errors as in {@code system.kafka_consumers}, and counts as in {@code system.kafka_ledger}. */
    private static final Disclosure PRESENT = Disclosure.GRANTED.rowsOfTables()
            .withholding("error", Disclosure::mayReadConsumerErrors)
            .withholding("""
                    messages_per_second lag_messages consumed inserted filtered skipped dead_lettered gaps repeated recent_rates
                    partitions.topic partitions.id partitions.node partitions.state partitions.position partitions.start_offset
                    partitions.end_offset partitions.lag_seconds""", Disclosure::isUnfiltered);

    private PipelineTables() {}

    static RowTable present(ClusterPipelines pipelines) {
        return new RowTable("kafka_pipelines", PRESENT, """
                database String
                table String
                topics Array(String)
                group_name String
                format String
                views.name Array(String)
                views.source Array(String)
                views.target Array(String)
                views.target_engine Array(String)
                state String
                severity Enum8('ok' = 0, 'notice' = 1, 'warning' = 2, 'error' = 3)
                problem String
                advice String
                error String
                action String
                action_statement String
                messages_per_second Nullable(Float64)
                lag_messages Nullable(UInt64)
                lag_seconds Nullable(Float64)
                retention_left_seconds Nullable(Float64)
                consumed Nullable(UInt64)
                inserted Nullable(UInt64)
                filtered Nullable(UInt64)
                skipped Nullable(UInt64)
                dead_lettered Nullable(UInt64)
                gaps Nullable(UInt64)
                dead_letters_waiting Nullable(UInt64)
                recent_rates Array(Float32)
                last_commit_time Nullable(DateTime)
                nodes_away Array(String)
                partitions.topic Array(String)
                partitions.id Array(Int32)
                partitions.node Array(String)
                partitions.state Array(String)
                partitions.position Array(Nullable(Int64))
                partitions.start_offset Array(Nullable(Int64))
                partitions.end_offset Array(Nullable(Int64))
                partitions.lag_seconds Array(Nullable(Float64))
                repeated Nullable(UInt64)
                """, (sink, scan) -> {
            long endStep = pipelines.endStepExclusive();
            Catalog catalog = pipelines.catalog();
            // The table that lists the topics of a mirrored database is no pipeline.
            pipelines
                    .present(wanted(scan).and(table -> MirrorTables.statusViewOf(table, catalog).isEmpty()),
                            scan.viewer())
                    .forEach(each -> row(each, catalog, pipelines, scan.viewer(), endStep, sink));
        });
    }

    private static void row(ClusterPipelines.Pipeline pipeline, Catalog catalog, ClusterPipelines pipelines,
            Principal viewer,
            long endStep,
            RowSink sink) {
        PipelineFacts facts = pipeline.facts();
        PipelineVerdict verdict = MirrorTables.of(pipeline.flow().table(), catalog)
                .map(mirror -> MirrorDiagnosis.of(mirror, facts, pipelines.topology(),
                        pipelines.verificationOf(mirror)))
                .orElseGet(() -> Diagnosis.of(facts));
        List<Flow.Edge> edges = pipeline.flow().edges().stream().filter(edge -> maySee(viewer, edge)).toList();
        List<PartitionShare> partitions = facts.partitions();
        List<PipelineShare> shares = pipeline.shares();
        Lag lag = facts.lag();
        Optional<Counters> balance = facts.balance();
        long lastCommitMs = shares.stream().mapToLong(PipelineShare::lastCommitMs).max().orElse(0);
        sink.row(facts.table().database(), facts.table().name(), facts.topics(),
                pipeline.settings().map(KafkaTableSettings::group).orElse(""),
                pipeline.settings().map(KafkaTableSettings::format).orElse(""),
                each(edges, edge -> edge.view().map(view -> SqlText.name(view.name())).orElse("")),
                each(edges, edge -> SqlText.name(edge.source())),
                each(edges, edge -> SqlText.name(edge.visibleTarget())),
                each(edges, edge -> edge.found().map(TableEntry::engineName).orElse("")), word(verdict.state()),
                word(verdict.severity()), verdict.problem(), verdict.advice(), verdict.error(), word(verdict.action()),
                verdict.statement(), known(shares.stream().mapToDouble(PipelineShare::messagesPerSecond).sum()),
                known(lag.messages()),
                known(lag.seconds()), known(lag.retentionLeftSeconds()), balance.map(Counters::consumed).orElse(null),
                balance.map(Counters::inserted).orElse(null), balance.map(Counters::filtered).orElse(null),
                balance.map(Counters::skipped).orElse(null), balance.map(Counters::deadLettered).orElse(null),
                balance.map(Counters::gap).orElse(null), facts.lettersWaiting().orElse(null),
                RowSink.lazy(() -> recentRates(shares, endStep)),
                lastCommitMs == 0 ? null : Instant.ofEpochMilli(lastCommitMs),
                facts.nodesAway(), each(partitions, PartitionShare::topic), each(partitions, PartitionShare::id),
                each(partitions, PartitionShare::node),
                each(partitions, one -> one.isPaused() ? "PAUSED" : one.phase().name()),
                each(partitions, one -> offset(one.position())), each(partitions, one -> offset(one.startOffset())),
                each(partitions, one -> offset(one.endOffsetExclusive())),
                each(partitions, one -> known(one.lagSeconds())), balance.map(Counters::repeated).orElse(null));
    }

    private static List<Double> recentRates(List<PipelineShare> shares, long endStep) {
        Trace sum = Trace.sum(shares.stream().map(PipelineShare::recent).toList(), endStep - ShareHistory.RECENT_STEPS,
                endStep);
        List<Double> rates = new ArrayList<>();
        for (long step = sum.firstStep(); step < sum.endStepExclusive(); step++) {
            rates.add(Objects.requireNonNullElse(known(sum.value(Trace.Figure.RATE, step)), 0.0));
        }
        return rates;
    }

    static RowTable history(ClusterPipelines pipelines) {
        return new RowTable("kafka_pipeline_history", Disclosure.GRANTED.rowsOfUnfilteredTables(), """
                database String
                table String
                time DateTime
                messages_per_second Nullable(Float64)
                lag_messages Nullable(UInt64)
                lag_seconds Nullable(Float64)
                retention_left_seconds Nullable(Float64)
                nodes_away Array(String)
                """, (sink, scan) -> {
            List<Flow> flows = pipelines.flows(wanted(scan));
            if (flows.isEmpty()) {
                return;
            }
            NodePoll<List<Trace>> poll = pipelines.history(flows);
            long endStep = pipelines.endStepExclusive();
            for (int i = 0; i < flows.size(); i++) {
                scan.context().checkRunning();
                int index = i;
                TableEntry table = flows.get(index).table();
                Trace sum = Trace.sum(poll.answers().stream().map(each -> each.get(index)).toList(),
                        endStep - ShareHistory.KEPT_STEPS, endStep);
                for (long step = sum.firstStep(); step < sum.endStepExclusive(); step++) {
                    sink.row(table.database(), table.name().name(), Instant.ofEpochSecond(step * Trace.STEP_SECONDS),
                            known(sum.value(Trace.Figure.RATE, step)),
                            known(sum.value(Trace.Figure.LAG_MESSAGES, step)),
                            known(sum.value(Trace.Figure.LAG_SECONDS, step)),
                            known(sum.value(Trace.Figure.RETENTION_LEFT_SECONDS, step)), poll.away());
                }
            }
        });
    }

    /** Saves the work for tables that the viewer may not see, or that the condition rules out by name. */
    private static Predicate<TableEntry> wanted(RowTable.Scan scan) {
        Predicate<String> isDatabase = required(scan, "database");
        Predicate<String> isTable = required(scan, "table");
        return table -> isDatabase.test(table.database()) && isTable.test(table.name().name())
                && maySee(scan.viewer(), table.name());
    }

    static Predicate<String> required(RowTable.Scan scan, String column) {
        Optional<Set<String>> values = scan.request()
                .predicate()
                .flatMap(predicate -> predicate.requiredValues(column))
                .map(each -> Set.copyOf(TextRows.of(each)));
        return value -> values.isEmpty() || values.get().contains(value);
    }

    private static boolean maySee(Principal viewer, Flow.Edge edge) {
        return maySee(viewer, edge.source()) && maySee(viewer, edge.visibleTarget())
                && edge.view().map(view -> maySee(viewer, view.name())).orElse(true);
    }

    private static boolean maySee(Principal viewer, QualifiedName table) {
        return viewer.maySee(Objects.requireNonNull(table.database()), table.name());
    }

    private static <T> Object each(List<T> items, Function<T, @Nullable Object> value) {
        return RowSink.lazy(() -> items.stream().map(value).toList());
    }

    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /** Rounded to hundredths: further digits mean nothing, and would double the answer. */
    static @Nullable Double known(double value) {
        return Double.isNaN(value) ? null : Math.rint(value * 100) / 100;
    }

    private static @Nullable Long offset(long value) {
        return value < 0 ? null : value;
    }
}
