package io.millrace.sql.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.execution.Answers;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TestMachine;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.column.Column;
import io.millrace.values.column.LongColumn;
import io.millrace.values.type.number.NumberType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Joins on one thread, on several and on disk, against plain loops. */
final class JoinModelTest {
    private static final String FIXED = "query_plan_join_swap_table = 0, max_block_size = 500";
    private static final String SPILL = ", max_bytes_before_external_join = 1";

    private static final long SEED = Long.getLong("seed", 1);
    private static final int ROUNDS = Integer.getInteger("rounds", 3);
    private static final List<String> EQUALITIES = List.of("s.k = h.k", "h.v = s.v", "s.k <=> h.k", "s.id = h.k",
            "(s.k = h.k OR (h.k IS NULL AND s.k IS NULL))", "toString(s.v) = toLowCardinality(toString(h.k))",
            "s.v % 3 = h.v % 3", "toInt8(s.v) = toUInt64(h.v)", "(s.k / s.k = h.k / h.k OR s.id = h.id)",
            "s.k / s.k <=> h.k / h.k",
            "(s.k / s.k = h.k / h.k OR (s.k / s.k IS NULL AND h.k / h.k IS NULL))",
            "toFixedString(char(s.v, s.id % 2), 2) = char(h.v, 0)", "h.k != 0 AND intDiv(700, h.k) = s.v");
    private static final List<String> OTHER_CONDITIONS = List.of("s.v < h.v", "s.id % 2 = 0", "h.id % 3 != 0",
            "s.v % 2 = h.v % 2");

    private final MemoryBudget memory = new MemoryBudget(1 << 30);
    private final TestMachine machine = new TestMachine(memory);

    /** Ids start at 1, so that 0 stands for no row. */
    private record Row(int id, Integer key, int value) {}

    /** Of {@code period} rows, two have the keys 0 and 1, and one has NULL. With a short period these do not fit into one table. */
    private record Side(int rowCount, int period, int salt) {
        String sql() {
            return ("(SELECT number + 1 AS id, multiIf(number %% %2$d < 2, number %% %2$d, number %% %2$d = 2, NULL,"
                    + " number * %3$d %% 701) AS k, number * %3$d %% 389 AS v FROM numbers(%1$d))")
                    .formatted(rowCount, period, salt);
        }

        List<Row> rows() {
            return IntStream.range(0, rowCount)
                    .mapToObj(n -> new Row(n + 1,
                            n % period == 2 ? null : (Integer) (n % period < 2 ? n % period : n * salt % 701),
                            n * salt % 389))
                    .toList();
        }
    }

    @AfterEach
    void nothingIsLeft() {
        assertThat(machine.openFileCount()).isZero();
        assertThat(memory.takenBytes()).isZero();
    }

    private List<String> rows(String sql, String settings) {
        return Answers.rows(sql, machine.context(FIXED + settings));
    }

    private void check(String sql, List<String> expected) {
        List<String> alone = rows(sql, ", max_threads = 1");
        assertThat(alone.stream().sorted().toList()).as(sql)
                .isNotEmpty()
                .isEqualTo(expected.stream().sorted().toList());
        assertThat(rows(sql, "")).as(sql).isEqualTo(alone);
        assertThat(machine.spilledBytes()).isZero();
        assertThat(rows(sql, SPILL).stream().sorted().toList()).as(sql).isEqualTo(expected.stream().sorted().toList());
        assertThat(machine.spilledBytes()).isPositive();
    }

    @ParameterizedTest
    @CsvSource({"INNER, false", "INNER ANY, false", "LEFT, false", "LEFT, true", "LEFT ANY, false", "LEFT ANY, true",
        "LEFT SEMI, true", "LEFT ANTI, false", "LEFT ANTI, true", "RIGHT, true", "RIGHT SEMI, false",
        "RIGHT ANTI, true", "FULL, false", "FULL, true"})
    void everyKindAgreesWithTheModel(String kind, boolean hasCondition) {
        Random random = new Random(kind.hashCode());
        Side stream = new Side(600, 300, 2 + random.nextInt(300));
        Side held = new Side(5000, 4, 2 + random.nextInt(300));
        BiPredicate<Row, Row> condition = (s, h) -> !hasCondition || h.id() - 17 * s.id() > 1500 + h.value();
        List<String> expected = new ArrayList<>();
        List<Row> heldRows = held.rows();
        Map<Integer, List<Row>> byKey = new HashMap<>();
        heldRows.forEach(h -> byKey.computeIfAbsent(h.key(), _ -> new ArrayList<>()).add(h));
        Set<Row> matched = new HashSet<>();
        for (Row s : stream.rows()) {
            List<Row> matches = byKey.getOrDefault(s.key(), List.of())
                    .stream()
                    .filter(h -> s.key() != null && condition.test(s, h))
                    .limit(kind.contains(" ") ? 1 : Long.MAX_VALUE)
                    .filter(h -> matched.add(h) || !kind.equals("INNER ANY"))
                    .toList();
            if (!kind.endsWith("ANTI")) {
                matches.forEach(h -> expected.add(s.id() + "|" + h.id()));
            }
            if (matches.isEmpty() && !kind.startsWith("INNER") && !kind.endsWith("SEMI")) {
                expected.add(s.id() + "|0");
            }
        }
        if (kind.equals("FULL")) {
            heldRows.stream().filter(h -> !matched.contains(h)).forEach(h -> expected.add("0|" + h.id()));
        }
        String from = (kind.startsWith("RIGHT") ? "%2$s h %3$s JOIN %1$s s" : "%1$s s %3$s JOIN %2$s h")
                .formatted(stream.sql(), held.sql(), kind);
        check("SELECT s.id, h.id FROM " + from + " ON toString(s.k) = toString(h.k)"
                + (hasCondition ? " AND h.id - 17 * s.id > 1500 + h.v" : ""), expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {">=", ">", "<=", "<"})
    void asofFindsTheFirstOfTheClosestRows(String operator) {
        Side stream = new Side(600, 5, 11);
        Side held = new Side(6000, 3, 13);
        int direction = operator.startsWith(">") ? 1 : -1;
        int least = operator.endsWith("=") ? 0 : 1;
        List<Row> heldRows = held.rows().stream().filter(h -> h.value() % 50 < 30).toList();
        List<String> expected = stream.rows()
                .stream()
                .map(s -> s.id() + "|" + heldRows.stream()
                        .filter(h -> s.key() != null && s.key().equals(h.key())
                                && direction * (s.value() - h.value()) >= least)
                        .min(Comparator.comparingInt((Row h) -> Math.abs(s.value() - h.value()))
                                .thenComparingInt(Row::id))
                        .map(Row::id)
                        .orElse(0))
                .toList();
        check("SELECT s.id, h.id FROM " + stream.sql() + " s ASOF LEFT JOIN (SELECT * FROM " + held.sql()
                + " WHERE v % 50 < 30) h ON s.k = h.k AND s.v " + operator + " h.v", expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"INNER", "LEFT", "LEFT ANY", "LEFT SEMI", "LEFT ANTI", "RIGHT", "RIGHT ANY", "RIGHT SEMI",
        "RIGHT ANTI", "FULL"})
    void alternativesAndNullSafeKeysAgreeWithAllPairs(String kind) {
        Random random = new Random(SEED + kind.hashCode());
        for (int round = 0; round < ROUNDS; round++) {
            String on = IntStream.range(0, 1 + (round + 1) % 3)
                    .mapToObj(_ -> any(random, EQUALITIES) + (random.nextBoolean() ? ""
                            : " AND " + any(random, random.nextBoolean() ? EQUALITIES : OTHER_CONDITIONS)))
                    .collect(Collectors.joining(") OR (", "((", "))"))
                    + (random.nextInt(3) == 0 ? " AND " + any(random, OTHER_CONDITIONS) : "");
            String sql = ("SELECT count(), sum(cityHash64(s.id, h.id)) FROM "
                    + (kind.startsWith("RIGHT") ? "%2$s h %3$s JOIN %1$s s" : "%1$s s %3$s JOIN %2$s h") + " ON ")
                    .formatted(new Side(60, 20, 2 + random.nextInt(300)).sql(),
                            new Side(1500, 4 + random.nextInt(200), 2 + random.nextInt(300)).sql(), kind);
            List<String> expected = rows(sql + "identity(" + on + ")", "");
            for (String settings : List.of("", SPILL)) {
                assertThat(rows(sql + on, settings)).as("seed %d: %s%s%s", SEED, sql, on, settings).isEqualTo(expected);
            }
        }
    }

    private static String any(Random random, List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            JOIN $ b ON a.k IS NOT DISTINCT FROM b.k                       | 100000
            ANY JOIN $ b ON a.k <=> b.k                                    | 100000
            JOIN $ b ON toString(a.k) <=> toString(b.k)                    | 100000
            LEFT JOIN $ b ON a.k = b.k OR (a.k IS NULL AND b.k IS NULL)    | 100000
            JOIN $ b ON a.k = b.k OR a.n = b.n + 1                         | 199998
            FULL JOIN $ b ON a.n % 2 = b.n % 2 AND (a.k = b.k OR a.n = b.n) | 100000
            , $ b WHERE a.k = b.k OR a.n = b.n                             | 100000
            """)
    void alternativesAndNullSafeKeysDoNotTryAllPairs(String join, String count) {
        String sql = ("SELECT count() FROM $ a " + join).replace("$",
                "(SELECT number AS n, nullIf(number, 5) AS k FROM numbers(100000))");
        assertThat(rows(sql, ", max_execution_time = 60")).containsExactly(count);
        assertThat(rows(sql, ", max_execution_time = 60, max_memory_usage = 20000000")).containsExactly(count);
    }

    @Test
    void aRowWithMoreAlternativeCandidatesThanOneBatchMeetsEachOnce() {
        assertThat(rows("SELECT count(), sum(b.number), groupArray(b.number) = arraySort(groupArray(b.number))"
                + " FROM numbers(1) a LEFT JOIN numbers(300000) b ON a.number = b.number % 2 OR a.number = b.number % 3",
                ", max_threads = 1")).containsExactly("200000|29999850000|1");
    }

    @Test
    void aCrossJoinSpills() {
        check("SELECT count(), sum(a.number * b.number) FROM numbers(4) a, numbers(5000) b", List.of("20000|74985000"));
        assertThat(rows("SELECT count() FROM numbers(0) a, numbers(5000) b", SPILL)).containsExactly("0");
    }

    @Test
    void aRowWithMoreCandidatesThanOneBatchIsUnmatchedOnlyIfAllFail() {
        check("SELECT a.number, groupArray(b.n) FROM numbers(3) a LEFT JOIN (SELECT number + 1 AS n FROM numbers(70000)) b"
                + " ON b.n = a.number * 69000 + 5 GROUP BY a.number", List.of("0|[5]", "1|[69005]", "2|[0]"));
    }

    @Test
    void aJoinFinishesInLessMemoryThanItsTableNeeds() {
        String sql = "SELECT count(), sum(b.number) FROM numbers(150000) a JOIN numbers(150000) b ON a.number = b.number * 3";
        assertThat(rows(sql, ", max_memory_usage = 3000000")).containsExactly("50000|1249975000");
        assertThatThrownBy(() -> rows(sql, ", max_memory_usage = 3000000, max_bytes_ratio_before_external_join = 0"))
                .hasMessageContaining("Query memory limit exceeded");
    }

    @Test
    void theLimitOfRowsAlsoCountsThoseOnDisk() {
        String sql = "SELECT count() FROM numbers(5000) a JOIN numbers(5000) b USING number";
        assertThatThrownBy(() -> rows(sql, SPILL + ", max_rows_in_join = 2200")).hasMessageContaining("Limit for JOIN");
        assertThat(rows(sql, SPILL + ", max_rows_in_join = 2200, join_overflow_mode = 'break'"))
                .containsExactly("2500");
    }

    @Test
    void severalIndexesNumberKeysLikeOne() {
        long[] values = new Random(1).longs(40_000, 0, 20_000).toArray();
        QueryContext context = machine.context("");
        JoinKeys keys = new JoinKeys(List.of(NumberType.INT64), 3);
        int[] numbers = keys.add(new Column[] {new LongColumn(values, 0, values.length)}, values.length,
                context.workers());
        context.allowance().close();
        Map<Long, Integer> model = new HashMap<>();
        IntStream.range(0, values.length).forEach(row -> model.putIfAbsent(values[row], numbers[row]));
        assertThat(numbers).isEqualTo(LongStream.of(values).mapToInt(model::get).toArray());
        assertThat(model.values().stream().sorted().toList())
                .isEqualTo(IntStream.range(0, keys.count()).boxed().toList());
        long[] sought = LongStream.range(0, 21_000).toArray();
        assertThat(keys.find(new Column[] {new LongColumn(sought, 0, sought.length)}, sought.length))
                .isEqualTo(LongStream.of(sought).mapToInt(key -> model.getOrDefault(key, -1)).toArray());
    }
}
