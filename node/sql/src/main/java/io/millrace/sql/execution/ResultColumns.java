package io.millrace.sql.execution;

import io.millrace.sql.analysis.scope.PlannedQuery;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** From a plan's slots to blocks of the result. Immutable. */
record ResultColumns(List<Bound.Slot> outputs, Schema schema) {
    /** Of an answer: named as the query names them. */
    static ResultColumns ofAnswer(PlannedQuery query) {
        List<Field> fields = new ArrayList<>();
        for (int i = 0; i < query.outputs().size(); i++) {
            fields.add(new Field(name(query.names().get(i)), query.outputs().get(i).declaredType()));
        }
        return new ResultColumns(query.outputs(), Schema.ofAnswer(fields));
    }

    /** Of a view or a new table, whose columns' names are unique while those of a SELECT list need not be. */
    static ResultColumns ofTable(PlannedQuery query) {
        List<Field> fields = new ArrayList<>();
        Set<String> taken = new HashSet<>(query.names());
        Set<String> given = new HashSet<>();
        for (int i = 0; i < query.outputs().size(); i++) {
            String name = name(query.names().get(i));
            if (!given.add(name)) {
                int n = 2;
                while (!taken.add(name + "_" + n)) {
                    n++;
                }
                name = name + "_" + n;
            }
            fields.add(new Field(name, query.outputs().get(i).declaredType()));
        }
        return new ResultColumns(query.outputs(), new Schema(fields));
    }

    private static String name(String name) {
        return name.isEmpty() ? "''" : name;
    }

    /** Constants become plain columns. */
    Block block(Batch batch) {
        List<Column> columns = new ArrayList<>(outputs.size());
        for (Bound.Slot slot : outputs) {
            columns.add(Columns.full(batch.column(slot.id())));
        }
        return new Block(schema, columns, batch.rowCount());
    }
}
