package io.millrace.sql.function.logic;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Takes;
import io.millrace.sql.function.Trait;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import java.util.List;

/** and, or, xor, not: three-valued, numbers count as true unless zero. */
public final class LogicFunctions implements FunctionFamily {
    private static final byte FALSE = 0;
    private static final byte TRUE = 1;
    private static final byte UNKNOWN = 2;
    // Truth tables, at 3 * left + right.
    private static final byte[] AND = {FALSE, FALSE, FALSE, FALSE, TRUE, UNKNOWN, FALSE, UNKNOWN, UNKNOWN};
    private static final byte[] OR = {FALSE, TRUE, UNKNOWN, TRUE, TRUE, TRUE, UNKNOWN, TRUE, UNKNOWN};
    private static final byte[] XOR = {FALSE, TRUE, UNKNOWN, TRUE, FALSE, UNKNOWN, UNKNOWN, UNKNOWN, UNKNOWN};

    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("and", (a, c) -> chain("and", a), Trait.HANDLES_NULLS, Trait.PLAIN_RESULT, Trait.ANY_CASE);
        r.add("or", (a, c) -> chain("or", a), Trait.HANDLES_NULLS, Trait.PLAIN_RESULT, Trait.ANY_CASE);
        r.add("xor", (a, c) -> chain("xor", a), Trait.HANDLES_NULLS, Trait.PLAIN_RESULT, Trait.ANY_CASE);
        r.add("not", Takes.takes(NumberRules::isNumber), (a, c) -> not(a), Trait.ANY_CASE);
    }

    private static Resolved not(List<Argument> a) {
        DataType type = a.getFirst().type();
        return new Resolved(type == BoolType.BOOL ? BoolType.BOOL : NumberType.UINT8, (columns, n) -> {
            byte[] out = truths(columns[0], type, n);
            for (int i = 0; i < n; i++) {
                out[i] ^= 1;
            }
            return ColumnShapes.ofBytes(out, n);
        });
    }

    private static Resolved chain(String name, List<Argument> a) {
        Signatures.count(name, a, 2, Integer.MAX_VALUE);
        for (int i = 0; i < a.size(); i++) {
            DataType type = a.get(i).type();
            if (!Takes.CONDITION.test(type)) {
                throw new UserException(
                        ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                        "Illegal type (" + type.text() + ") of "
                                + (i + 1) + " argument of function " + name);
            }
        }
        boolean masked = a.stream().anyMatch(each -> each.type().isNullable());
        boolean anyBool = a.stream().anyMatch(each -> TypeTraits.plain(each.type()) == BoolType.BOOL);
        DataType plain = anyBool ? BoolType.BOOL : NumberType.UINT8;
        DataType type = masked ? new NullableType(plain) : plain;
        return new Resolved(type, (columns, n) -> {
            byte[] out = truths(columns[0], a.getFirst().type(), n);
            for (int k = 1; k < columns.length; k++) {
                byte[] more = truths(columns[k], a.get(k).type(), n);
                if (masked || name.equals("xor")) {
                    combine(name, out, more);
                } else if (name.equals("and")) {
                    Truths.intersect(out, more);
                } else {
                    Truths.unite(out, more);
                }
            }
            return masked ? masked(out) : ColumnShapes.ofBytes(out, n);
        });
    }

    /** Combines {@code more} into {@code out}, value by value. */
    public static void combine(String name, byte[] out, byte[] more) {
        byte[] table = switch (name) {
            case "and" -> AND;
            case "or" -> OR;
            default -> XOR;
        };
        for (int i = 0; i < out.length; i++) {
            out[i] = table[3 * out[i] + more[i]];
        }
    }

    private static Column masked(byte[] truths) {
        byte[] nulls = new byte[truths.length];
        for (int i = 0; i < truths.length; i++) {
            if (truths[i] == UNKNOWN) {
                nulls[i] = 1;
                truths[i] = 0;
            }
        }
        return ColumnShapes.withMask(ColumnShapes.ofBytes(truths, truths.length), nulls);
    }

    /** 0, 1 or, for NULL, 2 per row. Fresh. */
    public static byte[] truths(Column column, DataType type, int rowCount) {
        byte[] out = new byte[rowCount];
        if (NothingType.isNothing(type)) {
            java.util.Arrays.fill(out, UNKNOWN);
            return out;
        }
        if (column instanceof DictionaryColumn coded && coded.dictionary().rowCount() <= rowCount) {
            byte[] entries = truths(coded.dictionary(), TypeTraits.plain(type), coded.dictionary().rowCount());
            if (coded.isNullable()) {
                entries[0] = UNKNOWN;
            }
            Truths.lookUp(entries, coded.codes(), coded.offset(), out);
            return out;
        }
        Column flat = ColumnShapes.withoutDictionary(column);
        byte[] nulls = type.isNullable() ? ColumnShapes.nullMask(flat) : null;
        Column values = ColumnShapes.withoutNulls(flat);
        if (values instanceof ByteColumn bytes) {
            Truths.ofBytes(bytes.values(), bytes.offset(), out);
        } else {
            DoubleInput in = DoubleInput.of(values, TypeTraits.plain(type));
            for (int i = 0; i < rowCount; i++) {
                out[i] = in.at(i) != 0 ? TRUE : FALSE;
            }
        }
        if (nulls != null) {
            for (int i = 0; i < rowCount; i++) {
                if (nulls[i] != 0) {
                    out[i] = UNKNOWN;
                }
            }
        }
        return out;
    }
}
