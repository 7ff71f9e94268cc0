package io.millrace.sql.function.string;

import static io.millrace.sql.function.Takes.TEXT;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Composition;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Takes;
import io.millrace.sql.function.Trait;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Append;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.StringInput;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Searches for several texts at once, for subsequences, and without regard to case. */
public final class MultiSearchFunctions implements FunctionFamily {
    private static final Takes NEEDLES = takes(TEXT, type -> type.equals(new ArrayType(StringType.STRING)));

    @Override
    public void register(FunctionRegistry.Registration r) {
        for (Letters letters : Letters.values()) {
            if (letters != Letters.BYTES) {
                search(r, "multiSearchAny", letters, Kernels.UINT8, NeedleQuestion.ANY);
            }
            search(r, "multiSearchFirstIndex", letters, NumberType.UINT64, NeedleQuestion.FIRST_INDEX);
            search(r, "multiSearchFirstPosition", letters, NumberType.UINT64,
                    NeedleQuestion.FIRST_POSITION);
            r.add("multiSearchAllPositions" + letters.suffix(), NEEDLES,
                    (a, c) -> new Resolved(new ArrayType(NumberType.UINT64), (columns, n) -> {
                        IntFunction<int[]> found = positions(letters, columns);
                        return Kernels.arrays(NumberType.UINT64, n,
                                (row, out) -> Arrays.stream(found.apply(row)).forEach(at -> Append.bits(out, at)));
                    }));
            test(r, "hasSubsequence", letters, MultiSearchFunctions::hasSubsequence);
        }
        for (Letters letters : List.of(Letters.ASCII_ANY_CASE, Letters.UTF8_ANY_CASE)) {
            test(r, "startsWith", letters, String::startsWith);
            test(r, "endsWith", letters, String::endsWith);
        }
        r.add("multiMatchAllIndices", NEEDLES,
                (a, c) -> new Resolved(new ArrayType(NumberType.UINT64), MultiSearchFunctions::matching),
                Trait.MAY_THROW);
        r.add("multiMatchAnyIndex", NEEDLES,
                Composition.of(
                        f -> f.call("arrayElement", f.call("multiMatchAllIndices", f.argumentsFrom(0)), f.integer(1))),
                Trait.MAY_THROW);
        r.add("countMatchesCaseInsensitive", takes(TEXT, TEXT), (a, c) -> {
            String pattern = "(?i)" + Signatures.constantString("countMatchesCaseInsensitive", a, 1);
            return Composition.of(f -> f.call("countMatches", f.argument(0), f.text(pattern))).resolve(a, c);
        });
    }

    private static void search(FunctionRegistry.Registration r, String stem, Letters letters, DataType type,
            NeedleQuestion question) {
        r.add(stem + letters.suffix(), NEEDLES, (a, c) -> new Resolved(type, (columns, n) -> {
            IntFunction<int[]> found = positions(letters, columns);
            Kernels.RowToLong general = row -> question.answer(found.apply(row));
            return columns[1] instanceof ConstColumn
                    ? question.answer(type, letters, columns[0], needles(columns[1], letters::read).apply(0), general)
                    : Kernels.longs(type, n, general);
        }));
    }

    private static void test(FunctionRegistry.Registration r, String stem, Letters letters,
            BiPredicate<String, String> test) {
        String name = stem + letters.suffix();
        r.add(name, (a, c) -> Kernels.compareStrings(name, a, Kernels.UINT8,
                (text, part, row) -> test.test(letters.read(text, row), letters.read(part, row)) ? 1 : 0));
    }

    /** The prepared needles of each row. Constant ones are prepared once. */
    private static <T> IntFunction<List<T>> needles(Column column, BiFunction<StringInput, Integer, T> prepare) {
        ArrayColumn arrays = ColumnShapes.compact(Cells.plain(column));
        StringInput texts = StringInput.of(arrays.elements());
        IntFunction<List<T>> ofRow = row -> IntStream.range(arrays.startAt(row), arrays.endAt(row))
                .mapToObj(e -> prepare.apply(texts, e))
                .toList();
        if (column instanceof ConstColumn) {
            List<T> same = ofRow.apply(0);
            return row -> same;
        }
        return ofRow;
    }

    /** For a row, where each needle is first found: from 1, or 0 for nowhere. */
    private static IntFunction<int[]> positions(Letters letters, Column[] columns) {
        StringInput texts = StringInput.of(columns[0]);
        IntFunction<List<String>> needles = needles(columns[1], letters::read);
        return row -> {
            String text = letters.read(texts, row);
            List<String> parts = needles.apply(row);
            int[] found = new int[parts.size()];
            for (int i = 0; i < found.length; i++) {
                if (i % 256 == 255) {
                    Allowance.checkCurrent();
                }
                int at = TextSearch.indexOf(text, parts.get(i), 0);
                found[i] = at < 0 ? 0 : text.codePointCount(0, at) + 1;
            }
            return found;
        };
    }

    private static Column matching(Column[] columns, int n) {
        StringInput texts = StringInput.of(columns[0]);
        IntFunction<List<RegularExpression>> needles = needles(columns[1],
                (in, e) -> new RegularExpression(in.string(e)));
        return Kernels.arrays(NumberType.UINT64, n, (row, out) -> {
            List<RegularExpression> patterns = needles.apply(row);
            for (int i = 0; i < patterns.size(); i++) {
                if (patterns.get(i).in(texts, row).find()) {
                    Append.bits(out, i + 1L);
                }
            }
        });
    }

    private static boolean hasSubsequence(String text, String part) {
        int at = -1;
        for (int letter : part.codePoints().toArray()) {
            at = text.indexOf(letter, at + 1);
            if (at < 0) {
                return false;
            }
        }
        return true;
    }
}
