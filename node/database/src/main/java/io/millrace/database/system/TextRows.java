package io.millrace.database.system;

import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.execution.SelectResult;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableResolver;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringColumn;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Field;
import io.millrace.values.type.string.StringType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Runs a short query of system tables for the node's own use. */
public final class TextRows {
    private TextRows() {}

    /** @param select all its columns are of type String */
    public static List<List<String>> of(String select, QueryContext context, TableResolver tables) {
        List<List<String>> rows = new ArrayList<>();
        try (SelectResult result = SelectExecutor.execute(parse(select), context, tables)) {
            for (Block block = result.next(); block != null; block = result.next()) {
                rows.addAll(of(block));
            }
        }
        return rows;
    }

    /** @param block all its columns are of type String */
    public static List<List<String>> of(Block block) {
        List<StringColumn> columns = block.columns()
                .stream()
                .map(column -> (StringColumn) Columns.full(column))
                .toList();
        return IntStream.range(0, block.rowCount())
                .mapToObj(row -> columns.stream().map(column -> column.stringAt(row)).toList())
                .toList();
    }

    /** @param column of type String, perhaps constant */
    public static List<String> of(Column column) {
        StringColumn strings = (StringColumn) Columns.full(column);
        return IntStream.range(0, strings.rowCount()).mapToObj(strings::stringAt).toList();
    }

    public static Query parse(String select) {
        return ((Statement.SelectStatement) SqlParser.parse(select).statement()).query();
    }

    /** Columns of type String. */
    public static Block block(List<String> names, List<List<String>> rows) {
        return TypedRows.of(names.stream().map(name -> new Field(name, StringType.STRING)).toList(), rows);
    }
}
