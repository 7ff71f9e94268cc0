package io.millrace.clustertests.sql;

import java.util.List;

/** The rows of a query, and the notices with which the node says that some may be missing. */
public record Answer(List<List<String>> rows, List<String> notices) {
    /** Ends a query that fails instead of giving such a notice. */
    public static final String WHOLE = " SETTINGS fallback_to_stale_replicas_for_distributed_queries = 0";

    public Answer {
        rows = List.copyOf(rows);
        notices = List.copyOf(notices);
    }

    /** No other notice excuses missing rows. */
    public boolean mayLackRows() {
        return notices.stream().anyMatch(notice -> notice.startsWith("The answer may be incomplete"));
    }
}
