package io.millrace.database.statement;

import io.millrace.database.system.TextRows;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableResolver;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The SHOW statements that are short for a query of a system table. Pure. */
final class ShowQueries {
    private static final String COLUMNS = """
            name AS field, type, if(match(type, '^(LowCardinality[(])?Nullable'), 'YES', 'NO') AS `null`,
            multiIf(is_in_primary_key AND is_in_sorting_key, 'PRI SOR', is_in_primary_key, 'PRI', is_in_sorting_key, 'SOR', '') AS key,
            nullIf(default_expression, '') AS default, '' AS extra""";
    private static final String MERGES = """
            table, database, round(m.elapsed / nullIf(m.progress, 0) - m.elapsed, 2) AS estimate_complete, round(m.elapsed, 2) AS elapsed,
            round(m.progress * 100, 2) AS progress, is_mutation, formatReadableSize(total_size_bytes_compressed) AS size_compressed,
            formatReadableSize(m.memory_usage) AS memory_usage""";

    private ShowQueries() {}

    static Query tables(Statement.ShowTables show, QueryContext context, TableResolver tables) {
        return query(show.full() ? "name, engine" : "name", "tables",
                show.temporary() ? "is_temporary" : inDatabase(show.database(), context, tables),
                "name", "name", show.filter());
    }

    static Query databases(Statement.ShowDatabases show) {
        return query("name", "databases", "1", "name", "name", show.filter());
    }

    static Query columns(Statement.ShowColumns show, QueryContext context, TableResolver tables) {
        return query(COLUMNS + (show.full() ? ", NULL AS collation, comment, '' AS privileges" : ""), "columns",
                inDatabase(show.table().database(), context, tables) + " AND table = "
                        + SqlText.string(show.table().name()),
                "name", "name", show.filter());
    }

    static Query other(Statement.ShowOther show, QueryContext context, TableResolver tables) {
        Statement.ShowFilter filter = show.filter();
        String name = SqlText.string(Objects.requireNonNullElse(show.name(), ""));
        return switch (show.subject()) {
            case PROCESSLIST -> query("*", "processes", "1", "query", "elapsed DESC", filter);
            case FUNCTIONS -> query("*", "functions", "1", "name", "name", filter);
            case ENGINES -> query("*", "table_engines", "1", "name", "name", filter);
            case SETTINGS -> query("name, type, value", "settings", "1", "name", "name", filter);
            case CHANGED_SETTINGS -> query("name, type, value", "settings", "changed", "name", "name", filter);
            case SETTING -> query("value", "settings", "name = " + name, "name", "name", filter);
            case DICTIONARIES -> query("name", "tables",
                    "engine = 'Dictionary' AND " + inDatabase(show.name(), context, tables), "name", "name", filter);
            case CLUSTERS -> query("DISTINCT cluster", "clusters", "1", "cluster", "cluster", filter);
            case CLUSTER -> query("cluster, shard_num, replica_num, host_name, host_address, port", "clusters",
                    "cluster = " + name, "cluster", "shard_num, replica_num", filter);
            case MERGES -> query(MERGES, "merges AS m", "1", "table", "elapsed DESC", filter);
        };
    }

    private static String inDatabase(@Nullable String written, QueryContext context, TableResolver tables) {
        String database = written == null ? context.currentDatabase() : written;
        if (!tables.databaseExists(database)) {
            throw new UserException(ErrorCode.UNKNOWN_DATABASE, "Database " + database + " does not exist");
        }
        return "database = " + SqlText.string(database);
    }

    /** @param matched the column that LIKE looks at */
    private static Query query(String columns, String table, String condition, String matched, String order,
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
        return TextRows.parse(text + " SETTINGS max_rows_to_read = 0, max_bytes_to_read = 0");
    }
}
