package io.millrace.database.statement.show;

import io.millrace.database.catalog.TableEntry;
import io.millrace.database.catalog.TableKind;
import io.millrace.database.ddl.CatalogHolder;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.table.LiveTables;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.column.ByteColumnBuilder;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import java.util.List;
import java.util.Optional;

/** EXISTS. */
public record TellExistence(CatalogHolder catalog, LiveTables tables) implements StatementTask<Statement.Exists> {
    @Override
    public QueryResult run(Statement.Exists statement, StatementCall call) {
        QueryContext context = call.context();
        boolean isThere = switch (statement.kind()) {
            case DATABASE -> tables.databaseExists(statement.name().name());
            case DICTIONARY -> catalog.catalog()
                    .attached(call.fullName(statement.name()))
                    .filter(table -> table.kind() == TableKind.DICTIONARY)
                    .isPresent();
            case TABLE, VIEW -> {
                QualifiedName name = call.fullName(statement.name());
                Optional<TableEntry> entry = catalog.catalog().attached(name);
                yield statement.temporary() ? context.temporaryTable(statement.name()).isPresent()
                        : (tables.names().builtIn(name).isPresent() || entry.isPresent()
                                && (statement.kind() == Statement.EntityKind.TABLE || entry.get().kind().isView()));
            }
        };
        ByteColumnBuilder result = new ByteColumnBuilder(1);
        result.append((byte) (isThere ? 1 : 0));
        Schema schema = new Schema(List.of(new Field("result", NumberType.UINT8)));
        return call.rows(new Block(schema, List.of(result.build()), 1));
    }
}
