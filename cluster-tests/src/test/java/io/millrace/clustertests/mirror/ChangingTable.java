package io.millrace.clustertests.mirror;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** A table of PostgreSQL with random changes of its rows and its schema. Owned by the test's thread. */
final class ChangingTable {
    private static final int KEYS = 200;
    /** Too long for a row, and hard to compress, so an update that leaves it alone sends a placeholder. */
    private static final String LARGE = "(SELECT string_agg(md5(%d || ':' || i), '') FROM generate_series(1, 100) i)";

    /** @param answer to the question that it raises; empty if it raises none */
    record SchemaChange(String sql, String answer) {}

    private final String name;
    private final RandomGenerator random;
    /** Those that only hold numbers. */
    private final List<String> numbers = new ArrayList<>(List.of("c1", "c2"));
    /** Keys that rows have moved away from since the last schema change. The manual says why they are not used again so soon. */
    private final Set<Integer> left = new TreeSet<>(Set.of(-1));
    private String id = "id";
    private boolean hasTenantInKey;
    private int nameCount = 2;

    ChangingTable(String name, RandomGenerator random) {
        this.name = name;
        this.random = random;
    }

    String name() {
        return name;
    }

    String create() {
        return "CREATE TABLE " + name
                + " (id int PRIMARY KEY, tenant int NOT NULL, body text, c1 int NOT NULL DEFAULT 1, c2 smallint);\n"
                + insert(0, KEYS / 2);
    }

    private String insert(int first, int count) {
        return "INSERT INTO %s (%s, tenant, body) SELECT n, n %% 3, %s FROM generate_series(%d, %d) n WHERE n NOT IN (SELECT %s FROM %s)%s;\n"
                .formatted(name, id, LARGE.formatted(random.nextInt(1000)), first, first + count - 1, id, name,
                        left.stream().map(String::valueOf).collect(Collectors.joining(", ", " AND n NOT IN (", ")")));
    }

    String changeRows() {
        int first = random.nextInt(KEYS);
        String some = " WHERE " + id + " BETWEEN " + first + " AND " + (first + random.nextInt(12)) + ";\n";
        int target = random.nextInt(KEYS);
        int dice = random.nextInt(100);
        return dice < 25 ? insert(first, 12)
                : dice < 60 ? "UPDATE " + name + " SET " + anyNumber() + " = " + random.nextInt(1000) + some
                        : dice < 72 ? "UPDATE " + name + " SET body = " + LARGE.formatted(random.nextInt(1000)) + some
                                : dice < 84 ? "DELETE FROM " + name + some
                                        : dice < 99 ? move(first, target)
                                                : "TRUNCATE " + name + ";\n" + insert(0, KEYS / 2);
    }

    private String move(int from, int to) {
        left.add(from);
        return left.contains(to) ? ""
                : "UPDATE %s SET %s = %d WHERE %2$s = %d AND %3$d NOT IN (SELECT %2$s FROM %1$s);\n".formatted(name, id,
                        to, from);
    }

    private String anyNumber() {
        return numbers.get(random.nextInt(numbers.size()));
    }

    /** A change of a row follows, since only that shows it. */
    SchemaChange changeSchema() {
        left.retainAll(Set.of(-1));
        String column = anyNumber();
        String fresh = "c" + ++nameCount;
        String answer = "";
        String action;
        switch (random.nextInt(numbers.size() > 1 ? 8 : 2)) {
            case 0, 1 -> {
                action = "ADD " + fresh + (random.nextBoolean() ? " int" : " int NOT NULL DEFAULT " + nameCount);
                numbers.add(fresh);
            }
            case 2 -> {
                action = "DROP " + column;
                answer = "drop " + column; // It is asked for only if no change has followed the snapshot.
                numbers.remove(column);
            }
            case 3 -> {
                action = "RENAME " + column + " TO " + fresh;
                answer = "rename " + column + " to " + fresh;
                numbers.set(numbers.indexOf(column), fresh);
            }
            case 4 -> action = "ALTER " + column + " TYPE numeric(" + (20 + 2 * nameCount) + ", " + nameCount
                    + "), ALTER " + column + " DROP NOT NULL";
            case 5 -> action = "ALTER " + id + " TYPE bigint";
            case 6 -> {
                hasTenantInKey = !hasTenantInKey;
                action = "DROP CONSTRAINT " + name + "_pkey, ADD PRIMARY KEY (" + id
                        + (hasTenantInKey ? ", tenant)" : ")");
            }
            default -> {
                action = "RENAME " + id + " TO " + fresh;
                answer = "rename " + id + " to " + fresh;
                id = fresh;
            }
        }
        return new SchemaChange("ALTER TABLE " + name + " " + action + ";\n" + insert(KEYS + nameCount, 1), answer);
    }
}
