package io.millrace.sql.function.string;

import static io.millrace.sql.function.Takes.INTEGER;
import static io.millrace.sql.function.Takes.TEXT;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.string.StringType;
import java.util.List;

/** Strings that are padded or repeated. */
public final class PaddingFunctions implements FunctionFamily {
    private static final long MAX_REPETITIONS = 1_000_000;
    private static final int LEAST_PADDING_BYTES = 32;

    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("leftPad", List.of("lpad"), (a, c) -> pad("leftPad", a, true), Trait.MAY_THROW, Trait.ANY_CASE);
        r.add("rightPad", List.of("rpad"), (a, c) -> pad("rightPad", a, false), Trait.MAY_THROW, Trait.ANY_CASE);
        r.add("repeat", takes(TEXT, INTEGER), (a, c) -> repeat(a), Trait.MAY_THROW, Trait.ANY_CASE);
        r.add("space", takes(INTEGER), (a, c) -> new Resolved(StringType.STRING, (columns, n) -> {
            LongInput count = Kernels.integers(columns, a, 0);
            return Kernels.joinedStrings(n, (row, out) -> {
                long spaces = repetitions(count.at(row));
                for (long i = 0; i < spaces; i++) {
                    out.put(' ');
                }
            });
        }), Trait.MAY_THROW, Trait.ANY_CASE);
    }

    private static Resolved pad(String name, List<Argument> a, boolean left) {
        takes(TEXT, INTEGER).optional(TEXT).check(name, a);
        String fill = a.size() == 3 ? Signatures.constantString(name, a, 2) : " ";
        byte[] unit = ByteText.encode(fill.isEmpty() ? " " : fill);
        // Long enough that one copy pads most rows.
        byte[] padding = new byte[unit.length * Math.ceilDiv(LEAST_PADDING_BYTES, unit.length)];
        for (int i = 0; i < padding.length; i++) {
            padding[i] = unit[i % unit.length];
        }
        return new Resolved(StringType.STRING, (columns, n) -> {
            StringInput in = StringInput.of(columns[0]);
            LongInput length = Kernels.integers(columns, a, 1);
            return Kernels.joinedStrings(n, (row, out) -> {
                long wanted = length.at(row);
                if (wanted > 1_000_000) {
                    throw new UserException(ErrorCode.TOO_LARGE_STRING_SIZE,
                            "Too large padded string size in function " + name + ": "
                                    + wanted);
                }
                int kept = (int) Math.min(in.length(row), Math.max(0, wanted));
                if (!left) {
                    out.put(in.bytes(), in.start(row), kept);
                }
                for (long missing = Math.max(0, wanted) - kept; missing > 0; missing -= padding.length) {
                    out.put(padding, 0, (int) Math.min(missing, padding.length));
                }
                if (left) {
                    out.put(in.bytes(), in.start(row), kept);
                }
            });
        });
    }

    private static Resolved repeat(List<Argument> a) {
        return new Resolved(StringType.STRING, (columns, n) -> {
            StringInput in = StringInput.of(columns[0]);
            LongInput times = Kernels.integers(columns, a, 1);
            return Kernels.joinedStrings(n, (row, out) -> {
                long count = repetitions(times.at(row));
                for (long i = 0; i < count; i++) {
                    out.put(in.bytes(), in.start(row), in.length(row));
                }
            });
        });
    }

    private static long repetitions(long count) {
        if (count > MAX_REPETITIONS) {
            throw new UserException(ErrorCode.TOO_LARGE_STRING_SIZE,
                    "Too many times to repeat (" + count + "), maximum is: " + MAX_REPETITIONS);
        }
        return count;
    }
}
