package io.millrace.server.table.engine;

import io.millrace.server.catalog.TableEntry;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.List;
import java.util.Optional;

/** A table that keeps nothing itself: Null, a materialized view (which reads as its target). */
public record PlainTable(TableEntry entry, TableDefinition definition) implements LiveTable {

    @Override
    public TableSource source() {
        return new TableSource() {
            @Override
            public TableDefinition definition() {
                return definition;
            }

            @Override
            public BlockStream scan(ScanRequest request, QueryContext context) {
                Schema schema = new Schema(request.columns()
                        .stream()
                        .map(name -> new Field(name, definition.column(name).orElseThrow().type()))
                        .toList());
                return BlockStream.of(schema, List.of());
            }

            @Override
            public Optional<Query> viewQuery() {
                return entry.target().map(PlainTable::all);
            }
        };
    }

    private static Query all(QualifiedName target) {
        return new Query.Select(List.of(), false, List.of(new Expression.Asterisk(List.of(), List.of())),
                FromItem.Table.of(target), null, null, null, null, List.of(), null, null,
                null,
                List.of());
    }
}
