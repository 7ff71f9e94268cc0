package io.millrace.sql.function.string;

import static io.millrace.sql.function.Takes.TEXT;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Trait;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.number.NumberType;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.function.ToDoubleBiFunction;
import java.util.stream.IntStream;

/** How much two texts differ. */
public final class SimilarityFunctions implements FunctionFamily {
    /** The time grows with the product of the lengths. */
    private static final int MAX_LETTERS = 1 << 16;
    /** For A to Z. */
    private static final String SOUNDS = "01230120022455012623010202";

    @Override
    public void register(FunctionRegistry.Registration r) {
        for (Letters letters : List.of(Letters.BYTES, Letters.UTF8)) {
            add(r, "editDistance", letters, NumberType.UINT64, (x, y) -> edits(x, y, false));
            add(r, "stringJaccardIndex", letters, NumberType.FLOAT64, SimilarityFunctions::jaccard);
        }
        add(r, "damerauLevenshteinDistance", Letters.BYTES, NumberType.UINT64, (x, y) -> edits(x, y, true));
        add(r, "byteHammingDistance", Letters.BYTES, NumberType.UINT64, (x, y) -> Math.abs(x.length - y.length)
                + IntStream.range(0, Math.min(x.length, y.length)).map(i -> x[i] == y[i] ? 0 : 1).sum());
        add(r, "jaroSimilarity", Letters.BYTES, NumberType.FLOAT64, SimilarityFunctions::jaro);
        add(r, "jaroWinklerSimilarity", Letters.BYTES, NumberType.FLOAT64, (x, y) -> {
            double jaro = jaro(x, y);
            return jaro > 0.7 ? jaro + Math.clamp(Arrays.mismatch(x, y), 0, 4) * 0.1 * (1 - jaro) : jaro;
        });
        r.add("soundex", (a, c) -> Kernels.mapString("soundex", a, SimilarityFunctions::soundex), Trait.ANY_CASE);
    }

    private static void add(FunctionRegistry.Registration r, String stem, Letters letters, NumberType type,
            ToDoubleBiFunction<int[], int[]> measure) {
        r.add(stem + letters.suffix(), takes(TEXT, TEXT), (a, c) -> new Resolved(type, (columns, n) -> {
            StringInput x = StringInput.of(columns[0]);
            StringInput y = StringInput.of(columns[1]);
            IntToDoubleFunction ofRow = row -> measure.applyAsDouble(letters.read(x, row).codePoints().toArray(),
                    letters.read(y, row).codePoints().toArray());
            return type.isFloating() ? Kernels.doubles(type, n, ofRow)
                    : Kernels.longs(type, n, row -> (long) ofRow.applyAsDouble(row));
        }), Trait.MAY_THROW);
    }

    private static void requireShort(int[] x, int[] y) {
        Allowance.checkCurrent();
        int length = Math.max(x.length, y.length);
        if (length > MAX_LETTERS) {
            throw new UserException(ErrorCode.TOO_LARGE_STRING_SIZE,
                    "A text of " + length + " characters is too long to compare, maximum: " + MAX_LETTERS);
        }
    }

    private static int edits(int[] x, int[] y, boolean allowsSwaps) {
        requireShort(x, y);
        int[][] lines = new int[3][y.length + 1];
        Arrays.setAll(lines[0], j -> j);
        for (int i = 1; i <= x.length; i++) {
            if (i % 256 == 0) {
                Allowance.checkCurrent();
            }
            int[] line = lines[i % 3];
            int[] above = lines[(i - 1) % 3];
            line[0] = i;
            for (int j = 1; j <= y.length; j++) {
                line[j] = Math.min(Math.min(line[j - 1], above[j]) + 1, above[j - 1] + (x[i - 1] == y[j - 1] ? 0 : 1));
                if (allowsSwaps && i > 1 && j > 1 && x[i - 1] == y[j - 2] && x[i - 2] == y[j - 1]) {
                    line[j] = Math.min(line[j], lines[(i - 2) % 3][j - 2] + 1);
                }
            }
        }
        return lines[x.length % 3][y.length];
    }

    private static double jaccard(int[] x, int[] y) {
        BitSet left = Arrays.stream(x).collect(BitSet::new, BitSet::set, BitSet::or);
        BitSet right = Arrays.stream(y).collect(BitSet::new, BitSet::set, BitSet::or);
        double both = left.cardinality() + right.cardinality();
        left.and(right);
        return both == 0 ? 0 : left.cardinality() / (both - left.cardinality());
    }

    private static double jaro(int[] x, int[] y) {
        if (x.length == 0 || y.length == 0) {
            return x.length + y.length; // as ClickHouse answers
        }
        requireShort(x, y);
        int reach = Math.max(0, Math.max(x.length, y.length) / 2 - 1);
        BitSet taken = new BitSet();
        int[] matched = new int[x.length];
        int count = 0;
        for (int i = 0; i < x.length; i++) {
            for (int j = Math.max(0, i - reach); j <= i + reach && j < y.length; j++) {
                if (x[i] == y[j] && !taken.get(j)) {
                    taken.set(j);
                    matched[count++] = x[i];
                    break;
                }
            }
        }
        double swaps = 0;
        for (int i = 0, j = taken.nextSetBit(0); i < count; i++, j = taken.nextSetBit(j + 1)) {
            swaps += matched[i] == y[j] ? 0 : 0.5;
        }
        return count == 0 ? 0
                : 1.0 / 3 * ((double) count / x.length + (double) count / y.length + (count - swaps) / count);
    }

    private static void soundex(byte[] b, int from, int end, ByteSink out) {
        int start = out.length();
        char last = '0';
        for (int i = from; i < end && out.length() < start + 4; i++) {
            int letter = b[i] & ~0x20;
            if (letter >= 'A' && letter <= 'Z') {
                char sound = SOUNDS.charAt(letter - 'A');
                if (out.length() == start) {
                    out.put(letter);
                } else if (sound != '0' && sound != last) {
                    out.put(sound);
                }
                last = sound;
            }
        }
        out.repeat("0", from == end ? 0 : start + 4 - out.length());
    }
}
