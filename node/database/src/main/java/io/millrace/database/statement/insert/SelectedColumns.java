package io.millrace.database.statement.insert;

import io.millrace.formats.input.OmittedMask;
import io.millrace.sql.execution.BlockCast;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.type.Block;
import io.millrace.values.type.CastContext;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts the columns of a SELECT to those of an INSERT. NULL for a column that cannot hold it means the column's default. Immutable.
 */
final class SelectedColumns {
    private final Schema target;
    private final boolean[] nullMeansDefault;
    /** To the target's types, nullable where NULL means the default. */
    private final BlockCast nullable;
    /** The same types without NULL and dictionary. */
    private final Schema plain;
    private final BlockCast complete;

    /**
     * @param nullAsDefault {@code insert_null_as_default}; without it such a NULL is an error
     * @throws io.millrace.values.error.UserException the columns do not fit in number or type
     */
    SelectedColumns(Schema source, Schema target, boolean nullAsDefault, CastContext casts) {
        this.target = target;
        this.nullMeansDefault = new boolean[target.size()];
        List<Field> wide = new ArrayList<>();
        List<Field> narrow = new ArrayList<>();
        for (int i = 0; i < target.size(); i++) {
            Field field = target.field(i);
            DataType type = field.type();
            nullMeansDefault[i] = nullAsDefault && i < source.size() && source.field(i).type().isNullable()
                    && !type.isNullable() && TypeTraits.plain(type).canBeNullable();
            DataType inner = TypeTraits.plain(type);
            wide.add(nullMeansDefault[i] ? new Field(field.name(), new NullableType(inner)) : field);
            narrow.add(nullMeansDefault[i] ? new Field(field.name(), inner) : field);
        }
        this.nullable = BlockCast.byPosition(source, new Schema(wide), casts);
        this.plain = new Schema(narrow);
        this.complete = BlockCast.byPosition(plain, target, casts);
    }

    /**
     * @param omitted learns which cells want a DEFAULT expression; null when no column has one
     * @param firstRow the row that the block's first one is to {@code omitted}
     */
    Block apply(Block selected, @Nullable OmittedMask omitted, int firstRow) {
        Block wide = nullable.apply(selected);
        List<Column> columns = new ArrayList<>();
        for (int i = 0; i < target.size(); i++) {
            columns.add(nullMeansDefault[i] ? withDefaults(i, wide.column(i), omitted, firstRow) : wide.column(i));
        }
        return complete.apply(new Block(plain, columns, selected.rowCount()));
    }

    private Column withDefaults(int position, Column nullable, @Nullable OmittedMask omitted, int firstRow) {
        Column full = ColumnShapes.flat(nullable);
        byte[] mask = ColumnShapes.nullMask(full);
        Column values = ColumnShapes.withoutNulls(full);
        if (mask == null) {
            return values;
        }
        ColumnBuilder out = plain.field(position).type().newBuilder(mask.length);
        for (int row = 0; row < mask.length; row++) {
            if (mask[row] == 0) {
                out.appendFrom(values, row);
            } else {
                out.appendDefault();
                if (omitted != null) {
                    omitted.mark(position, firstRow + row);
                }
            }
        }
        return out.build();
    }
}
