package io.millrace.backup.operation;

import io.millrace.backup.operation.BackupOperation.Counts;
import io.millrace.sql.table.QueryContext;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Passes the progress of work on a backup to the client of its statement, as rows read, and keeps it for the history. Thread-safe. */
public final class StatementWatch implements BackupWatch {
    /** With these an operation stays far below the size of a znode, and the history small. */
    private static final int MAX_NOTICES = 20;
    private static final int MAX_TEXT_CHARS = 2000;
    private final QueryContext context;
    // Guarded by this.
    private final Set<String> notices = new LinkedHashSet<>();
    private String phase = "";
    private Counts counts = Counts.NONE;
    private boolean hasTakenEffect;

    public StatementWatch(QueryContext context) {
        this.context = context;
    }

    @Override
    public synchronized void phase(String text) {
        phase = shortened(text);
    }

    @Override
    public synchronized void expect(long files, long bytes) {
        counts = new Counts(counts.expected().plus(files, bytes), counts.copied(), counts.skipped());
        context.usage().expectRows(files);
    }

    @Override
    public synchronized void copied(long files, long bytes) {
        counts = new Counts(counts.expected(), counts.copied().plus(files, bytes), counts.skipped());
        context.addRead(files, bytes);
    }

    @Override
    public synchronized void skipped(long files, long bytes) {
        counts = new Counts(counts.expected(), counts.copied(), counts.skipped().plus(files, bytes));
        context.addRead(files, 0);
    }

    @Override
    public synchronized void notice(String text) {
        String shown = shortened(text);
        notices.add(notices.size() < MAX_NOTICES || notices.contains(shown) ? shown : "Further notices are left out");
        context.notice(shown);
    }

    @Override
    public synchronized void tookEffect() {
        hasTakenEffect = true;
    }

    synchronized boolean hasTakenEffect() {
        return hasTakenEffect;
    }

    @Override
    public void checkCancelled() {
        context.checkRunning();
    }

    /** The operation as it runs now. */
    synchronized BackupOperation snapshot(BackupOperation.Start start) {
        return new BackupOperation(start, start.wanted().kind().running, phase, counts, List.copyOf(notices), "", 0);
    }

    /** For the history. */
    public static String shortened(String text) {
        return text.length() <= MAX_TEXT_CHARS ? text
                : text.substring(0, text.offsetByCodePoints(MAX_TEXT_CHARS, -1)) + "…";
    }
}
