package io.millrace.server.table.engine;

import io.millrace.server.catalog.CatalogColumn;
import io.millrace.server.catalog.TableEntry;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A stored query. Its columns are looked up when somebody asks, since the tables that it reads may come, go and change.
 *
 * @param describe the columns of a query, as it is now
 */
public record ViewTable(TableEntry entry, Function<Query, TableDefinition> describe) implements LiveTable {
    private static final String INNER = "_view";

    @Override
    public TableSource source() {
        return new TableSource() {
            @Override
            public TableDefinition definition() {
                return describe.apply(query(entry));
            }

            @Override
            public BlockStream scan(ScanRequest request, QueryContext context) {
                throw new IllegalStateException("a view is read through its query: " + entry.name());
            }

            @Override
            public Optional<Query> viewQuery() {
                return Optional.of(query(entry));
            }
        };
    }

    /** The query that reading the view runs: what was written, converted to the columns that were written. */
    public static Query query(TableEntry view) {
        Query written = view.query().orElseThrow();
        if (view.columns().isEmpty()) {
            return written;
        }
        List<Expression> columns = new ArrayList<>();
        for (CatalogColumn column : view.columns()) {
            Expression value = Expression.Identifier.of(INNER, column.name());
            columns.add(new Expression.Aliased(
                    new Expression.Cast(value, SqlParser.parseType(column.type().text())), column.name()));
        }
        return new Query.Select(List.of(), false, columns,
                new FromItem.QuerySource(written, INNER), null, null, null, null,
                List.of(),
                null, null, null, List.of());
    }
}
