package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.access.Principal;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.SubplanCache;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.type.Block;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A view that keeps its join tables and sets, against one that builds them for each block. */
final class SubplanReuseTest {
    private static final int BLOCK_COUNT = 12;

    private final Random random = new Random(90);
    private final MemoryBudget memory = new MemoryBudget(1 << 20);
    private final SubplanCache cache = new SubplanCache(memory, () -> {});
    private final Side side = new Side();
    private long nowSeconds = 1_600_000_000;

    /** The table {@code side}. */
    private final class Side implements TableSource, TableResolver {
        final AtomicInteger scanCount = new AtomicInteger();
        Block rows = draw(60);
        Object version = new Object();

        void change(int rowCount) {
            rows = draw(rowCount + 1).slice(1, rowCount + 1);
            version = new Object();
        }

        @Override
        public TableDefinition definition() {
            return TableDefinition.plain("default", "side", "MergeTree", rows.schema().fields());
        }

        @Override
        public BlockStream scan(ScanRequest request, QueryContext context) {
            scanCount.incrementAndGet();
            return BlockStream.scanning(List.of(rows), request, context);
        }

        @Override
        public Optional<Object> version(ScanRequest request, QueryContext context) {
            return Optional.of(version);
        }

        @Override
        public Optional<TableSource> table(String database, String name) {
            return name.equals("side") ? Optional.of(this) : Optional.empty();
        }

        @Override
        public boolean databaseExists(String database) {
            return true;
        }
    }

    private Block draw(int rowCount) {
        return Blocks.of("SELECT nullIf(intHash32(number) % 6, 0) AS k, intHash64(number) % 9 AS n,"
                + " toLowCardinality(toString(number % 4)) AS s FROM numbers(" + random.nextInt(1 << 20) + ", "
                + rowCount
                + ")");
    }

    private CompiledView view(String sql) {
        return CompiledView.compile(Blocks.query(sql),
                TableDefinition.plain("default", "q", "Kafka", side.rows.schema().fields()), side,
                () -> QueryContext.builder(Principal.NODE).now(Instant.ofEpochSecond(nowSeconds)).build());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            true  | SELECT q.n, r.n, r.s FROM q LEFT JOIN side AS r ON q.k = r.k
            true  | SELECT q.n, r.n FROM q JOIN side AS r ON q.k + 1 = r.k * 2 AND q.s = r.s WHERE r.n > 2
            true  | SELECT q.n, r.n FROM q FULL JOIN side AS r USING k
            true  | SELECT q.n, r.n FROM q INNER ANY JOIN side AS r USING k
            true  | SELECT q.n FROM q LEFT ANTI JOIN side AS r ON q.k = r.k AND q.n = r.n
            true  | SELECT q.n, r.n FROM q ASOF LEFT JOIN side AS r ON q.k = r.k AND q.n >= r.n
            true  | SELECT q.n, r.n FROM q JOIN side AS r ON q.k = r.k OR q.n = r.n
            true  | SELECT q.n, r.n FROM q JOIN side AS r ON q.k = r.k AND q.n + r.n > toUnixTimestamp(now()) % 9
            true  | SELECT q.n, r.n FROM q JOIN side AS r ON q.k = r.k WHERE q.n > toUnixTimestamp(now()) % 9
            true  | SELECT q.n, most FROM q JOIN (SELECT k, max(n) AS most FROM side GROUP BY k) AS r USING k
            true  | SELECT a.n, b.n FROM q JOIN side AS a ON q.k = a.k JOIN side AS b ON q.n = b.n AND a.s = b.s
            true  | SELECT k IN (SELECT k FROM side WHERE n = 1), (n, s) NOT IN (SELECT n, s FROM side) FROM q
            true  | SELECT n IN (SELECT n + 3 FROM side), toString(n) IN (SELECT n + 3 FROM side) FROM q
            true  | SELECT a, b FROM q JOIN (SELECT k, JSONExtractInt(toJSONString(map(s, n)) AS j, '1') AS a, JSONHas(j, '2') AS b FROM side) AS r USING k
            false | SELECT q.n, r.n FROM q JOIN (SELECT * FROM side WHERE n > toUnixTimestamp(now()) % 9) AS r USING k
            false | SELECT n IN (SELECT n FROM side WHERE n = toUnixTimestamp(now()) % 9) FROM q
            false | SELECT q.n, r.n FROM q JOIN (SELECT * FROM side WHERE n IN (SELECT max(n) % 7 + count() % 3 FROM q)) AS r USING k
            false | SELECT q.n, r.n FROM q JOIN (SELECT * FROM side WHERE rand() >= 0) AS r USING k
            false | SELECT q.n, r.n FROM q RIGHT JOIN side AS r USING k
            """)
    void givesTheSameRows(boolean isKept, String sql) {
        CompiledView plain = view(sql);
        CompiledView keeping = plain.keepingIn(cache);
        int needlessScans = 0;
        for (int i = 0; i < BLOCK_COUNT; i++) {
            boolean isChanged = i % 4 == 0;
            if (isChanged) {
                side.change(i == 4 ? 0 : 90);
            }
            nowSeconds++;
            Block block = draw(1 + random.nextInt(8));
            List<String> expected = Blocks.text(plain.apply(block));
            side.scanCount.set(0);
            assertThat(Blocks.text(keeping.apply(block))).as("block " + i).isEqualTo(expected);
            needlessScans += isChanged ? 0 : side.scanCount.get();
        }
        assertThat(needlessScans == 0).isEqualTo(isKept);
    }

    private CompiledView join() {
        return view("SELECT q.n, r.n FROM q LEFT JOIN side AS r USING k").keepingIn(cache);
    }

    @Test
    void threadsShareWhatIsKept() {
        CompiledView view = join();
        Block block = draw(50);
        List<String> expected = Blocks.text(view.apply(block));
        IntStream.range(0, 40).parallel().forEach(_ -> assertThat(Blocks.text(view.apply(block))).isEqualTo(expected));
        assertThat(side.scanCount).hasValue(1);
    }

    @Test
    void holdsOnlyTheNewestVersionAndOnlyWhileItIsUsed() {
        CompiledView view = join();
        view.apply(draw(1));
        long sizeBytes = memory.takenBytes();
        side.version = new Object();
        view.apply(draw(1));
        cache.freeIdle();
        view.apply(draw(1));
        cache.freeIdle();
        assertThat(memory.takenBytes()).isPositive().isEqualTo(sizeBytes);
        cache.freeIdle();
        assertThat(memory.takenBytes()).isZero();
    }

    @Test
    void takesAQuarterOfTheMemoryAndGivesWayToStatements() {
        side.change(2000);
        for (int i = 0; i < 20; i++) {
            join().apply(draw(1));
        }
        assertThat(cache.sizeBytes()).isBetween(memory.limitBytes() / 8, memory.limitBytes() / 4);
        try (Allowance statement = new Allowance(memory.ofUser("reader", 0), 0, 0, false)) {
            statement.hold(memory.limitBytes());
            join().apply(draw(1));
            assertThat(cache.sizeBytes()).isZero();
        }
    }
}
