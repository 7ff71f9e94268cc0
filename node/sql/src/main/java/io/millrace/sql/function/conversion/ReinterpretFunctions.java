package io.millrace.sql.function.conversion;

import static io.millrace.sql.function.Takes.ANYTHING;
import static io.millrace.sql.function.Takes.TEXT;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.ArgumentCasts;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.ip.IpType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeType;
import io.millrace.values.type.uuid.UuidType;
import io.millrace.values.type.wide.WideIntegerType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/** The bytes of a value as another type. They are cut, or filled up with zeros. */
public final class ReinterpretFunctions implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration r) {
        List<DataType> types = new ArrayList<>(
                List.of(StringType.STRING, UuidType.UUID, DateType.DATE, new DateTimeType(null)));
        Collections.addAll(types, NumberType.values());
        Collections.addAll(types, WideIntegerType.values());
        for (DataType type : types) {
            String name = "reinterpretAs" + type.text();
            r.add(name, takes(ANYTHING), (a, c) -> resolve(name, a, type, c));
        }
        r.add("reinterpretAsFixedString", takes(ANYTHING), (a, c) -> resolve("reinterpretAsFixedString", a,
                new FixedStringType(Math.max(1, TypeTraits.widthBytes(a.getFirst().type()))), c));
        r.add("reinterpret", takes(ANYTHING, TEXT), (a, c) -> resolve("reinterpret", a,
                DataTypes.parse(Signatures.constantString("reinterpret", a, 1)), c));
    }

    private static boolean isPossible(DataType from, DataType to) {
        if (from != StringType.STRING && TypeTraits.widthBytes(from) == 0 || from == NothingType.NOTHING) {
            return false;
        }
        if (StringType.isStringLike(to)) {
            return to == StringType.STRING || TypeTraits.widthBytes(to) == TypeTraits.widthBytes(from);
        }
        return !(from instanceof IpType)
                && (NumberRules.isAnyNumber(to) || to instanceof DecimalType || TimeType.isTime(to)
                        || to == UuidType.UUID);
    }

    private static Resolved resolve(String name, List<Argument> a, DataType to, FunctionContext context) {
        DataType from = a.getFirst().type();
        if (!isPossible(from, to)) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "Function " + name + " cannot take the bytes of " + from.text() + " as " + to.text());
        }
        FormatSettings settings = FormatSettings.defaults(context.serverZone());
        return ArgumentCasts.asBytes(type -> true, (bytes, c) -> {
            Conversion conversion = StringType.isStringLike(to) ? Casts.of(bytes.getFirst().type(), to, c.serverZone())
                    : column -> read(column, to, settings);
            return new Resolved(to, (columns, n) -> conversion.apply(columns[0]));
        }).resolve(a, context);
    }

    private static Column read(Column bytes, DataType to, FormatSettings settings) {
        StringInput in = StringInput.of(bytes);
        ColumnBuilder out = to.newBuilder(bytes.rowCount());
        ValueReader reader = to.newReader(new ReadContext(settings), out);
        byte[] value = new byte[TypeTraits.widthBytes(to)];
        for (int row = 0; row < bytes.rowCount(); row++) {
            Arrays.fill(value, (byte) 0);
            System.arraycopy(in.bytes(), in.start(row), value, 0, Math.min(value.length, in.length(row)));
            reader.binary(value, 0, value.length);
        }
        return out.build();
    }
}
