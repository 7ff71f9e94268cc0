package io.millrace.database.system;

import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.List;
import java.util.stream.IntStream;

/** The short answer of a statement, made of Java values as the rows of system tables are. */
public final class TypedRows {
    private TypedRows() {}

    /**
     * @param columns each is {@code name Type}
     * @param rows see {@link RowSink} for the values
     */
    public static Block block(List<String> columns, List<List<Object>> rows) {
        List<Field> fields = columns.stream()
                .map(column -> column.split(" ", 2))
                .map(nameAndType -> new Field(nameAndType[0], DataTypes.parse(nameAndType[1])))
                .toList();
        return of(fields, rows);
    }

    static Block of(List<Field> fields, List<? extends List<?>> rows) {
        RowSink sink = new RowSink(fields.stream().map(Field::type).toList(),
                IntStream.range(0, fields.size()).toArray(), _ -> true);
        rows.forEach(row -> sink.row(row.toArray()));
        return new Block(new Schema(fields), sink.build(), sink.rowCount());
    }
}
