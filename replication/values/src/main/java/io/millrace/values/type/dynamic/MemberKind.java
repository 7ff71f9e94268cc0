package io.millrace.values.type.dynamic;

import io.millrace.values.column.Shape;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.JsonScan;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeOfDayType;
import io.millrace.values.type.time.TimeType;
import io.millrace.values.type.tuple.TupleType;
import java.util.Comparator;
import java.util.List;

/** The kinds of the members of a Variant, in the order in which they are tried on a text. */
enum MemberKind {
    COMPOSITE, ENUM, IDENTIFIER, BOOL, INTEGER, DECIMAL, FLOAT, DATE, TIME, FIXED_STRING, STRING;

    static MemberKind of(DataType member) {
        DataType type = TypeTraits.plain(member);
        return switch (type) {
            case ArrayType _,TupleType _,MapType _,JsonType _ -> COMPOSITE;
            case EnumType _ -> ENUM;
            case BoolType _ -> BOOL;
            case DecimalType _ -> DECIMAL;
            case DateType _ -> DATE;
            case TimeType _,TimeOfDayType _ -> TIME;
            case FixedStringType _ -> FIXED_STRING;
            case StringType _ -> STRING;
            default -> type.isWholeNumber() ? INTEGER : type.shape() instanceof Shape.OfFloat ? FLOAT : IDENTIFIER;
        };
    }

    /** Deeper types first, since a String inside takes anything. Within a kind, narrow types first. */
    static List<DataType> inOrder(VariantType type) {
        return type.members()
                .stream()
                .sorted(Comparator.comparing(MemberKind::of)
                        .thenComparingInt(member -> -depth(member))
                        .thenComparing(member -> of(leaf(member)))
                        .thenComparingInt(member -> leaf(member).shape().widthBytes()))
                .toList();
    }

    private static int depth(DataType type) {
        return TypeTraits.plain(type).innerTypes().stream().mapToInt(inner -> 1 + depth(inner)).max().orElse(0);
    }

    private static DataType leaf(DataType type) {
        return type.innerTypes().isEmpty() ? type : leaf(type.innerTypes().getLast());
    }

    /**
     * Whether the text looks like a value of this kind. Readers are lenient, and would take "" for 0, "no" for false or "May" for a time.
     *
     * @param isQuoted whether the first and last bytes are quotes
     */
    boolean suits(byte[] b, int from, int end, boolean isQuoted) {
        int p = isQuoted ? from + 1 : from;
        int last = isQuoted ? end - 1 : end;
        int unsigned = p < last && (b[p] == '-' || b[p] == '+') ? p + 1 : p;
        int first = unsigned < last ? b[unsigned] : 0;
        boolean isNumber = first >= '0' && first <= '9' || first == '.' && unsigned + 1 < last;
        return switch (this) {
            case COMPOSITE -> first == '[' || first == '(' || first == '{';
            case BOOL -> !isQuoted && isBool(b, p, last);
            case INTEGER ->
                isNumber && countDigits(b, unsigned, last) == last - unsigned || !isQuoted && isBool(b, p, last);
            case DECIMAL -> isNumber;
            case FLOAT -> isNumber || FieldText.afterWord("nan", b, unsigned, last) == last
                    || FieldText.afterWord("inf", b, unsigned, last) == last;
            case DATE, TIME -> countDigits(b, p, last) >= "2020".length();
            case ENUM, IDENTIFIER, FIXED_STRING, STRING -> true;
        };
    }

    private static boolean isBool(byte[] b, int from, int end) {
        return FieldText.afterWord("true", b, from, end) == end || FieldText.afterWord("false", b, from, end) == end;
    }

    private static int countDigits(byte[] b, int from, int end) {
        int count = 0;
        for (int p = from; p < end; p++) {
            count += JsonScan.isDigit(b[p]) ? 1 : 0;
        }
        return count;
    }
}
