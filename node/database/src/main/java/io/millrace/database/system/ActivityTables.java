package io.millrace.database.system;

import io.millrace.database.activity.Activity;
import io.millrace.database.activity.AsyncInsertLog;
import io.millrace.database.activity.InitialQuery;
import io.millrace.database.activity.MeterHistory;
import io.millrace.database.activity.QueryEvent;
import io.millrace.database.activity.QueryFacts;
import io.millrace.database.meter.ClickHouseNames;
import io.millrace.database.session.ClientFacts;
import io.millrace.database.session.QueryProgress;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.QueryUsage;
import io.millrace.values.allowance.Allowance;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The system tables of statements, asynchronous inserts, errors and sampled metrics. {@link Activity} decides whose statements a viewer gets. */
public final class ActivityTables {
    /** Older names, which many scripts of operators use. */
    private static final String MAP_SIDES = """
            ProfileEvents.Names Array(String) ALIAS mapKeys(ProfileEvents)
            ProfileEvents.Values Array(UInt64) ALIAS mapValues(ProfileEvents)
            Settings.Names Array(String) ALIAS mapKeys(Settings)
            Settings.Values Array(String) ALIAS mapValues(Settings)
            """;

    private ActivityTables() {}

    static List<RowTable> of(NodeFacts node, Activity activity, MeterHistory history) {
        return List.of(processes(activity), queryLog(node, activity::log), errors(activity), metricLog(node, history),
                asynchronousMetricLog(node, history), asynchronousInserts(activity),
                asynchronousInsertLog(node, activity));
    }

    private static RowTable processes(Activity activity) {
        return new RowTable("processes", Disclosure.OPEN, """
                is_initial_query UInt8
                user String
                query_id String
                address IPv6
                initial_user String
                initial_query_id String
                initial_address IPv6
                interface UInt8
                os_user String
                client_hostname String
                client_name String
                http_user_agent String
                elapsed Float64
                is_cancelled UInt8
                read_rows UInt64
                read_bytes UInt64
                total_rows_approx UInt64
                written_rows UInt64
                written_bytes UInt64
                memory_usage Int64
                peak_memory_usage Int64
                query String
                normalized_query_hash UInt64
                query_kind String
                Settings Map(LowCardinality(String), LowCardinality(String))
                current_database String
                ProfileEvents Map(LowCardinality(String), UInt64)
                """ + MAP_SIDES, (sink, scan) -> {
            for (Activity.RunningQuery running : activity.running(scan.viewer())) {
                QueryFacts q = running.facts();
                ClientFacts client = q.client();
                QueryContext context = running.context();
                Allowance allowance = context.allowance();
                sink.row(q.partOf().isEmpty(), q.user(), q.id(), client.address(), q.user(), q.initial().id(),
                        q.initial().address(),
                        client.door().number(), client.osUser(), client.hostName(), client.name(), client.userAgent(),
                        context.elapsedNs() / 1e9, allowance.isCancelled(), context.readRows(), context.readBytes(),
                        context.usage().expectedRows(),
                        context.usage().writtenRows(), context.usage().writtenBytes(),
                        allowance.recentBytes(), allowance.peakBytes(), q.text().text(),
                        RowSink.lazy(q.text()::shapeHash), q.kind(), pairs(q.settings().texts()), q.database(),
                        profileEvents(new QueryProgress(context.readRows(), context.readBytes(),
                                context.usage().writtenRows(), context.usage().writtenBytes(), 0, 0,
                                context.elapsedNs(), 0), context.usage().spilled()));
            }
        });
    }

    /** @param events those that a viewer gets */
    public static RowTable queryLog(NodeFacts node, Function<Principal, List<QueryEvent>> events) {
        return new RowTable("query_log", Disclosure.OPEN.quotingAnything("exception"), """
                hostname LowCardinality(String)
                type Enum8('QueryStart' = 1, 'QueryFinish' = 2, 'ExceptionBeforeStart' = 3, 'ExceptionWhileProcessing' = 4)
                event_date Date
                event_time DateTime
                event_time_microseconds DateTime64(6)
                query_start_time DateTime
                query_start_time_microseconds DateTime64(6)
                query_duration_ms UInt64
                read_rows UInt64
                read_bytes UInt64
                written_rows UInt64
                written_bytes UInt64
                result_rows UInt64
                result_bytes UInt64
                memory_usage UInt64
                current_database LowCardinality(String)
                query String
                normalized_query_hash UInt64
                query_kind LowCardinality(String)
                databases Array(LowCardinality(String))
                tables Array(LowCardinality(String))
                exception_code Int32
                exception String
                is_initial_query UInt8
                user LowCardinality(String)
                query_id String
                address IPv6
                initial_user LowCardinality(String)
                initial_query_id String
                initial_address IPv6
                initial_query_start_time DateTime
                interface UInt8
                os_user LowCardinality(String)
                client_hostname LowCardinality(String)
                client_name LowCardinality(String)
                http_user_agent LowCardinality(String)
                log_comment String
                ProfileEvents Map(LowCardinality(String), UInt64)
                Settings Map(LowCardinality(String), LowCardinality(String))
                initial_query_start_time_microseconds DateTime64(6)
                projections Array(LowCardinality(String))
                notices Array(String)
                formatted_query String
                stack_trace String
                peak_threads_usage UInt64
                """ + MAP_SIDES, (sink, scan) -> {
            for (QueryEvent e : events.apply(scan.viewer())) {
                scan.context().checkRunning();
                QueryFacts q = e.query();
                ClientFacts client = q.client();
                QueryProgress p = e.progress();
                InitialQuery initial = q.initial();
                sink.row(node.nodeName(), e.stage().number(), scan.dayOf(e.time()), e.time(), e.time(), q.startedAt(),
                        q.startedAt(), p.elapsedNs() / 1_000_000,
                        p.readRows(), p.readBytes(), p.writtenRows(), p.writtenBytes(), p.resultRows(), p.resultBytes(),
                        e.progress().peakMemoryBytes(), q.database(), q.text().text(),
                        RowSink.lazy(q.text()::shapeHash), q.kind(),
                        RowSink.lazy(() -> e.tables()
                                .stream()
                                .map(t -> String.valueOf(t.database()))
                                .distinct()
                                .sorted()
                                .toList()),
                        RowSink.lazy(() -> e.tables().stream().map(SqlText::name).sorted().toList()),
                        e.errorCode(), e.error(), q.partOf().isEmpty(), q.user(), q.id(), client.address(), q.user(),
                        initial.id(), initial.address(), initial.startedAt(),
                        client.door().number(), client.osUser(), client.hostName(), client.name(),
                        client.userAgent(), q.settings().get(QuerySettings.LOG_COMMENT),
                        RowSink.lazy(
                                () -> q.settings().get(QuerySettings.LOG_PROFILE_EVENTS) ? profileEvents(p, e.spilled())
                                        : List.of()),
                        RowSink.lazy(
                                () -> q.settings().get(QuerySettings.LOG_QUERY_SETTINGS) ? pairs(q.settings().texts())
                                        : List.of()),
                        initial.startedAt(), RowSink.lazy(() -> e.projections().stream().sorted().toList()),
                        e.notices(), "", "", 0);
            }
        });
    }

    private static List<List<Object>> profileEvents(QueryProgress p, QueryUsage.Spilled spilled) {
        Map<String, Long> events = new HashMap<>(
                Map.of("SelectedRows", p.readRows(), "SelectedBytes", p.readBytes(), "InsertedRows", p.writtenRows(),
                        "InsertedBytes", p.writtenBytes(), "RealTimeMicroseconds", p.elapsedNs() / 1000,
                        "ExternalProcessingFilesTotal", spilled.fileCount(),
                        "ExternalProcessingCompressedBytesTotal", spilled.sizeBytes(),
                        "ExternalProcessingUncompressedBytesTotal", spilled.sizeBytes()));
        events.values().removeIf(count -> count == 0);
        return pairs(events);
    }

    private static RowTable asynchronousInserts(Activity activity) {
        return new RowTable("asynchronous_inserts", Disclosure.OPEN, """
                query String
                database String
                table String
                format String
                first_update DateTime64(6)
                total_bytes UInt64
                entries.query_id Array(String)
                entries.bytes Array(UInt64)
                """, (sink, scan) -> {
            for (List<AsyncInsertLog.Queued> batch : activity.asyncInserts().batches(scan.viewer())) {
                List<AsyncInsertLog.Sent> all = batch.stream().map(AsyncInsertLog.Queued::sent).toList();
                AsyncInsertLog.Sent first = all.getFirst();
                sink.row(first.query(), String.valueOf(first.table().database()), first.table().name(), first.format(),
                        batch.getFirst().time(),
                        all.stream().mapToLong(AsyncInsertLog.Sent::sizeBytes).sum(),
                        all.stream().map(AsyncInsertLog.Sent::queryId).toList(),
                        all.stream().map(AsyncInsertLog.Sent::sizeBytes).toList());
            }
        });
    }

    private static RowTable asynchronousInsertLog(NodeFacts node, Activity activity) {
        return new RowTable("asynchronous_insert_log", Disclosure.OPEN, """
                hostname LowCardinality(String)
                event_date Date
                event_time DateTime
                event_time_microseconds DateTime64(6)
                query String
                database LowCardinality(String)
                table LowCardinality(String)
                format LowCardinality(String)
                query_id String
                bytes UInt64
                rows UInt64
                exception String
                status Enum8('Ok' = 0, 'ParsingError' = 1, 'FlushError' = 2)
                flush_time DateTime
                flush_time_microseconds DateTime64(6)
                flush_query_id String
                timeout_milliseconds UInt64
                """, (sink, scan) -> {
            for (AsyncInsertLog.Flushed flushed : activity.asyncInserts().flushed(scan.viewer())) {
                AsyncInsertLog.Queued queued = flushed.queued();
                AsyncInsertLog.Sent sent = queued.sent();
                sink.row(node.nodeName(), scan.dayOf(queued.time()), queued.time(), queued.time(), sent.query(),
                        String.valueOf(sent.table().database()), sent.table().name(), sent.format(), sent.queryId(),
                        sent.sizeBytes(), sent.rowCount(),
                        Disclosure.mayReadErrorOf(sent.user(), scan.viewer()) ? flushed.error() : "",
                        flushed.error().isEmpty() ? 0 : 2, flushed.time(), flushed.time(),
                        queued.batch().toString(), queued.timeoutMs());
            }
        });
    }

    private static RowTable errors(Activity activity) {
        return new RowTable("errors", Disclosure.OPEN, """
                name String
                code Int32
                value UInt64
                last_error_time DateTime
                last_error_message String
                remote UInt8
                query_id String
                """, (sink, scan) -> {
            for (Activity.ErrorCount e : activity.errors(scan.viewer())) {
                sink.row(e.code().name(), e.code().number(), e.count(), e.time(),
                        Disclosure.mayReadErrorOf(e.user(), scan.viewer()) ? e.message() : "", false, e.queryId());
            }
        });
    }

    private static RowTable metricLog(NodeFacts node, MeterHistory history) {
        String meters = Stream
                .concat(MeterHistory.EVENTS.stream().map(name -> "ProfileEvent_" + name + " UInt64"),
                        MeterHistory.METRICS.stream().map(name -> "CurrentMetric_" + name + " Int64"))
                .collect(Collectors.joining("\n"));
        return new RowTable("metric_log", Disclosure.GRANTED, """
                hostname LowCardinality(String)
                event_date Date
                event_time DateTime
                event_time_microseconds DateTime64(6)
                """ + meters, (sink, scan) -> {
            for (MeterHistory.Second second : history.seconds()) {
                List<Object> row = new ArrayList<>(
                        List.of(node.nodeName(), scan.dayOf(second.time()), second.time(), second.time()));
                for (int i = 0; i < second.values().rowCount(); i++) {
                    row.add(second.values().valueAt(i));
                }
                sink.row(row.toArray());
            }
        });
    }

    private static RowTable asynchronousMetricLog(NodeFacts node, MeterHistory history) {
        return new RowTable("asynchronous_metric_log", Disclosure.GRANTED, """
                hostname LowCardinality(String)
                event_date Date
                event_time DateTime
                metric LowCardinality(String)
                value Float64
                """, (sink, scan) -> {
            for (MeterHistory.AsyncSample sample : history.asyncSamples()) {
                long day = scan.dayOf(sample.time());
                sample.values()
                        .forEach((name, value) -> sink.row(node.nodeName(), day, sample.time(),
                                name.substring(ClickHouseNames.ASYNC_METRICS.length()), value));
            }
        });
    }

    private static List<List<Object>> pairs(Map<String, ?> map) {
        return new TreeMap<>(map).entrySet()
                .stream()
                .map(entry -> List.<Object> of(entry.getKey(), entry.getValue()))
                .toList();
    }
}
