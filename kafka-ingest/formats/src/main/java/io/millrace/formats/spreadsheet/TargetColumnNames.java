package io.millrace.formats.spreadsheet;

import io.millrace.values.type.Field;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Finds a table's columns by the names that people give them: {@code Order Date} is {@code order_date}. Immutable. */
final class TargetColumnNames {
    private static final Pattern NOT_OF_WORDS = Pattern.compile("[^\\p{L}\\p{N}]+");
    private static final List<UnaryOperator<String>> SPELLINGS = List.of(name -> name,
            name -> name.strip().toLowerCase(Locale.ROOT),
            name -> NOT_OF_WORDS.matcher(Normalizer.normalize(name, Normalizer.Form.NFKC).toLowerCase(Locale.ROOT))
                    .replaceAll(""));

    /** For each spelling; negative where several columns are spelled alike. */
    private final List<Map<String, Integer>> positions = new ArrayList<>();

    TargetColumnNames(List<Field> columns) {
        for (UnaryOperator<String> spelling : SPELLINGS) {
            Map<String, Integer> byName = new HashMap<>();
            for (int i = 0; i < columns.size(); i++) {
                byName.merge(spelling.apply(columns.get(i).name()), i, (_, _) -> -1);
            }
            byName.remove("");
            positions.add(byName);
        }
    }

    /** The column's position; negative if there is none, or several. */
    int find(String name) {
        for (int i = 0; i < SPELLINGS.size(); i++) {
            Integer found = positions.get(i).get(SPELLINGS.get(i).apply(name));
            if (found != null) {
                return found;
            }
        }
        return -1;
    }
}
