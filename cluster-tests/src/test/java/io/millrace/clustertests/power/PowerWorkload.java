package io.millrace.clustertests.power;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.sql.SqlClient;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * The statements that run while the power fails, and the check of their results. Many threads may insert, one may mutate and one may
 * change tables. The check runs while none of them does.
 */
final class PowerWorkload {
    private static final int PAYLOAD_BYTES = 600;
    /** These rows make a part of over 1 MiB, which RocksDB takes in at once. A small block stays below a small commit's 128 KiB. */
    private static final int LARGE_ROWS = 2_000;
    private static final int MAX_SMALL_ROWS = 20;
    private static final int KEPT_TABLES = 3;

    private final SqlClient sql;
    private final Outcomes blocks = new Outcomes();
    private final Outcomes tables = new Outcomes();
    private final Map<String, Integer> rowCounts = new ConcurrentHashMap<>();
    private final AtomicInteger lastNumber = new AtomicInteger();
    private final AtomicInteger sentMutations = new AtomicInteger();
    private final AtomicInteger acknowledgedMutations = new AtomicInteger();

    PowerWorkload(SqlClient sql) {
        this.sql = sql;
    }

    /** Creates a table with two views, and inserts block 1, which the mutations update. */
    void create(RandomGenerator random) throws IOException, InterruptedException {
        create("events", "TABLE %s (block UInt32, n UInt32, payload String, updates UInt32)"
                + " ENGINE = MergeTree PARTITION BY least(n, 2) ORDER BY (block, n)");
        create("copies", "TABLE %s (block UInt32, n UInt32) ENGINE = MergeTree ORDER BY (block, n)");
        create("totals", "TABLE %s (block UInt32, row_count UInt64, n_sum UInt64)"
                + " ENGINE = SummingMergeTree ORDER BY block");
        create("to_copies", "MATERIALIZED VIEW %s TO copies AS SELECT block, n FROM events");
        create("to_totals", "MATERIALIZED VIEW %s TO totals"
                + " AS SELECT block, count() AS row_count, sum(n) AS n_sum FROM events GROUP BY block");
        insertSmall(random);
    }

    private void create(String name, String definition) throws IOException, InterruptedException {
        tables.create(name, () -> sql.run("CREATE " + definition.formatted(name)));
    }

    void insertSmall(RandomGenerator random) throws IOException, InterruptedException {
        insert(random.nextInt(2, MAX_SMALL_ROWS + 1), random);
    }

    void insertLarge(RandomGenerator random) throws IOException, InterruptedException {
        insert(LARGE_ROWS, random);
    }

    private void insert(int rowCount, RandomGenerator random) throws IOException, InterruptedException {
        String block = Integer.toString(lastNumber.incrementAndGet());
        StringBuilder rows = new StringBuilder();
        byte[] payload = new byte[PAYLOAD_BYTES];
        for (int n = 1; n <= rowCount; n++) {
            random.nextBytes(payload);
            rows.append(block + "\t" + n + "\t" + Base64.getEncoder().encodeToString(payload) + "\t0\n");
        }
        rowCounts.put(block, rowCount);
        blocks.create(block, () -> sql.insert("INSERT INTO events FORMAT TabSeparated",
                new ByteArrayInputStream(rows.toString().getBytes(StandardCharsets.US_ASCII))));
    }

    /** Runs a mutation or a merge, and waits for it. */
    void rewrite(RandomGenerator random) throws IOException, InterruptedException {
        if (random.nextBoolean()) {
            sentMutations.incrementAndGet();
            sql.run("ALTER TABLE events UPDATE updates = updates + 1 WHERE block = 1 SETTINGS mutations_sync = 1");
            acknowledgedMutations.incrementAndGet();
        } else {
            sql.run("OPTIMIZE TABLE " + (random.nextBoolean() ? "events" : "totals"));
        }
    }

    /** Creates a table, or drops one of those that were created this way. */
    void changeTables(RandomGenerator random) throws IOException, InterruptedException {
        List<String> extra = tables.present().stream().filter(name -> name.startsWith("extra_")).toList();
        if (extra.size() > KEPT_TABLES) {
            String name = extra.get(random.nextInt(extra.size()));
            tables.drop(name, () -> sql.run("DROP TABLE " + name));
        } else {
            create("extra_" + lastNumber.incrementAndGet(), "TABLE %s (n UInt32) ENGINE = MergeTree ORDER BY n");
        }
    }

    /** Checks a node that has just started, and returns the number of rows in {@code events}. */
    long check() throws IOException, InterruptedException {
        tables.settle("tables", firstColumn(sql.rows("SELECT name FROM system.tables WHERE database = 'default'")));
        // The node refuses to read a table that lacks a part. This query goes on, so that the failure names the lost blocks.
        List<List<String>> found = sql.rows("SELECT block, count(), sum(n) FROM events GROUP BY block ORDER BY block"
                + " SETTINGS skip_unavailable_parts = 1");
        blocks.settle("blocks", firstColumn(found));
        long total = 0;
        for (List<String> block : found) {
            long rowCount = rowCounts.get(block.getFirst());
            List<String> whole = List.of(block.getFirst(), Long.toString(rowCount),
                    Long.toString(rowCount * (rowCount + 1) / 2));
            assertEquals(whole, block, "a block, its number of rows and their sum");
            total += rowCount;
        }
        assertEquals(found, sql.rows("SELECT block, count(), sum(n) FROM copies GROUP BY block ORDER BY block"),
                "the blocks of copies");
        assertEquals(found,
                sql.rows("SELECT block, sum(row_count), sum(n_sum) FROM totals GROUP BY block ORDER BY block"),
                "the blocks of totals");
        checkMutations();
        for (String table : List.of("events", "copies", "totals")) {
            assertEquals("1", sql.value("CHECK TABLE " + table + " SETTINGS check_query_single_value_result = 1"),
                    "CHECK TABLE " + table);
        }
        return total;
    }

    private void checkMutations() throws IOException, InterruptedException {
        Await.until("the mutations are done", Cluster.START_TIMEOUT,
                () -> sql.number("SELECT count() FROM system.mutations WHERE NOT is_done") == 0);
        List<List<String>> values = sql.rows("SELECT DISTINCT updates FROM events WHERE block = 1");
        assertThat(values).as("a mutation updates all rows of block 1 or none").hasSize(1);
        int updates = Integer.parseInt(values.getFirst().getFirst());
        assertThat(updates).as("applied mutations").isBetween(acknowledgedMutations.get(), sentMutations.get());
        sentMutations.set(updates);
        acknowledgedMutations.set(updates);
    }

    private static Set<String> firstColumn(List<List<String>> rows) {
        return rows.stream().map(List::getFirst).collect(Collectors.toSet());
    }
}
