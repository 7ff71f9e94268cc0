package io.millrace.database.activity;

import io.millrace.database.session.QueryProgress;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.QueryUsage;
import java.time.Instant;
import java.util.List;

/**
 * One row of {@code system.query_log}.
 *
 * @param errorCode 0 without an error
 */
public record QueryEvent(Stage stage, Instant time, QueryFacts query, QueryProgress progress,
        QueryUsage.Spilled spilled, List<QualifiedName> tables, List<String> projections, List<String> notices,
        int errorCode, String error) {
    public QueryEvent {
        tables = List.copyOf(tables);
        projections = List.copyOf(projections);
        notices = List.copyOf(notices);
    }

    /** Named as in the setting {@code log_queries_min_type}. */
    public enum Stage {
        QUERY_START(1), QUERY_FINISH(2), EXCEPTION_BEFORE_START(3), EXCEPTION_WHILE_PROCESSING(4);

        private final int number;

        Stage(int number) {
            this.number = number;
        }

        /** As in the column {@code type}. */
        public int number() {
            return number;
        }
    }

    /** An upper estimate of its memory. */
    long sizeBytes() {
        return query.sizeBytes() + 160L * (1 + tables.size() + projections.size()) + 2L * error.length()
                + notices.stream().mapToLong(notice -> 2L * notice.length()).sum();
    }
}
