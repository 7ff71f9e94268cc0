package io.millrace.sql.function.string;

import static io.millrace.sql.function.Takes.TEXT;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Takes;
import io.millrace.sql.function.Trait;
import io.millrace.sql.function.conversion.ConversionFunctions;
import io.millrace.sql.parser.SqlWords;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.string.StringType;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Texts made for people: printf, bar, initcap, normalizeQuery. */
public final class TextLayoutFunctions implements FunctionFamily {
    /** An eighth to seven eighths of a block. */
    private static final String PARTS_OF_BLOCK = "▏▎▍▌▋▊▉";
    private static final int MAX_BAR = 1000;

    @Override
    public void register(FunctionRegistry.Registration r) {
        Takes printed = takes(TEXT).optional(TEXT.or(NumberRules::isNumber)).orMore();
        r.add("printf", printed, (a, c) -> printf(a), Trait.ANY_CASE);
        r.add("normalizeQuery", (a, c) -> Kernels.mapString("normalizeQuery", a,
                (bytes, from, end, out) -> SqlWords.normalize(Arrays.copyOfRange(bytes, from, end), out)));
        r.add("bar", (a, c) -> bar(a), Trait.MAY_THROW);
        r.add("initcap", (a, c) -> {
            Resolved text = Kernels.mapString("initcap", a, TextLayoutFunctions::capitalized);
            return a.getFirst().type() instanceof FixedStringType fixed
                    ? ConversionFunctions.cast(text, fixed, c)
                    : text;
        }, Trait.ANY_CASE);
        r.add("initcapUTF8", (a, c) -> Kernels.mapString("initcapUTF8", a, (bytes, from, end, out) -> {
            StringBuilder text = new StringBuilder();
            boolean inWord = false;
            for (int letter : ByteText.decode(bytes, from, end).codePoints().toArray()) {
                text.appendCodePoint(inWord ? Character.toLowerCase(letter) : Character.toUpperCase(letter));
                inWord = Character.isLetterOrDigit(letter);
            }
            out.put(text.toString());
        }));
    }

    private static void capitalized(byte[] bytes, int from, int end, ByteSink out) {
        boolean inWord = false;
        for (int i = from; i < end; i++) {
            int b = bytes[i];
            boolean letter = (b | 0x20) >= 'a' && (b | 0x20) <= 'z';
            out.put(!letter ? b : inWord ? b | 0x20 : b & ~0x20);
            inWord = letter || b >= '0' && b <= '9';
        }
    }

    private static Resolved bar(List<Argument> a) {
        Signatures.count("bar", a, 3, 4);
        if (!a.stream().map(Argument::type).allMatch(Takes.NUMBER)) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "All arguments for function bar must be numeric");
        }
        return new Resolved(StringType.STRING, (columns, n) -> {
            DoubleInput[] in = Kernels.numbers(columns, a);
            return Kernels.strings(n, (row, out) -> {
                double most = in.length == 4 ? in[3].at(row) : 80;
                if (!(most >= 1 && most <= MAX_BAR)) {
                    throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                            "Argument 'max_width' must be from 1 to " + MAX_BAR);
                }
                double part = (in[0].at(row) - in[1].at(row)) / (in[2].at(row) - in[1].at(row));
                boolean none = Double.isNaN(part) || in[0].at(row) <= in[1].at(row);
                long eighths = none ? 0 : (long) (Math.clamp(part, 0.0, 1.0) * most * 8);
                out.put("█".repeat((int) eighths / 8));
                if (eighths % 8 > 0) {
                    out.put(PARTS_OF_BLOCK.substring((int) eighths % 8 - 1, (int) eighths % 8));
                }
            });
        });
    }

    private static Resolved printf(List<Argument> a) {
        if (a.getFirst().isConstant()) {
            check(PrintfPattern.of(a.getFirst().string()), a);
        }
        return new Resolved(StringType.STRING, (columns, n) -> {
            StringInput patterns = StringInput.of(columns[0]);
            Map<String, PrintfPattern> known = new HashMap<>();
            Object[] in = new Object[columns.length];
            for (int i = 1; i < in.length; i++) {
                in[i] = input(columns[i], a.get(i).type());
            }
            return Kernels.strings(n, (row, out) -> {
                PrintfPattern pattern = known.computeIfAbsent(patterns.latin1(row), text -> {
                    PrintfPattern made = PrintfPattern.of(text);
                    check(made, a);
                    return made;
                });
                int next = 1;
                for (PrintfPattern.Part part : pattern.parts()) {
                    SearchFunctions.put(out, part.isText() ? part.flags() : switch (in[next++]) {
                        case LongInput v -> part.format(v.at(row));
                        case DoubleInput v -> part.format(v.at(row));
                        case StringInput v -> part.format(v.latin1(row));
                        default -> throw new IllegalStateException("no input for " + part);
                    });
                }
            });
        });
    }

    private static Object input(Column column, DataType type) {
        return NumberRules.isInteger(type) ? LongInput.of(column, type)
                : NumberRules.isFloating(type) ? DoubleInput.of(column, type) : StringInput.of(column);
    }

    private static void check(PrintfPattern pattern, List<Argument> a) {
        List<PrintfPattern.Part> conversions = pattern.conversions();
        if (conversions.size() != a.size() - 1) {
            throw new UserException(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH, "Number of arguments for function "
                    + "printf doesn't match: passed " + a.size() + ", but format is " + pattern.text());
        }
        for (int i = 0; i < conversions.size(); i++) {
            DataType type = a.get(i + 1).type();
            boolean fits = switch (conversions.get(i).kind()) {
                case INTEGER -> NumberRules.isInteger(type);
                case FLOAT -> NumberRules.isFloating(type);
                case STRING -> StringType.isStringLike(type);
            };
            if (!fits) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "Bad format %" + conversions.get(i).conversion()
                        + " in function printf with " + type.text() + " as argument " + (i + 2));
            }
        }
    }
}
