package io.millrace.coordination.table;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.Stored;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The value of a table's {@code log} znode. Every commit checks its version.
 *
 * @param incarnation random name of this instance of the table, so that a writer that still knows an earlier table at the
 *                    same path cannot write into this one
 * @param generation  the directory that entries go to
 * @param isDropped   true once the table is being dropped
 * @param jobs        not written while there are none
 * @param views       the cursors of the incremental views that read the table; not written while there are none
 */
public record LogHead(String incarnation, int generation, boolean isDropped,
        @Stored(orElse = "{}", omitDefault = true, last = true) JobMarks jobs,
        @Stored(orElse = "[]", omitDefault = true, last = true) List<ViewCursor> views) {

    public static final JsonCodec<LogHead> CODEC = JsonCodec.of("log-head", 1, LogHead.class);

    public LogHead {
        views = List.copyOf(views);
        if (incarnation.isEmpty() || incarnation.contains("/") || generation < 0) {
            throw new IllegalArgumentException("incarnation='" + incarnation + "' generation=" + generation);
        }
    }

    public LogHead(String incarnation, int generation, boolean isDropped) {
        this(incarnation, generation, isDropped, JobMarks.NONE, List.of());
    }

    public LogHead nextGeneration() {
        return new LogHead(incarnation, generation + 1, isDropped, jobs, views);
    }

    public LogHead with(JobMarks marks) {
        return new LogHead(incarnation, generation, isDropped, marks, views);
    }

    public LogHead withViews(List<ViewCursor> cursors) {
        return new LogHead(incarnation, generation, isDropped, jobs, cursors);
    }

    public Optional<ViewCursor> cursorOf(String view) {
        return views.stream().filter(cursor -> cursor.view().equals(view)).findFirst();
    }

    /** Returns this head with the cursor, which takes the place of an earlier one of its view. */
    public LogHead with(ViewCursor cursor) {
        return withViews(
                Stream.concat(views.stream().filter(other -> !other.view().equals(cursor.view())), Stream.of(cursor))
                        .sorted(Comparator.comparing(ViewCursor::view))
                        .toList());
    }

    /** Returns this head after a change of rows that is no insert. */
    public LogHead withViewsBrokenBy(ViewCursor.Cause change) {
        return withViews(views.stream().map(cursor -> cursor.brokenBy(change)).toList());
    }

    /** The operations that give a head other marks, if it is still as it was read. */
    public static List<ZnodeOp> mark(TablePath table, Versioned<LogHead> read, JobMarks marks) {
        return replace(table, read, read.value().with(marks));
    }

    /** The operations that replace a head, if it is still as it was read. */
    public static List<ZnodeOp> replace(TablePath table, Versioned<LogHead> read, LogHead next) {
        return List.of(new ZnodeOp.SetData(table.log(), next.encode(), read.version()), read.value().sameLife(table));
    }

    /** The directory of one generation. */
    public String directory(TablePath table, int ofGeneration) {
        return table.log() + "/" + incarnation + "-" + ofGeneration;
    }

    /** The directory that entries go to. */
    public String directory(TablePath table) {
        return directory(table, generation);
    }

    /**
     * An operation that succeeds only for this incarnation of the table. Versions are not enough: a table created anew at
     * the same path starts with the same ones, and a request for the old table may arrive late.
     */
    public ZnodeOp.Check sameLife(TablePath table) {
        return new ZnodeOp.Check(directory(table), Znodes.ANY_VERSION);
    }

    /** The znode's text. */
    public String encode() {
        return CODEC.text(this);
    }
}
