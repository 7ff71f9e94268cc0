package io.millrace.server.it.incremental;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Random rows and queries for four small tables. All keys are few, so that rows replace each other and references often find nothing. */
final class RandomShop {

    /** Each has a Distributed table with {@code _all} after its name. */
    static final List<String> TABLES = List.of("orders", "customers", "regions", "clicks");

    static final List<String> DEFINITIONS = List.of(
            "CREATE TABLE orders (id UInt64, customer Nullable(Int32), region UInt8, day Date, status LowCardinality(String), total Decimal(10, 2),"
                    + " weight Nullable(Int64), score Float64, tags Array(String), version UInt32, deleted UInt8)"
                    + " ENGINE = ReplacingMergeTree(version, deleted) PARTITION BY id % 2 ORDER BY id SETTINGS allow_experimental_replacing_merge_with_cleanup = 1",
            "CREATE TABLE customers (id UInt32, region UInt16, kind Nullable(String), credit UInt64, version UInt32, deleted UInt8)"
                    + " ENGINE = ReplacingMergeTree(version, deleted) ORDER BY id",
            "CREATE TABLE regions (id UInt8, status String, name String) ENGINE = ReplacingMergeTree ORDER BY (id, status)",
            "CREATE TABLE clicks (id UInt64, customer Int64, region UInt8, day Date, status String, total Int16, weight Nullable(UInt8), score Float32,"
                    + " tags Array(String)) ENGINE = MergeTree PARTITION BY id % 2 ORDER BY day");

    private final Random random;

    RandomShop(long seed) {
        this.random = new Random(seed);
    }

    private String any(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String below(int bound) {
        return Integer.toString(random.nextInt(bound));
    }

    String insert() {
        String table = any("orders", "orders", "customers", "regions", "clicks");
        return "INSERT INTO " + table + "_all SETTINGS insert_deduplicate = 0 VALUES "
                + Stream.generate(() -> "(" + String.join(", ", row(table)) + ")")
                        .limit(1 + random.nextInt(6))
                        .collect(Collectors.joining(", "));
    }

    private List<String> row(String table) {
        String status = any("'new'", "'paid'", "'void'");
        // Scores are multiples of a quarter, so that their sums do not depend on the order of the rows.
        List<String> sale = List.of(below(24),
                table.equals("orders") ? any("NULL", "-1", below(8), below(8), below(8)) : below(8), below(4),
                "'2027-01-0" + (1 + random.nextInt(3)) + "'", status,
                random.nextInt(9) - 2 + "", any("NULL", below(5)), below(9) + any(".25", ".5"),
                any("[]", "['a']", "['a', 'b']"));
        return switch (table) {
            case "orders" -> Stream.concat(sale.stream(), Stream.of(below(30), any("0", "0", "0", "1"))).toList();
            case "customers" -> List.of(below(7), any(below(4), below(4), "300"), any("NULL", "'x'", "'y'"),
                    any(below(4), "18446744073709551615"), below(30), any("0", "0", "1"));
            case "regions" -> List.of(below(4), status, any("'north'", "'south'", "''"));
            default -> sale;
        };
    }

    /** A statement that changes rows otherwise than by an insert, or that merges them. */
    String otherChange() {
        String table = any("orders", "clicks");
        return any(
                "ALTER TABLE " + table + " ON CLUSTER default UPDATE total = total + 1 WHERE id % 3 = " + below(3)
                        + " SETTINGS mutations_sync = 2",
                "DELETE FROM " + table + " ON CLUSTER default WHERE id % 5 = " + below(5),
                "ALTER TABLE " + table + " ON CLUSTER default DROP PARTITION " + below(2),
                "TRUNCATE TABLE " + any("customers", "regions") + " ON CLUSTER default",
                "OPTIMIZE TABLE " + any("orders", "customers", "regions", "clicks") + " ON CLUSTER default FINAL",
                "OPTIMIZE TABLE orders ON CLUSTER default FINAL CLEANUP",
                "OPTIMIZE TABLE clicks ON CLUSTER default FINAL DEDUPLICATE BY id, day");
    }

    /** Returns a query in which {@code $} stands after each table's name. */
    String query() {
        boolean isGrouped = random.nextInt(4) > 0;
        List<String> keys = new ArrayList<>(List.of("o.day", "o.status", "o.weight", "o.id % 3", "o.region"));
        List<String> numbers = new ArrayList<>(List.of("o.total", "o.weight", "o.score", "o.total * 2 - o.region"));
        List<String> conditions = new ArrayList<>(
                List.of("o.status != 'void'", "o.weight > 1", "o.total > 0 OR o.region = 1"));
        StringBuilder from = new StringBuilder(
                (isGrouped ? any("orders$", "orders$", "clicks$", "(SELECT * FROM orders$ WHERE id % 4 > 0)")
                        : "orders$") + " AS o");
        boolean hasCustomer = random.nextInt(3) > 0;
        if (hasCustomer) {
            from.append(join()
                    + any("customers$", "customers$",
                            "(SELECT id, region + 1 AS region, kind, credit FROM customers$ WHERE credit != 2)")
                    + " AS c ON "
                    + any("c.id = o.customer", "o.customer = c.id AND c.credit != 1", "c.id = o.id % 7",
                            "c.id = o.customer AND c.region > o.region"));
            keys.addAll(List.of("c.kind", "c.region", "c.region"));
            numbers.addAll(List.of("c.credit", "c.region + o.total"));
            conditions.add("c.kind = 'x' OR c.kind IS NULL");
        }
        if (random.nextInt(3) == 0) {
            from.append(join() + "regions$ AS r ON r.id = "
                    + (hasCustomer ? any("c.region", "o.region", "c.region + o.region") : "o.region")
                    + " AND r.status = " + any("o.status", "'paid'"));
            keys.addAll(List.of("r.name", "r.name"));
            conditions.add("r.name != 'south'");
        }
        if (random.nextInt(6) == 0) {
            from.append(join() + "orders$ AS p ON p.id = o.id + 1");
            numbers.add("p.total");
        }
        if (isGrouped && random.nextInt(8) == 0) {
            from.append(" ARRAY JOIN o.tags AS tag");
            keys.add("tag");
        }
        String where = random.nextBoolean() ? " WHERE " + one(conditions) : "";
        String settings = any("", "", " SETTINGS join_use_nulls = 1");
        if (!isGrouped) {
            return "SELECT o.id AS k, o.tags AS t, " + one(keys) + " AS a, " + one(numbers) + " AS b FROM " + from
                    + where + settings;
        }
        List<String> groupBy = Stream.generate(() -> one(keys)).limit(random.nextInt(3)).distinct().toList();
        List<String> columns = Stream
                .concat(groupBy.stream(),
                        Stream.generate(() -> aggregate(numbers, conditions)).limit(1 + random.nextInt(3)))
                .toList();
        return "SELECT "
                + IntStream.range(0, columns.size())
                        .mapToObj(i -> columns.get(i) + " AS v" + i)
                        .collect(Collectors.joining(", "))
                + " FROM " + from + where
                + (groupBy.isEmpty() ? "" : " GROUP BY " + String.join(", ", groupBy))
                + any("", "", "", " HAVING count() > 1", " HAVING max(o.total) > 3") + settings;
    }

    private String join() {
        return any(" INNER JOIN ", " LEFT JOIN ", " LEFT JOIN ");
    }

    private String one(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private String aggregate(List<String> numbers, List<String> conditions) {
        String number = one(numbers);
        String function = any("count", "sum", "avg", "min", "max");
        return any("count()", function + "(" + number + ")", function + "(" + number + ")",
                function + "(" + number + ")", function + "If(" + number + ", " + one(conditions) + ")",
                "countIf(" + one(conditions) + ")", "max(o.status)", "min(o.day)", "sum(o.total) + count()",
                any("uniqExact(" + number + ")", "arraySort(groupArray(o.id))"));
    }

    boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }
}
