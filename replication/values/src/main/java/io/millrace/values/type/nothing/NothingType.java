package io.millrace.values.type.nothing;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.CastContext;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.TypeFamily;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.BoolType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The type without values, inside that of a bare NULL and of an empty array. Its bytes mean nothing. */
public enum NothingType implements DataType {
    NOTHING;

    /** The type of a bare NULL. */
    public static final DataType NULL = new NullableType(NOTHING);

    @Override
    public String text() {
        return "Nothing";
    }

    @Override
    public Shape shape() {
        return BoolType.BOOL.shape();
    }

    @Override
    public ValueReader newReader(ReadContext context, ColumnBuilder to) {
        return BoolType.BOOL.newReader(context, to);
    }

    @Override
    public ValueWriter newWriter(FormatSettings settings) {
        return BoolType.BOOL.newWriter(settings);
    }

    @Override
    public @Nullable Conversion castTo(DataType to, CastContext context) {
        return column -> Columns.full(Columns.defaults(to, column.rowCount()));
    }

    public static List<TypeFamily> families() {
        return List.of(TypeFamily.of(NOTHING));
    }

    public static boolean isNothing(DataType type) {
        return TypeTraits.plain(type) == NOTHING;
    }
}
