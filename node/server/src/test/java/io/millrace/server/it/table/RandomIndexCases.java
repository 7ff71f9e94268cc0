package io.millrace.server.it.table;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Rows and conditions over a few awkward values of each type, so that conditions often match. */
final class RandomIndexCases {

    private static final List<String> TEXTS = List.of("''", "'a'", "'a\\0'", "'ab'", "'a b'", "'Ab c'", "'b_ab'",
            "'é a%'", "'ab,c'", "'\\xC3ab'", "'a\\\\b'");
    private static final List<String> PATTERNS = List.of("'a%'", "'%b'", "'%a b%'", "'_b c'", "'b\\\\_a%'", "'%a\\\\%'",
            "'%b,_'", "'%'", "'_ a%'", "'%ab%'", "'a\\\\b'", "'c'", "'b'");
    private static final List<String> INTEGERS = List.of("0", "1", "-1", "2", "127", "-128");
    private static final List<String> FLOATS = List.of("0", "-0.0", "1", "0.1", "1.5", "nan", "inf", "-inf");
    private static final List<String> TIMES = List.of("'2024-01-01 00:00:00'", "'2024-01-01 00:00:01'",
            "'2024-01-02 00:00:00'");
    private static final List<String> OTHER_NUMBERS = List.of("255", "257", "1.0", "'1'", "toFloat32(0.1)",
            "toDecimal32(1.5, 1)", "toInt128(-1)", "18446744073709551615", "nan", "NULL");
    private static final List<String> OTHER_TEXTS = List.of("toFixedString('a', 2)", "toFixedString('ab', 6)",
            "toNullable('a')", "NULL");
    private static final List<String> OTHER_TIMES = List.of("toDate('2024-01-01')", "toDateTime('2024-01-02 00:00:00')",
            "toDateTime64('2024-01-01 00:00:01', 6)", "1704067200");

    /** @param others constants of other types */
    private record Kind(String name, String type, List<String> values, List<String> others) {
        boolean isText() {
            return type.contains("String");
        }

        boolean isArray() {
            return type.startsWith("Array");
        }

        boolean isMap() {
            return type.startsWith("Map");
        }
    }

    private static final List<Kind> COLUMNS = List.of(new Kind("s", "String", TEXTS, OTHER_TEXTS),
            new Kind("l", "LowCardinality(Nullable(String))", TEXTS, OTHER_TEXTS),
            new Kind("x", "FixedString(6)", TEXTS, OTHER_TEXTS),
            new Kind("i", "Nullable(Int8)", INTEGERS, OTHER_NUMBERS), new Kind("w", "Int128", INTEGERS, OTHER_NUMBERS),
            new Kind("c", "Decimal(9, 2)", INTEGERS, OTHER_NUMBERS),
            new Kind("f", "Nullable(Float32)", FLOATS, OTHER_NUMBERS),
            new Kind("e", "Enum8('b' = -1, 'a' = 1, 'ab' = 2)", List.of("'a'", "'b'", "'ab'"), INTEGERS),
            new Kind("t", "DateTime64(3)", TIMES, OTHER_TIMES),
            new Kind("d", "Date", List.of("'2024-01-01'", "'2024-01-02'", "'2149-01-01'"), OTHER_TIMES),
            new Kind("a", "Array(Nullable(String))", TEXTS, OTHER_TEXTS),
            new Kind("b", "Array(Float64)", FLOATS, OTHER_NUMBERS),
            new Kind("m", "Map(LowCardinality(String), String)", TEXTS, OTHER_TEXTS),
            new Kind("n", "Map(Int8, Int64)", INTEGERS, OTHER_NUMBERS));

    private final Random random;

    RandomIndexCases(long seed) {
        this.random = new Random(seed);
    }

    /** Each column has every index that it can have: a wrong skip of any one changes an answer. */
    static String elements() {
        List<String> elements = new ArrayList<>(List.of("p UInt8", "k UInt8"));
        for (Kind column : COLUMNS) {
            elements.add(column.name() + " " + column.type());
            String indexed = (column.isMap() ? "(mapKeys(#), mapValues(#))"
                    : column.isArray() ? "#" : "(#, toString(#))").replace("#", column.name());
            List<String> types = List.of("minmax", "set(2)", "bloom_filter", "tokenbf_v1(64, 2, 1)",
                    "ngrambf_v1(2, 64, 2, 0)");
            for (String type : column.isText() ? types : types.subList(0, 3)) {
                elements.add("INDEX i" + elements.size() + " " + indexed + " TYPE " + type);
            }
        }
        return String.join(", ", elements);
    }

    /** Parts of one to three rows, whose keys overlap in pairs. */
    String rows() {
        List<String> rows = new ArrayList<>();
        for (int part = 0; part < 20; part++) {
            for (int row = random.nextInt(3); row >= 0; row--) {
                rows.add("(" + part + ", " + (part / 2 * 3 + row) + ", "
                        + COLUMNS.stream().map(this::cell).collect(Collectors.joining(", ")) + ")");
            }
        }
        return String.join(", ", rows);
    }

    private String cell(Kind column) {
        Supplier<String> value = () -> column.type().contains("Nullable") && random.nextInt(5) == 0 ? "NULL"
                : pick(column.values());
        if (column.isMap()) {
            return "{" + list(random.nextInt(4), () -> value.get() + ":" + value.get()) + "}";
        }
        return column.isArray() ? "[" + list(random.nextInt(3), value) + "]" : value.get();
    }

    String condition() {
        return switch (random.nextInt(9)) {
            case 0 -> "NOT (" + condition() + ")";
            case 1 -> "(" + condition() + " AND " + condition() + ")";
            case 2 -> "(" + condition() + " OR " + condition() + ")";
            default -> atom(pick(COLUMNS));
        };
    }

    /** In the forms, # is the operand, ? a constant and ~ a pattern. */
    private String atom(Kind column) {
        String operand = column.name() + (column.isMap() ? "[?]" : column.isArray() ? "[1]" : "");
        List<String> forms = List.of("# = ?", "? = #", "# != ?", "# < ?", "? <= #", "# > ?", "# IN (?, ?)",
                "# NOT IN (?)", "# IN [?, ?]", "# IN (SELECT ?)", "(#, 1) IN ((?, 1))", "has([?, ?], #)", "# IS NULL",
                "toString(#) >= toString(?)");
        if ((column.isMap() || column.isArray()) && random.nextBoolean()) {
            operand = column.name();
            forms = column.isMap() ? List.of("mapContains(#, ?)", "mapContainsValue(#, ?)", "has(mapKeys(#), ?)")
                    : List.of("has(#, ?)", "hasAny(#, [?, ?])", "hasAll(#, [?, ?])", "hasAll([?, ?], #)",
                            "hasAll(#, [])", "# = [?]", "# > [?]");
        } else if (column.isText() && random.nextBoolean()) {
            forms = List.of("# LIKE ~", "# LIKE ?", "# NOT LIKE ~", "# ILIKE ~", "startsWith(#, ?)", "startsWith(?, #)",
                    "endsWith(#, ?)", "hasToken(#, 'ab')", "hasToken(#, 'b')", "multiSearchAny(#, [?, ~])");
        }
        return Pattern.compile("[?~]")
                .matcher(pick(forms).replace("#", operand))
                .replaceAll(mark -> Matcher.quoteReplacement(pick(mark.group().equals("~") ? PATTERNS
                        : random.nextInt(4) == 0 ? column.others() : column.values())));
    }

    private static String list(int count, Supplier<String> element) {
        return Stream.generate(element).limit(count).collect(Collectors.joining(","));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
