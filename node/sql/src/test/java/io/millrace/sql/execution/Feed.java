package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.UserException;
import io.millrace.values.input.TypedInput;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.ValueText;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.tuple.TupleType;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Plays the part of a format: puts the value of a column into a {@link TypedInput}, with the call that its type asks for. */
final class Feed {
    static final FormatSettings STRICT = FormatSettings.defaults(ZoneOffset.UTC);
    static final FormatSettings WRAPPING = STRICT.with(FormatSetting.INPUT_FORMAT_INTEGER_OVERFLOW, "wrap")
            .with(FormatSetting.DATE_TIME_OVERFLOW_BEHAVIOR, "ignore");

    private Feed() {}

    static Column parse(DataType type, String text) {
        ColumnBuilder out = type.newBuilder(1);
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        new ValueText(type, STRICT).parse(bytes, 0, bytes.length, out);
        return out.build();
    }

    /** The one row that {@code put} appends as a tab-separated field, or {@code !!} and the error's code. */
    static String answer(DataType type, FormatSettings settings, Consumer<TypedInput> put) {
        ColumnBuilder out = type.newBuilder(1);
        TypedInput input = new TypedInput("v", type, settings, type.newBuilder(0));
        input.bind(out);
        return answer(type, () -> {
            put.accept(input);
            return out.build();
        });
    }

    static String answer(DataType type, Supplier<Column> make) {
        try {
            Column column = make.get();
            assertThat(column.rowCount()).isOne();
            ByteSink text = new ByteSink(64);
            type.newWriter(STRICT).escaped(column, 0, text);
            return text.copyString();
        } catch (UserException e) {
            return "!! " + e.code().number();
        }
    }

    static void put(DataType type, Column column, int row, TypedInput to) {
        switch (column) {
            case NullableColumn c when c.isNull(row) -> to.putNull();
            case NullableColumn c -> put(TypeTraits.plain(type), c.values(), row, to);
            case ArrayColumn c when type instanceof MapType map -> {
                List<Column> entries = ((TupleColumn) c.elements()).elements();
                to.beginMap();
                for (int e = c.startAt(row); e < c.endAt(row); e++) {
                    put(map.key(), entries.get(0), e, to.key());
                    put(map.value(), entries.get(1), e, to.value());
                    to.endEntry();
                }
                to.endList();
            }
            case ArrayColumn c -> {
                TypedInput elements = to.beginList();
                for (int e = c.startAt(row); e < c.endAt(row); e++) {
                    put(type.innerTypes().getFirst(), c.elements(), e, elements);
                }
                to.endList();
            }
            case TupleColumn c -> {
                to.beginRecord();
                for (int i = 0; i < c.elements().size(); i++) {
                    TupleType target = (TupleType) to.type();
                    int field = target.hasNames() ? target.names().indexOf(((TupleType) type).nameAt(i)) : i;
                    if (field >= 0) {
                        put(type.innerTypes().get(i), c.elements().get(i), row, to.field(field));
                    }
                }
                to.endRecord();
            }
            case StringColumn c -> to.putBytes(c.bytes(), c.startAt(row), c.lengthAt(row));
            case FixedBytesColumn c when type instanceof DecimalType -> {
                byte[] bytes = new byte[c.width()];
                for (int i = 0; i < bytes.length; i++) {
                    bytes[bytes.length - 1 - i] = c.bytes()[c.startAt(row) + i];
                }
                to.putDecimal(bytes, 0, bytes.length, type.scale());
            }
            case FixedBytesColumn c -> to.putFixedBytes(c.bytes(), c.startAt(row), c.width());
            case FloatColumn c -> to.putFloat(c.valueAt(row));
            case DoubleColumn c -> to.putDouble(c.valueAt(row));
            default -> put(type, Cells.integer(column, row, true), to);
        }
    }

    private static void put(DataType type, long bits, TypedInput to) {
        switch (type) {
            case BoolType _ -> to.putBoolean(bits != 0);
            case DateType _ -> to.putDay((int) bits);
            case DateTime64Type t -> to.putInstant(bits, t.precision());
            case DecimalType d -> to.putDecimal(bits, d.scale());
            case NumberType n when !n.isSigned() -> to.putUnsigned(bits);
            default -> to.putLong(bits);
        }
    }
}
