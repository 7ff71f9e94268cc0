package io.millrace.database.statement;

import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import java.util.List;

/** What SYSTEM statements do. */
@FunctionalInterface
public interface SystemCommands {
    /**
     * What a command tells: texts in columns.
     *
     * @param columns none for a command that has nothing to tell
     */
    record Answer(List<String> columns, List<List<String>> rows) {
        /** Of most commands. */
        public static final Answer NONE = new Answer(List.of(), List.of());

        public Answer {
            columns = List.copyOf(columns);
            rows = List.copyOf(rows);
        }
    }

    /** @throws io.millrace.values.error.UserException NOT_IMPLEMENTED (48) for a command this version has not */
    Answer run(Statement.SystemCommand command, QueryContext context);
}
