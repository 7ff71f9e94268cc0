package io.millrace.sql.function.number;

import static io.millrace.sql.function.Takes.INTEGER;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.Composition;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Trait;
import io.millrace.values.column.Append;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import java.util.List;
import java.util.Objects;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;

/** Tests, rotations and lists of the bits of an integer. */
public final class BitFunctions implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration r) {
        test(r, "bitTestAll", true);
        test(r, "bitTestAny", false);
        r.add("bitRotateLeft", takes(INTEGER, INTEGER), (a, c) -> rotate(a, 1));
        r.add("bitRotateRight", takes(INTEGER, INTEGER), (a, c) -> rotate(a, -1));
        r.add("bitHammingDistance", takes(INTEGER, INTEGER),
                (a, c) -> ArithmeticFunctions.longs(Kernels.UINT8, a, (x, y) -> Long.bitCount(x ^ y)));
        r.add("byteSwap", takes(INTEGER), (a, c) -> {
            int unused = Long.SIZE - bitCount(type(a, 0));
            return ArithmeticFunctions.longs(type(a, 0), a, (x, y) -> Long.reverseBytes(x) >>> unused);
        }, Trait.ANY_CASE);
        r.add("bitPositionsToArray", takes(INTEGER), (a, c) -> ones(a, NumberType.UINT64, Long::numberOfTrailingZeros));
        r.add("bitmaskToArray", takes(INTEGER), (a, c) -> ones(a, type(a, 0), Long::lowestOneBit));
        r.add("bitmaskToList", takes(INTEGER),
                Composition.of(f -> f.call("arrayStringConcat", f.call("bitmaskToArray", f.argument(0)), f.text(","))));
    }

    /** Of an argument that was checked to be a number. */
    static NumberType type(List<Argument> a, int index) {
        return Objects.requireNonNull(NumberRules.number(a.get(index).type()));
    }

    private static int bitCount(NumberType type) {
        return Byte.SIZE * type.widthBytes();
    }

    private static long unsigned(long value, int bitCount) {
        return value & (-1L >>> (Long.SIZE - bitCount));
    }

    private static void test(FunctionRegistry.Registration r, String name, boolean needsAll) {
        r.add(name, takes(INTEGER, INTEGER).orMore(), (a, c) -> new Resolved(Kernels.UINT8, (columns, n) -> {
            List<LongInput> in = IntStream.range(0, a.size()).mapToObj(i -> Kernels.integers(columns, a, i)).toList();
            int bitCount = bitCount(type(a, 0));
            return Kernels.longs(Kernels.UINT8, n, row -> {
                long mask = 0;
                for (int i = 1; i < in.size(); i++) {
                    long position = in.get(i).at(row);
                    if (position < 0 || position >= bitCount) {
                        throw new UserException(ErrorCode.PARAMETER_OUT_OF_BOUND,
                                "Function " + name + ": a number of " + bitCount + " bits has no bit " + position);
                    }
                    mask |= 1L << position;
                }
                long found = in.getFirst().at(row) & mask;
                return (needsAll ? found == mask : found != 0) ? 1 : 0;
            });
        }), Trait.MAY_THROW);
    }

    private static Resolved rotate(List<Argument> a, int sign) {
        NumberType type = NumberRules.bitwise(type(a, 0), type(a, 1));
        int bitCount = bitCount(type);
        return ArithmeticFunctions.longs(type, a, (x, y) -> {
            int left = Math.floorMod(sign * y, bitCount);
            return (x << left) | (unsigned(x, bitCount) >>> (bitCount - left));
        });
    }

    private static Resolved ones(List<Argument> a, DataType element, LongUnaryOperator ofLowest) {
        return new Resolved(new ArrayType(element), (columns, n) -> {
            LongInput in = LongInput.of(columns[0], false);
            return Kernels.arrays(element, n, (row, out) -> {
                for (long left = unsigned(in.at(row), bitCount(type(a, 0))); left != 0; left &= left - 1) {
                    Append.bits(out, ofLowest.applyAsLong(left));
                }
            });
        });
    }
}
