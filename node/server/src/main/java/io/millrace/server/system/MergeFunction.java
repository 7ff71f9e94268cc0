package io.millrace.server.system;

import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;

/** {@code merge('system', '^metric_log')}: dashboards name logs this way, because ClickHouse renames a log whose columns change. */
public final class MergeFunction {
    private MergeFunction() {}

    /** @throws UserException NOT_IMPLEMENTED (48) for other databases, and if several tables match */
    public static TableSource table(List<Object> arguments, QueryContext context, TableResolver tables) {
        if (arguments.isEmpty() || arguments.size() > 2) {
            throw new UserException(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                    "Table function merge takes a database and a regular expression");
        }
        if (arguments.size() == 1 || !arguments.getFirst().equals(SystemTables.DATABASE)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "Table function merge is supported only as merge('system', 'regexp'). Use UNION ALL");
        }
        String pattern = SqlText.string(arguments.getLast().toString());
        // A context of its own: these rows do not count as read by the statement.
        List<String> names = TextRows
                .of("SELECT name FROM system.tables WHERE database = 'system' AND match(name, " + pattern + ")",
                        QueryContext.builder().allowance(context.allowance()).build(), tables)
                .stream()
                .map(List::getFirst)
                .toList();
        if (names.size() > 1) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "Table function merge is not supported for several tables: " + pattern + " matches " + names);
        }
        return names.stream()
                .findFirst()
                .flatMap(name -> tables.table(SystemTables.DATABASE, name))
                .orElseThrow(() -> new UserException(ErrorCode.CANNOT_EXTRACT_TABLE_STRUCTURE,
                        "No table of database system matches " + pattern));
    }
}
