package io.millrace.incremental.round;

import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.ViewCursor;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.database.table.remote.LogRanges;
import io.millrace.incremental.shape.Source;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableSource;
import io.millrace.storage.table.PartSnapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;

/** The tables of one round, in all shards, as they are at its bounds. It keeps the parts that it has shown until it is closed. */
final class BoundedTables implements AutoCloseable {

    /** Which rows of a table a read sees. */
    enum Rows {
        /** The table as the last round saw it. */
        BEFORE,
        /** The table as this round sees it. */
        AFTER,
        /** What was inserted in between. */
        ADDED
    }

    private record Read(UUID table, Rows rows) {}

    private final LiveTables tables;
    private final QueryContext context;
    private final ViewLogs logs;
    private final Map<TablePath, ViewCursor> cursors;
    private final Map<Read, TableSource> opened = new HashMap<>();

    BoundedTables(LiveTables tables, QueryContext context, ViewLogs logs, Map<TablePath, ViewCursor> cursors) {
        this.tables = tables;
        this.context = context;
        this.logs = logs;
        this.cursors = cursors;
    }

    /** Whether a log of the source has an entry between the bounds. It may be that of a merge. */
    boolean hasGrown(Source source) {
        return logs.of(source.stored()).stream().anyMatch(log -> cursorIn(log).bounds().size() > 1);
    }

    /** Returns the source as the view's query scans it, at this round's bounds. */
    PlanNode asInQuery(Source source) {
        return new ScanNode(open(source.stored(), Rows.AFTER), source.scan().request(), source.scan().layout());
    }

    /** Returns the source's rows with FINAL. */
    PlanNode current(Source source, Rows rows) {
        return new ScanNode(open(source.stored(), rows), source.read().request(), source.layout());
    }

    /** Returns every stored version of the source's rows, which is cheaper. */
    PlanNode versions(Source source, Rows rows) {
        return new ScanNode(open(source.stored(), rows), ScanRequest.of(source.read().request().columns()),
                source.layout());
    }

    TableSource open(MergeTreeSource table, Rows rows) {
        return opened.computeIfAbsent(new Read(table.replica().tableId(), rows), _ -> {
            List<TablePath> paths = logs.of(table);
            LogRanges ranges = new LogRanges(logs.view(),
                    paths.stream()
                            .collect(Collectors.toMap(TablePath::path, log -> range(cursorIn(log).bounds(), rows))),
                    logs.columnsToBeStored(table));
            return paths.equals(List.of(table.replica().path()))
                    ? ranges.cut(table, tables.services().storage(), context)
                    : tables.reads().inRanges(table, ranges, logs.shards());
        });
    }

    private ViewCursor cursorIn(TablePath log) {
        return Objects.requireNonNull(cursors.get(log));
    }

    private static LogRanges.Range range(List<Long> bounds, Rows rows) {
        return switch (rows) {
            case BEFORE -> LogRanges.Range.upTo(bounds.getFirst());
            case AFTER -> LogRanges.Range.upTo(bounds.getLast());
            case ADDED -> new LogRanges.Range(bounds.getFirst(), bounds.getLast());
        };
    }

    @Override
    public void close() {
        for (TableSource table : opened.values()) {
            if (table instanceof MergeTreeSource local) {
                local.only().ifPresent(PartSnapshot::close);
            }
        }
    }
}
