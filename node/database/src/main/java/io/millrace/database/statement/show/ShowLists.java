package io.millrace.database.statement.show;

import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.system.TextRows;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.TableResolver;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The SHOW statements that are short for a query of a system table. */
public record ShowLists(TableResolver tables) {
    private static final String COLUMNS = """
            name AS field, type, if(match(type, '^(LowCardinality[(])?Nullable'), 'YES', 'NO') AS `null`,
            multiIf(is_in_primary_key AND is_in_sorting_key, 'PRI SOR', is_in_primary_key, 'PRI', is_in_sorting_key, 'SOR', '') AS key,
            nullIf(default_expression, '') AS default, '' AS extra""";
    private static final String MERGES = """
            table, database, round(m.elapsed / nullIf(m.progress, 0) - m.elapsed, 2) AS estimate_complete, round(m.elapsed, 2) AS elapsed,
            round(m.progress * 100, 2) AS progress, is_mutation, formatReadableSize(total_size_bytes_compressed) AS size_compressed,
            formatReadableSize(m.memory_usage) AS memory_usage""";

    public QueryResult tables(Statement.ShowTables show, StatementCall call) {
        return select(call, show.full() ? "name, engine" : "name", "tables",
                show.temporary() ? "is_temporary" : inDatabase(show.database(), call),
                "name", "name", show.filter());
    }

    public QueryResult databases(Statement.ShowDatabases show, StatementCall call) {
        return select(call, "name", "databases", "1", "name", "name", show.filter());
    }

    public QueryResult columns(Statement.ShowColumns show, StatementCall call) {
        return select(call, COLUMNS + (show.full() ? ", NULL AS collation, comment, '' AS privileges" : ""), "columns",
                inDatabase(show.table().database(), call) + " AND table = "
                        + SqlText.string(show.table().name()),
                "name", "name", show.filter());
    }

    public QueryResult other(Statement.ShowOther show, StatementCall call) {
        Statement.ShowFilter filter = show.filter();
        String name = SqlText.string(Objects.requireNonNullElse(show.name(), ""));
        return switch (show.subject()) {
            case PROCESSLIST -> select(call, "*", "processes", "1", "query", "elapsed DESC", filter);
            case FUNCTIONS -> select(call, "*", "functions", "1", "name", "name", filter);
            case ENGINES -> select(call, "*", "table_engines", "1", "name", "name", filter);
            case SETTINGS -> select(call, "name, type, value", "settings", "1", "name", "name", filter);
            case CHANGED_SETTINGS -> select(call, "name, type, value", "settings", "changed", "name", "name", filter);
            case SETTING -> select(call, "value", "settings", "name = " + name, "name", "name", filter);
            case DICTIONARIES -> select(call, "name", "tables",
                    "engine = 'Dictionary' AND " + inDatabase(show.name(), call), "name", "name", filter);
            case CLUSTERS -> select(call, "DISTINCT cluster", "clusters", "1", "cluster", "cluster", filter);
            case CLUSTER -> select(call, "cluster, shard_num, replica_num, host_name, host_address, port", "clusters",
                    "cluster = " + name, "cluster", "shard_num, replica_num", filter);
            case MERGES -> select(call, MERGES, "merges AS m", "1", "table", "elapsed DESC", filter);
        };
    }

    private String inDatabase(@Nullable String written, StatementCall call) {
        String database = written == null ? call.context().currentDatabase() : written;
        // A hidden database looks empty, whether it exists or not.
        if (call.context().principal().maySee(database)) {
            tables.requireDatabase(database);
        }
        return "database = " + SqlText.string(database);
    }

    /** @param matched the column that LIKE looks at */
    private QueryResult select(StatementCall call, String columns, String table, String condition, String matched,
            String order,
            Statement.@Nullable ShowFilter filter) {
        String text = "SELECT " + columns + " FROM system." + table + " WHERE " + condition;
        if (filter != null && filter.pattern() != null) {
            text += " AND " + matched + (filter.negated() ? " NOT" : "")
                    + (filter.caseInsensitive() ? " ILIKE " : " LIKE ") + SqlText.string(filter.pattern());
        }
        if (filter != null && filter.where() != null) {
            text += " AND (" + SqlText.format(filter.where()) + ")";
        }
        text += " ORDER BY " + order;
        if (filter != null && filter.limit() != null) {
            text += " LIMIT " + SqlText.format(filter.limit());
        }
        Query query = TextRows.parse(text + " SETTINGS max_rows_to_read = 0, max_bytes_to_read = 0");
        return call.rows(SelectExecutor.execute(query, call.context(), tables));
    }
}
