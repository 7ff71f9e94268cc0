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
import io.millrace.sql.function.Takes;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.nothing.NothingType;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Text as tokens or as n-grams, and searches for tokens. */
public final class TokenFunctions implements FunctionFamily {

    private static final Predicate<DataType> TEXTS = TEXT.or(Takes.arrayOf(type -> TEXT.test(TypeTraits.plain(type))));

    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("tokens", takes(TEXT).optional(TEXT).optional(INTEGER.or(Takes.arrayOf(TEXT))), (a, c) -> {
            Tokenizer tokenizer = tokenizerIn("tokens", a, 1);
            return SplitFunctions.pieces(0, (in, row, out) -> tokenizer.split(in.bytes(), in.start(row), in.end(row),
                    (from, end) -> out.append(in.bytes(), from, end - from)));
        });
        r.add("ngrams", takes(TEXT, INTEGER), (a, c) -> ngrams(Signatures.constantInteger("ngrams", a, 1)));
        has(r, "hasAnyTokens", false);
        has(r, "hasAllTokens", true);
    }

    /** The tokenizer that the arguments from {@code index} on name: its text, or its name and its parameter. */
    private static Tokenizer tokenizerIn(String function, List<Argument> a, int index) {
        if (a.size() <= index) {
            return Tokenizer.WORDS;
        }
        String name = Signatures.constantString(function, a, index);
        if (a.size() == index + 1) {
            return Tokenizer.parse(name);
        }
        Column parameter = a.get(index + 1).constant();
        return Tokenizer.of(Expression.FunctionCall.of(name, parameter instanceof ArrayColumn array ? literalOf(array)
                : Literal.IntegerLiteral.of(Signatures.constantInteger(function, a, index + 1))));
    }

    private static Expression literalOf(ArrayColumn array) {
        StringInput texts = StringInput.of(array.elements());
        return new Expression.ArrayExpression(IntStream.range(array.startAt(0), array.endAt(0))
                .<Expression> mapToObj(at -> new Literal.StringLiteral(texts.string(at)))
                .toList());
    }

    /** A text that is searched for is cut into tokens. The elements of an array are tokens already. */
    private static void has(FunctionRegistry.Registration r, String name, boolean needsAll) {
        r.add(name, takes(TEXTS, TEXT.or(Takes.arrayOf(TEXT))).optional(TEXT), (a, c) -> {
            Tokenizer tokenizer = tokenizerIn(name, a, 2);
            boolean areTokens = a.get(1).type() instanceof ArrayType;
            return new Resolved(Kernels.UINT8, (columns, n) -> {
                Texts texts = Texts.of(columns[0], a.getFirst().type());
                Texts needles = Texts.of(columns[1] instanceof ConstColumn same ? same.single() : columns[1],
                        a.get(1).type());
                Tokenizer ofNeedles = areTokens ? null : tokenizer;
                byte[][] forAll = columns[1] instanceof ConstColumn ? needles.sortedTokens(0, ofNeedles) : null;
                return Kernels.longs(Kernels.UINT8, n, row -> {
                    byte[][] wanted = forAll != null ? forAll : needles.sortedTokens(row, ofNeedles);
                    int found = texts.countAmong(wanted, row, tokenizer);
                    return found > 0 && (!needsAll || found == wanted.length) ? 1 : 0;
                });
            });
        });
    }

    /** The distinct tokens that a search looks for, of one row with its text or array. */
    public static Column tokensOfNeedles(Column needles, DataType type, Tokenizer tokenizer) {
        byte[][] tokens = Texts.of(ColumnShapes.withoutNulls(ColumnShapes.flat(needles)), type)
                .sortedTokens(0, type instanceof ArrayType ? null : tokenizer);
        return Kernels.strings(tokens.length, (row, out) -> out.put(tokens[row]));
    }

    /** The texts of each row: its value, or the elements of its array. */
    private record Texts(StringInput in, Column values, @Nullable ArrayColumn arrays) {

        static Texts of(Column column, DataType type) {
            if (!(type instanceof ArrayType array)) {
                return new Texts(StringInput.of(column), column, null);
            }
            ArrayColumn arrays = ColumnShapes.compact(column);
            Column values = array.element() == NothingType.NOTHING ? ColumnShapes.string("")
                    : ColumnShapes.flat(arrays.elements());
            return new Texts(StringInput.of(ColumnShapes.withoutNulls(values)), values, arrays);
        }

        /** Without a tokenizer, each text is a token, even an empty one. */
        private void split(int row, @Nullable Tokenizer tokenizer, Tokenizer.Sink tokens) {
            int end = arrays == null ? row + 1 : arrays.endAt(row);
            for (int at = arrays == null ? row : arrays.startAt(row); at < end; at++) {
                if (tokenizer == null) {
                    tokens.accept(in.start(at), in.end(at));
                } else if (!values.isNull(at)) {
                    tokenizer.split(in.bytes(), in.start(at), in.end(at), tokens);
                }
            }
        }

        byte[][] sortedTokens(int row, @Nullable Tokenizer tokenizer) {
            Set<byte[]> tokens = new TreeSet<>(Arrays::compare);
            split(row, tokenizer, (from, end) -> tokens.add(Arrays.copyOfRange(in.bytes(), from, end)));
            return tokens.toArray(byte[][]::new);
        }

        /** How many of the sorted tokens the row has. */
        int countAmong(byte[][] sorted, int row, Tokenizer tokenizer) {
            BitSet found = new BitSet();
            split(row, tokenizer, (from, end) -> {
                for (int low = 0, high = sorted.length; low < high;) {
                    int middle = (low + high) >>> 1;
                    int order = Arrays.compare(in.bytes(), from, end, sorted[middle], 0, sorted[middle].length);
                    if (order == 0) {
                        found.set(middle);
                        return;
                    }
                    low = order > 0 ? middle + 1 : low;
                    high = order < 0 ? middle : high;
                }
            });
            return found.cardinality();
        }
    }

    private static Resolved ngrams(long length) {
        if (length < 1) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The length in function ngrams must be at least 1, not " + length);
        }
        return SplitFunctions.pieces(0, (in, row, out) -> {
            int from = in.start(row);
            for (int end = TextEditFunctions.skip(in, row, from, length - 1); end < in
                    .end(row); from = TextEditFunctions.skip(in, row, from, 1)) {
                end = TextEditFunctions.skip(in, row, end, 1);
                out.append(in.bytes(), from, end - from);
            }
        });
    }
}
