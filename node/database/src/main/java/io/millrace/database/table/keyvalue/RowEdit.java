package io.millrace.database.table.keyvalue;

import io.millrace.database.table.definition.SmallRows;
import io.millrace.database.table.definition.TargetColumns;
import io.millrace.sql.access.Principal;
import io.millrace.sql.execution.CompiledView;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableResolver;
import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.merge.SortedRows;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Field;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** One UPDATE or DELETE of a table with keys, for blocks of its stored columns. Owned by the statement's thread. */
public final class RowEdit implements MergeRule {
    private static final Field ROW = new Field("_edited_row", NumberType.UINT64);

    private final boolean isDelete;
    private final Schema ordinary;
    private final TargetColumns completion;
    private final CompiledView matches;

    /** @param rows the stored columns of the matching rows, after the assignments */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Matched(int[] positions, Block rows) {}

    /** @param assignments none for DELETE */
    public RowEdit(TableDefinition table, List<AlterAction.Assignment> assignments, Expression where,
            TableResolver tables, QueryContext context) {
        Map<String, Expression> assigned = check(table, assignments);
        this.isDelete = assignments.isEmpty();
        this.ordinary = new Schema(table.columns()
                .stream()
                .filter(ColumnDefinition::isOrdinary)
                .map(c -> new Field(c.name(), c.type()))
                .toList());
        this.completion = new TargetColumns(table, context.serverZone(), () -> context.as(Principal.NODE));
        List<Expression> results = new ArrayList<>(List.of(Expression.Identifier.of(ROW.name())));
        for (Field field : ordinary.fields()) {
            Expression value = assigned.getOrDefault(field.name(), Expression.Identifier.of(field.name()));
            results.add(new Expression.Aliased(SmallRows.cast(value, field.type()), ROW.name() + results.size()));
        }
        // The block has a random name, so that subqueries read the whole table. Grants were checked for the statement's columns; the
        // statement cannot guess this name, and so cannot read the other columns.
        String block = ".edited." + UUID.randomUUID();
        QueryContext reader = context.as(context.principal().alsoReading(table.database(), block));
        this.matches = CompiledView.compile(
                SmallRows.select(results,
                        new FromItem.Table(QualifiedName.of(table.database(), block), table.name(), false, null),
                        where),
                new TableDefinition(table.database(), block, table.uuid(), table.engine(), table.columns(),
                        List.of(ROW), List.of(), List.of(), null),
                tables, () -> reader);
    }

    private static Map<String, Expression> check(TableDefinition table, List<AlterAction.Assignment> assignments) {
        Map<String, Expression> assigned = new HashMap<>();
        for (AlterAction.Assignment each : assignments) {
            String cannot = "Cannot update column " + each.column() + " of " + table.fullName();
            ColumnDefinition column = table.column(each.column())
                    .orElseThrow(() -> new UserException(ErrorCode.NO_SUCH_COLUMN_IN_TABLE,
                            cannot + ": there is no such column"));
            if (!column.isOrdinary() || table.primaryKey().contains(Expression.Identifier.of(column.name()))) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        cannot + ": it is " + (column.isOrdinary() ? "in the primary key" : column.kind()));
            }
            if (table.columns()
                    .stream()
                    .anyMatch(
                            c -> !c.isOrdinary() && table.primaryKey().contains(Expression.Identifier.of(c.name())))) {
                throw new UserException(ErrorCode.NOT_IMPLEMENTED, cannot + ": the primary key is MATERIALIZED");
            }
            if (assigned.put(each.column(), each.value()) != null) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, cannot + " twice");
            }
        }
        return assigned;
    }

    public boolean isDelete() {
        return isDelete;
    }

    Matched match(Block block) {
        Column numbers = ColumnShapes.ofLongs(ROW.type(), LongStream.range(0, block.rowCount()).toArray(),
                block.rowCount());
        Block found = matches
                .apply(new Block(new Schema(Stream.concat(block.schema().fields().stream(), Stream.of(ROW)).toList()),
                        Stream.concat(block.columns().stream(), Stream.of(numbers)).toList(), block.rowCount()));
        LongInput rows = LongInput.of(found.column(0), false);
        int[] positions = IntStream.range(0, found.rowCount()).map(row -> (int) rows.at(row)).toArray();
        return new Matched(positions, isDelete ? block.gather(positions, positions.length)
                : completion.complete(
                        new Block(ordinary, found.columns().subList(1, found.columns().size()), found.rowCount()),
                        null));
    }

    @Override
    public SortedRows apply(SortedRows source) {
        return () -> {
            for (KeyedBlock block = source.next(); block != null; block = source.next()) {
                KeyedBlock edited = edit(block);
                if (edited.rowCount() > 0) {
                    return edited;
                }
            }
            return null;
        };
    }

    private KeyedBlock edit(KeyedBlock keyed) {
        Block block = keyed.block();
        Matched matched = match(block);
        int count = block.rowCount();
        int[] from = ColumnShapes.sequence(count); // positions in the old rows followed by the matched ones
        for (int i = 0; i < matched.positions().length; i++) {
            from[matched.positions()[i]] = count + i;
        }
        if (isDelete) {
            int[] kept = IntStream.of(from).filter(row -> row < count).toArray();
            return keyed.gather(kept, kept.length);
        }
        List<Column> columns = new ArrayList<>(block.columns());
        for (Field field : matched.rows().schema().fields()) {
            Column both = Columns.concat(field.type(),
                    List.of(block.column(field.name()), matched.rows().column(field.name())));
            columns.set(block.schema().indexOf(field.name()), both.gather(from, count));
        }
        return new KeyedBlock(new Block(block.schema(), columns, count), keyed.key());
    }
}
