package io.millrace.sql.function.builtin;

import static io.millrace.sql.function.Takes.ANYTHING;
import static io.millrace.sql.function.Takes.INTEGER;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.ArgumentCasts;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Trait;
import io.millrace.values.cast.Supertype;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.Utf8;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.ValueText;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Facts about types and values. */
final class InspectionFunctions implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("isNullable", takes(ANYTHING),
                (a, c) -> Kernels.constantLong(Kernels.UINT8, a.getFirst().type().isNullable() ? 1 : 0),
                Trait.HANDLES_NULLS, Trait.PLAIN_RESULT);
        r.add("visibleWidth", takes(ANYTHING), (a, c) -> new Resolved(NumberType.UINT64, (columns, n) -> {
            ValueText values = new ValueText(a.getFirst().type(), FormatSettings.defaults(c.serverZone()));
            ByteSink text = new ByteSink(64);
            return Kernels.longs(NumberType.UINT64, n, row -> {
                if (columns[0].isNull(row)) {
                    return "NULL".length();
                }
                text.clear();
                values.write(columns[0], row, text);
                return Utf8.width(text.array(), 0, text.length());
            });
        }), Trait.HANDLES_NULLS);
        r.add("errorCodeToName", takes(type -> INTEGER.test(TypeTraits.plain(type))),
                (a, c) -> errorNames(a.getFirst().type()), Trait.HANDLES_NULLS);
        r.add("firstNonDefault", takes(ANYTHING).orMore(), (a, c) -> {
            DataType type = Supertype.of(a.stream().map(Argument::type).toList());
            return ArgumentCasts
                    .casting(any -> type,
                            (cast, context) -> new Resolved(type, (columns, n) -> firstNonDefault(type, a, columns, n)))
                    .resolve(a, c);
        }, Trait.HANDLES_NULLS, Trait.ANY_CASE);
    }

    private static Resolved errorNames(DataType given) {
        Map<Long, String> names = Stream.of(ErrorCode.values())
                .collect(Collectors.toMap(code -> (long) code.number(), ErrorCode::name));
        LowCardinalityType type = new LowCardinalityType(
                given.isNullable() ? TypeTraits.asNullable(StringType.STRING) : StringType.STRING);
        return new Resolved(type, (columns, n) -> {
            LongInput codes = LongInput.of(ColumnShapes.withoutNulls(columns[0]), TypeTraits.plain(given));
            Column texts = Kernels.strings(n, (row, out) -> out.put(names.getOrDefault(codes.at(row), "")));
            return ColumnShapes.toDictionary(type,
                    given.isNullable() ? ColumnShapes.withMask(texts, ColumnShapes.nullMask(columns[0])) : texts);
        });
    }

    /** What the default is depends on the type that an argument was given with: NULL if that is Nullable. */
    private static Column firstNonDefault(DataType type, List<Argument> given, Column[] columns, int n) {
        DataType plain = TypeTraits.withoutNullable(type);
        Column zero = Columns.full(Columns.defaults(plain, 1));
        List<RowComparator> withZero = Stream.of(columns)
                .map(column -> RowComparator.of(plain, ColumnShapes.withoutNulls(Columns.full(column)), zero))
                .toList();
        ColumnBuilder out = type.newBuilder(n);
        for (int row = 0; row < n; row++) {
            int i = 0;
            while (i < columns.length && (given.get(i).type().isNullable() ? columns[i].isNull(row)
                    : withZero.get(i).compare(row, 0) == 0)) {
                i++;
            }
            if (i < columns.length) {
                out.appendFrom(columns[i], row);
            } else {
                out.appendDefault();
            }
        }
        return out.build();
    }
}
