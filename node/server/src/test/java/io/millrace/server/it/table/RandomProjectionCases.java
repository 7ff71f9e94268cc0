package io.millrace.server.it.table;

import java.util.List;
import java.util.Random;

/** Changes of a table with projections, and queries that those can answer. */
final class RandomProjectionCases {
    static final int PARTITIONS = 2;

    private static final String GROUPED = "grouped (SELECT p, g, n, count(), sum(v), uniq(user), median(v), max(s) GROUP BY p, g, n)";
    static final String CREATE = """
            CREATE TABLE h (k UInt32, p UInt8, g LowCardinality(String), n Nullable(UInt8), v Int32, user UInt32, s String, until DateTime,
                PROJECTION %s,
                PROJECTION large (SELECT g, count(), sum(v) WHERE v > 0 GROUP BY g),
                PROJECTION byUser (SELECT * ORDER BY user),
                PROJECTION byText (SELECT k, v ORDER BY reverse(s), n))
            ENGINE = MergeTree PARTITION BY p ORDER BY k TTL until
            SETTINGS lightweight_mutation_projection_mode = 'rebuild'""".formatted(GROUPED);

    private final Random random;
    private int nextKey;
    private int addedCount;

    RandomProjectionCases(long seed) {
        this.random = new Random(seed);
    }

    String insert(int partition, int rowCount) {
        nextKey += rowCount;
        return """
                INSERT INTO h (k, p, g, n, v, user, s, until) SELECT number AS k, %d, concat('g', toString(k %% 7)), nullIf(k %% 4, 0),
                    intHash32(k) %% 200 - 50, intHash32(k + 1) %% 5000, toString(k %% 3001), 4000000000
                FROM numbers(%d, %d)""".formatted(partition, nextKey - rowCount, rowCount);
    }

    List<String> change() {
        int partition = random.nextInt(PARTITIONS);
        String some = "k % 11 = " + random.nextInt(11);
        String projection = oneOf("grouped", "large", "byUser", "byText");
        return switch (random.nextInt(12)) {
            case 0, 1 -> List.of(insert(partition, 1 + random.nextInt(1000)));
            case 2 -> List.of("OPTIMIZE TABLE h PARTITION " + partition + " FINAL");
            case 3 -> List.of("ALTER TABLE h UPDATE " + oneOf("v = v + 1", "g = 'new'", "user = user % 100", "n = NULL")
                    + " WHERE " + some);
            case 4 -> List.of(oneOf("ALTER TABLE h DELETE WHERE ", "DELETE FROM h WHERE ") + some);
            case 5 -> List.of("ALTER TABLE h UPDATE until = 1000 WHERE " + some, "ALTER TABLE h MATERIALIZE TTL");
            case 6 -> List.of("ALTER TABLE h CLEAR PROJECTION " + projection + " IN PARTITION " + partition);
            case 7 -> List.of("ALTER TABLE h MODIFY COLUMN " + oneOf("v Int64", "v Int32", "g String", "user UInt64"));
            case 8 -> List.of("ALTER TABLE h ADD COLUMN added" + ++addedCount + " UInt32 DEFAULT k + 1");
            case 9 -> List.of("ALTER TABLE h DROP PROJECTION grouped", insert(partition, 100),
                    "ALTER TABLE h ADD PROJECTION " + GROUPED);
            case 10 ->
                List.of("ALTER TABLE h DETACH PARTITION " + partition, "ALTER TABLE h ATTACH PARTITION " + partition);
            default -> List.of("ALTER TABLE h MATERIALIZE PROJECTION " + projection, "CHECK TABLE h");
        };
    }

    String grouping() {
        String key = oneOf("g", "n", "upper(g)", "p + n", "1 + 1");
        return "SELECT " + key + " AS key, " + oneOf("count(), sum(v)", "uniq(user), median(v)", "max(s)")
                + " FROM h WHERE "
                + oneOf("1", "p = 1", "g IN ('g1', 'new') OR n IS NULL", "v > 0", "n > 1 AND g != 'g2'")
                + " GROUP BY key ORDER BY key";
    }

    String search() {
        int user = random.nextInt(5000);
        return oneOf("SELECT * FROM h WHERE user = " + user,
                "SELECT k, s FROM h WHERE user BETWEEN " + user + " AND " + (user + 5),
                "SELECT k, v FROM h WHERE reverse(s) = '" + random.nextInt(1000) + "'") + " ORDER BY k";
    }

    private String oneOf(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
