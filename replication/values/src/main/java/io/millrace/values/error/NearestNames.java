package io.millrace.values.error;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Which known names a misspelt one probably meant: at most two, by edit distance without regard to case. */
public final class NearestNames {
    private NearestNames() {}

    public static List<String> of(String name, Collection<String> known) {
        record Near(String name, int distance) {}
        int most = (name.length() + 2) / 3; // as many typos as ClickHouse tolerates
        String folded = name.toLowerCase(Locale.ROOT);
        return known.stream()
                .filter(each -> Math.abs(each.length() - name.length()) <= most)
                .map(each -> new Near(each, distance(folded, each.toLowerCase(Locale.ROOT))))
                .filter(near -> near.distance() <= most)
                .sorted(Comparator.comparingInt(Near::distance).thenComparing(Near::name))
                .map(Near::name)
                .distinct()
                .limit(2)
                .toList();
    }

    /** {@code . Maybe you meant: ['a','b']}, or nothing. */
    public static String hint(String name, Collection<String> known) {
        List<String> near = of(name, known);
        return near.isEmpty() ? ""
                : near.stream()
                        .map(each -> "'" + each + "'")
                        .collect(Collectors.joining(",", ". Maybe you meant: [", "]"));
    }

    /** Levenshtein's. */
    public static int distance(String a, String b) {
        int[] row = new int[b.length() + 1];
        for (int j = 0; j < row.length; j++) {
            row[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j < row.length; j++) {
                int change = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(change, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[b.length()];
    }
}
