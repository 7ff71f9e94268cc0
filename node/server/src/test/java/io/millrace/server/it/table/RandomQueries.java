package io.millrace.server.it.table;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Tables, and random queries over them that have exactly one right answer: every LIMIT follows a total order, floats add up exactly, and
 * nothing depends on which row comes first. No query fails, though some would without their guards.
 *
 * <p>Tables and subqueries all have the same columns, so that any step fits on any other.
 */
final class RandomQueries {
    /** The values of {@code id} seldom repeat, which keeps joins small. */
    private static final List<String> COLUMNS = List.of("id", "a", "n", "w", "f", "d", "s", "l");
    private static final String ALL = String.join(", ", COLUMNS);
    private static final List<String> INTEGERS = List.of("id", "a", "a", "n", "w", "a + 1", "id % 7", "n - a",
            "length(s)",
            "if(a != 0, intDiv(id, a), -1)");
    private static final List<String> OTHERS = List.of("s", "l", "l", "d", "f", "toYYYYMM(d)", "lower(s)",
            "concat(l, s)",
            "nullIf(l, 'l1')", "(a, l)", "[a, 1]", "toFixedString(substring(s, 1, 2), 2)", "toDecimal64(a, 2)", "'x'");
    private static final List<String> CONDITIONS = List.of("id > 700", "id < 90", "id BETWEEN 5 AND 70000", "id = 11",
            "id % 3 = 1", "a = 0", "a != 0", "a < 2", "a IN (-128, 1, 3)", "n IS NULL", "n > 4", "n", "NOT n = 2",
            "w > 9223372036854775807", "f >= 2.5", "d < '2024-02-01'", "toYYYYMM(d) = 202402", "s != ''",
            "s LIKE '%1%'",
            "lower(s) NOT LIKE 's2%'", "l = 'l1'", "l NOT IN ('', 'l2')", "(a = 1 OR n < 3)", "length(s) > 2",
            "a != 0 AND intDiv(100, a) > 20", "length(s) > 1 AND toUInt32(substring(s, 2)) % 2 = 0",
            "a IN (SELECT a FROM tiny WHERE l != 'l0')",
            "EXISTS (SELECT 1 FROM (SELECT a AS b, n AS m FROM tiny) WHERE b = a AND m > 0)");
    private static final List<String> AGGREGATES = List.of("count()", "count(n)", "sum(a)", "sum(w)", "sum(f)",
            "avg(a)",
            "avg(n)", "min(s)", "max(l)", "min(n)", "max(d)", "uniqExact(s)", "count(DISTINCT id)", "count(DISTINCT n)",
            "uniq(l, a)", "countIf(a > 0)", "sumIf(id, n > 2)", "argMax(id, (a, id))", "quantileExact(0.3)(id)",
            "arraySort(groupUniqArray(a))", "groupBitXor(w)", "sum(toDecimal64(a, 2))");
    private static final List<String> SHIFTED_SUMS = List.of("sum(a + 1), sum(a - 200), sum(3 - a)",
            "sum(n + 1), sum(2 + n), sum(n)", "sum(w + 1), sum(w - 7), sum(w + -1)",
            "sum(id + 9223372036854775807), sum(id - 18446744073709551615)");
    private static final List<String> DEPENDENT_KEYS = List.of("a, a + 1, a * a", "'k', l", "n, n IS NULL, id % 2",
            "lower(s), s", "toYYYYMM(d), d, l");

    /**
     * @param isOrdered whether the order of the rows is part of the answer
     * @param isLarge whether it reads enough rows for several threads
     */
    record Query(String text, boolean isOrdered, boolean isLarge) {}

    private final Random random;
    private boolean isLarge;
    /** Whether the query that is being made may read the large table. */
    private boolean mayBeLarge;

    RandomQueries(long seed) {
        this.random = new Random(seed);
    }

    /** The statements that make the tables. Each has several parts, most of them with a short granule. */
    static List<String> tables(int largeRowCount) {
        return Stream.of(table("large", largeRowCount), table("small", 900), table("tiny", 12), table("none", 0))
                .flatMap(List::stream)
                .toList();
    }

    private static List<String> table(String name, int rowCount) {
        return List.of("""
                CREATE TABLE %s (id Int64, a Int8, n Nullable(Int32), w UInt64, f Float64, d Date, s String,
                    l LowCardinality(String), j JSON MATERIALIZED concat('{"x":', toString(a), ',"y":"', l, '"}'),
                    INDEX texts s TYPE bloom_filter GRANULARITY 1,
                    PROJECTION groups (SELECT a, l, count(), sum(a), sum(w), min(s), max(d), uniqExact(s) GROUP BY a, l),
                    PROJECTION dates (SELECT * ORDER BY d))
                ENGINE = MergeTree PARTITION BY intDiv(id, %d) ORDER BY (a, id)""".formatted(name, rowCount / 4 + 1),
                "SYSTEM STOP MERGES " + name,
                """
                        INSERT INTO %s WITH intHash32(number) AS h SELECT number + 1,
                            multiIf(h %% 3 = 0, 0, h %% 50 = 1, -128, h %% 50 = 2, 127, toInt64(h %% 7) - 2),
                            if(h %% 5 = 0, NULL, if(h %% 97 = 1, -2147483648, toInt64(h %% 11))),
                            if(h %% 4 = 0, 18446744073709551615, intHash64(number)), h %% 13 / 2,
                            toDate('2024-01-01') + h %% 90, if(h %% 4 = 1, '', concat('S', toString(h %% (%d + 1)))),
                            concat('l', toString(h %% 17 %% 4))
                        FROM numbers(%d)""".formatted(name, rowCount / 2, rowCount));
    }

    Query next() {
        isLarge = false;
        mayBeLarge = oneIn(12);
        String from = source(random.nextInt(mayBeLarge ? 2 : 4), true) + where();
        List<String> outputs = new ArrayList<>();
        String body = switch (random.nextInt(12)) {
            case 0 -> whole(outputs);
            case 6 -> someGroups(outputs);
            case 7 -> "SELECT " + named(oneIn(2) ? List.of("a", "id") : List.of("id"), outputs) + " FROM " + table()
                    + any(where(), " WHERE a = 1");
            case 8 -> "SELECT " + named(List.of("j.x.:Int64", "toString(j.y)", value()), outputs) + " FROM " + table()
                    + where();
            case 1, 2, 3 -> grouped(from, outputs);
            case 4 -> top(from, outputs);
            case 5 -> "SELECT DISTINCT " + named(some(3, this::value), outputs) + " FROM " + from;
            default -> "SELECT " + named(oneIn(2) ? List.of("a", "id", value()) : some(3, this::value), outputs)
                    + " FROM " + from;
        };
        boolean isOrdered = !oneIn(3);
        String text = isOrdered ? body + order(outputs) : body;
        return new Query(oneIn(5) ? text + " SETTINGS join_use_nulls = 1" : text, isOrdered, isLarge);
    }

    /** What a projection or the ranges of granules can answer. */
    private String whole(List<String> outputs) {
        if (oneIn(2)) {
            List<String> keys = some(2, () -> any("a", "l", "a % 2"));
            List<String> values = new ArrayList<>(keys);
            values.addAll(some(3, () -> any("count()", "sum(w)", "min(s)", "max(d)", "uniqExact(s)")));
            return "SELECT " + named(values, outputs) + " FROM " + table() + any("", " WHERE a != 0", " WHERE l = 'l1'")
                    + " GROUP BY " + String.join(", ", keys) + any("", " WITH TOTALS");
        }
        List<String> calls = some(3,
                () -> any("count()", "count()", "min(a)", "max(w)", "min(d)", "max(id)", "max(n)"));
        return "SELECT " + named(calls, outputs) + " FROM " + table();
    }

    /** Any groups will do for a LIMIT without an order, but each must be whole. */
    private String someGroups(List<String> outputs) {
        String groups = "SELECT " + value() + " AS k, count() AS c, sum(w) AS t FROM " + table() + where()
                + " GROUP BY k";
        return "SELECT " + named(List.of("count()"), outputs) + " FROM (" + groups
                + " LIMIT 5) WHERE cityHash64(toString((k, c, t)))"
                + " IN (SELECT cityHash64(toString((k, c, t))) FROM (" + groups + "))";
    }

    /** Its columns follow from the few that it is sorted by. */
    private String top(String from, List<String> outputs) {
        return "SELECT " + named(List.of("t0", "t1", "t2"), outputs)
                + " FROM (SELECT s AS t0, concat(s, l) AS t1, a + 1 AS t2 FROM "
                + from + " ORDER BY " + any("s, l, a", "a DESC, l, s") + " LIMIT 1, 30)";
    }

    private String grouped(String from, List<String> outputs) {
        List<String> keys = switch (random.nextInt(5)) {
            case 0 -> List.of();
            case 1 -> List.of(any(DEPENDENT_KEYS).split(", "));
            case 2 -> some(2, () -> any("a", "l"));
            default -> some(3, this::value);
        };
        List<String> values = new ArrayList<>(keys);
        values.addAll(some(5, () -> any(AGGREGATES)));
        if (oneIn(3)) {
            values.addAll(List.of(any(SHIFTED_SUMS).split(", ")));
        }
        String select = "SELECT " + named(values, outputs) + " FROM " + from;
        if (keys.isEmpty()) {
            return select;
        }
        String having = any("", "", " HAVING count() > 1", " HAVING c0 IS NOT NULL AND sum(a) != 1");
        return select + " GROUP BY " + String.join(", ", keys)
                + (oneIn(8) ? " WITH ROLLUP" : oneIn(6) ? " WITH TOTALS" : "") + having;
    }

    /** By all columns, so that rows which tie are equal. */
    private String order(List<String> outputs) {
        List<String> keys = new ArrayList<>(outputs);
        if (oneIn(2)) {
            Collections.shuffle(keys, random);
        }
        String direction = any("", " DESC");
        return keys.stream()
                .map(key -> key + (oneIn(4) ? any(" ASC", " DESC", " NULLS FIRST") : direction))
                .collect(Collectors.joining(", ", " ORDER BY ", ""))
                + (oneIn(6) ? " LIMIT 2 BY " + any(outputs) : "") + any("", " LIMIT 7", " LIMIT 3, 20", " LIMIT 15000");
    }

    private String table() {
        String table = mayBeLarge && !isLarge ? "large" : oneIn(15) ? "none" : oneIn(6) ? "tiny" : "small";
        isLarge |= table.equals("large");
        return table;
    }

    private String source(int depth, boolean mayJoin) {
        if (depth == 0) {
            return table();
        }
        Supplier<String> inner = () -> source(depth - 1, mayJoin) + where();
        return "(" + switch (random.nextInt(mayJoin ? 12 : 8)) {
            case 0 ->
                "SELECT id + 1 AS id, -a AS a, n, w, f, d, upper(s) AS s, l FROM (SELECT * FROM " + inner.get() + ")";
            case 1 -> "SELECT * FROM " + inner.get() + any(" UNION ALL", " UNION ALL", " UNION DISTINCT", " EXCEPT ALL")
                    + " SELECT * FROM " + source(depth - 1, false) + where();
            case 2 -> groups(inner.get(), any("a", "l, n", "id", "s, d", "a, l"));
            case 3 -> "SELECT DISTINCT * FROM " + inner.get();
            case 4 ->
                "SELECT id, a, x AS n, w, f, d, s, l FROM (SELECT *, " + window() + " AS x FROM " + inner.get() + ")";
            case 5 -> "SELECT * FROM " + inner.get() + " ORDER BY " + any("n DESC, ", "s, ", "") + ALL
                    + any("", " LIMIT 300", " LIMIT 2 BY l, a");
            case 6 -> "SELECT * FROM (SELECT * FROM " + inner.get() + " ORDER BY d, " + ALL + ") LIMIT 2, 200";
            case 7 -> "SELECT id, x AS a, n, w, f, d, s, l FROM " + source(depth - 1, mayJoin)
                    + " ARRAY JOIN if(n > 7, [], [a, 1]) AS x";
            default -> join(depth);
        } + ")";
    }

    /** The columns that are no keys are aggregated. */
    private static String groups(String from, String keys) {
        List<String> names = List.of(keys.split(", "));
        return "SELECT " + COLUMNS.stream().map(column -> column + "2 AS " + column).collect(Collectors.joining(", "))
                + " FROM (SELECT "
                + COLUMNS.stream()
                        .map(column -> (names.contains(column) ? column : "max(" + column + ")") + " AS " + column
                                + "2")
                        .collect(Collectors.joining(", "))
                + " FROM " + from + " GROUP BY " + keys + ")";
    }

    private String window() {
        String partition = any("", "PARTITION BY l", "PARTITION BY a, n", "PARTITION BY s", "PARTITION BY id % 100");
        return "toInt32("
                + any("rank() OVER (%s ORDER BY d)", "count(n) OVER (%s)", "sum(a) OVER (%s ORDER BY d DESC, id)",
                        "row_number() OVER (%s ORDER BY " + ALL + ")",
                        "min(n) OVER (%s ORDER BY " + ALL + " ROWS BETWEEN 2 PRECEDING AND 1 FOLLOWING)")
                        .formatted(partition)
                + ")";
    }

    private String join(int depth) {
        String kind = any("INNER", "INNER", "LEFT", "LEFT", "RIGHT", "FULL", "LEFT ANY", "LEFT SEMI", "LEFT ANTI",
                "RIGHT SEMI", "RIGHT ANTI", "LEFT ASOF", "CROSS");
        boolean isLeftSmall = oneIn(2);
        String left = isLeftSmall ? any("tiny", "small") : source(depth - 1, true);
        String right = source(random.nextInt(depth), false);
        String on = any("ON x.id = y.id", "ON x.id = y.id AND x.l = y.l", "USING (id)", "USING (id, n)",
                "ON x.id = y.id + 1 AND y.a != 0", "ON x.id = y.id AND x.a <= y.a");
        if (!isLarge && (kind.equals("CROSS") || (oneIn(3) && !kind.contains(" ")))) {
            // Few values on both sides.
            right = left.equals("tiny") ? right : "tiny";
            on = kind.equals("CROSS") ? "" : any("USING (a)", "ON x.n = y.n", "ON x.l = y.l AND x.id < y.id + 50");
        } else if (kind.equals("CROSS")) {
            kind = "INNER";
        } else if (kind.equals("LEFT ASOF")) {
            right = "(" + groups(right, "a, d") + ")";
            on = "ON x.a = y.a AND x.d >= y.d";
        } else if (kind.matches("LEFT (ANY|SEMI)")) {
            right = "(" + groups(right, "id") + ")";
        } else if (kind.equals("RIGHT SEMI")) {
            left = "(" + groups(left, "id") + ")";
        }
        String using = on.startsWith("USING") ? on : "";
        String inner = COLUMNS.stream()
                .map(column -> (using.matches(".*\\b" + column + "\\b.*") ? ""
                        : column.equals("id") ? "x." : any("x.", "y."))
                        + column + " AS " + column + "2")
                .collect(Collectors.joining(", "));
        return "SELECT " + COLUMNS.stream().map(column -> column + "2 AS " + column).collect(Collectors.joining(", "))
                + " FROM (SELECT " + inner + " FROM " + left + " AS x " + kind + " JOIN " + right + " AS y " + on + ")";
    }

    private String where() {
        return oneIn(2) ? "" : " WHERE " + String.join(" AND ", some(3, () -> any(CONDITIONS)));
    }

    private String value() {
        return any(oneIn(2) ? INTEGERS : OTHERS);
    }

    private static String named(List<String> values, List<String> names) {
        IntStream.range(0, values.size()).forEach(i -> names.add("c" + i));
        return IntStream.range(0, values.size())
                .mapToObj(i -> values.get(i) + " AS " + names.get(i))
                .collect(Collectors.joining(", "));
    }

    private List<String> some(int most, Supplier<String> one) {
        return Stream.generate(one).limit(1L + random.nextInt(most)).distinct().toList();
    }

    private String any(String... choices) {
        return any(List.of(choices));
    }

    private String any(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }
}
