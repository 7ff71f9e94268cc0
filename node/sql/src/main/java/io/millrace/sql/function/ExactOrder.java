package io.millrace.sql.function;

import io.millrace.values.column.Column;
import io.millrace.values.column.WideIntegers;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.wide.WideValue;
import java.math.BigDecimal;
import java.util.function.IntToDoubleFunction;

/** Compares an integer of any width with any number, without the common type that they may lack. */
public final class ExactOrder {
    private ExactOrder() {}

    /** For each row a value below, at or above 0, or NaN if a side is NaN. For one thread. */
    public static IntToDoubleFunction of(DataType leftType, Column left, DataType rightType, Column right) {
        if (NumberRules.isFloating(leftType)) {
            IntToDoubleFunction turned = withFloat(rightType, right, DoubleInput.of(left, leftType));
            return row -> -turned.applyAsDouble(row);
        }
        if (NumberRules.isFloating(rightType)) {
            return withFloat(leftType, left, DoubleInput.of(right, rightType));
        }
        if (leftType.scale() != rightType.scale()) {
            return row -> exact(leftType, left, row).compareTo(exact(rightType, right, row));
        }
        boolean isLeftSigned = TypeTraits.isSigned(leftType);
        boolean isRightSigned = TypeTraits.isSigned(rightType);
        WideValue x = new WideValue(32);
        WideValue y = new WideValue(32);
        return row -> {
            x.load(left, row, isLeftSigned);
            y.load(right, row, isRightSigned);
            int bySign = Boolean.compare(isRightSigned && y.hasSignBit(), isLeftSigned && x.hasSignBit());
            return bySign != 0 ? bySign : x.compareUnsigned(y);
        };
    }

    private static IntToDoubleFunction withFloat(DataType type, Column integers, DoubleInput floats) {
        return row -> Double.isFinite(floats.at(row))
                ? exact(type, integers, row).compareTo(new BigDecimal(floats.at(row)))
                : -floats.at(row);
    }

    private static BigDecimal exact(DataType type, Column column, int row) {
        return new BigDecimal(WideIntegers.at(column, row, TypeTraits.isSigned(type)), type.scale());
    }
}
