package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.access.Principal;
import io.millrace.sql.function.FunctionDefinition;
import io.millrace.sql.function.Trait;
import io.millrace.sql.function.builtin.BuiltInFunctions;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Nullable, LowCardinality and constant arguments give what plain ones give, and IN, {@code =} and joins agree. For a longer run:
 * {@code -Drounds=40 -Dseed=2}.
 */
class ArgumentFormsTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int ROUNDS = Integer.getInteger("rounds", 1);
    private static final List<String> FORMS = List.of("toNullable(materialize(%s))",
            "toLowCardinality(materialize(%s))",
            "toLowCardinality(toNullable(materialize(%s)))", "%s");
    /** Values of one group can be compared. */
    private static final List<List<String>> GROUPS = List.of(
            List.of("0", "1", "2", "-1", "255", "257", "toInt64(2)", "toUInt64(18446744073709551615)", "toInt128(-1)",
                    "toUInt256(2)", "true", "2.0", "0.29", "toFloat32(0.29)", "toDecimal32('0.29', 2)",
                    "toDecimal64('0.295', 3)", "toDecimal128(2, 20)"),
            List.of("''", "'a'", "'b'", "'12'", "'a b'", "'day'", "'UTC'", "'2020-01-02'", "'{\"a\":1}'",
                    "toFixedString('a', 1)", "toFixedString('a', 3)", "toFixedString('12', 2)",
                    "CAST('a', 'Enum8(\\'b\\' = 1, \\'a\\' = 2)')"),
            List.of("toDate('2020-01-02')", "toDate(0)", "toDate('2149-06-06')", "toDate32('2020-01-02')",
                    "toDate32('1900-01-01')", "toDateTime('2020-01-02 00:00:00')", "toDateTime(0)",
                    "toDateTime('2020-01-02 00:00:00', 'America/New_York')", "toDateTime('2020-01-02 10:00:00')",
                    "toDateTime64('2020-01-02 00:00:00', 3)", "toDateTime64('2020-01-02 00:00:00.5', 6)"),
            List.of("toIPv4('0.0.0.2')", "toIPv6('::ffff:0.0.0.2')", "toIPv6('::1')"),
            List.of("toUUID('61f0c404-5cb3-11e7-907b-a6006ad3dba0')"),
            List.of("[1, 2]", "[1, 258]", "[1.0, 2.0]", "[1, NULL]"), List.of("['a', 'b']"), List.of("map('a', 1)"));
    private static final List<String> VALUES = GROUPS.stream().flatMap(List::stream).toList();
    /** They tell of the type or the form of their arguments, or take their own type from the first that cannot be NULL. */
    private static final String OF_FORMS = "toTypeName|toColumnTypeName|isConstant|isNullable|defaultValueOfArgumentType"
            + "|byteSize|coalesce|ifNull";

    private final Random random = new Random(SEED);
    private final List<String> faults = new ArrayList<>();
    private int comparedCount;

    private String any(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static String plain(String value) {
        return "materialize(" + value + ")";
    }

    /** Empty if the query is refused. Three rows are more than a dictionary has entries. */
    private static Optional<List<String>> answer(String expression) {
        return query("SELECT " + expression + " FROM numbers(3)");
    }

    private static Optional<List<String>> query(String sql) {
        try {
            return Optional.of(Answers.rows(sql,
                    QueryContext.builder(Principal.NODE).serverZone(ZoneId.of("Asia/Tokyo")).build()));
        } catch (UserException e) {
            assertThat(e.code()).as(sql).isNotEqualTo(ErrorCode.LOGICAL_ERROR);
            return Optional.empty();
        }
    }

    private void compare(String what, List<String> expected, Optional<List<String>> actual) {
        comparedCount += actual.isPresent() ? 1 : 0;
        if (actual.isPresent() && !actual.get().equals(expected)) {
            faults.add(what + " gives " + actual.get().getFirst() + ", not " + expected.getFirst());
        }
    }

    @Test
    void functionsIgnoreTheFormOfTheirArguments() {
        for (String name : BuiltInFunctions.registry().names()) {
            FunctionDefinition function = BuiltInFunctions.registry().find(name);
            if (function == null || function.has(Trait.VOLATILE) || function.has(Trait.PER_QUERY)
                    || name.matches(OF_FORMS)) {
                continue;
            }
            for (int i = 0; i < 3 * ROUNDS; i++) {
                List<String> values = Stream.generate(() -> any(VALUES)).limit(1 + i % 3).toList();
                // Some arguments must be constants.
                int varying = 1 + random.nextInt(values.size());
                answer(call(name, values, varying, ArgumentFormsTest::plain)).ifPresent(expected -> {
                    for (String form : FORMS) {
                        String call = call(name, values, varying,
                                value -> (random.nextInt(4) == 0 ? any(FORMS) : form).formatted(value));
                        compare(call, expected, answer(call));
                    }
                });
            }
        }
        assertThat(faults).as("seed %d", SEED).isEmpty();
        assertThat(comparedCount).isGreaterThan(500 * ROUNDS);
    }

    private static String call(String name, List<String> values, int varying, UnaryOperator<String> form) {
        return IntStream.range(0, values.size())
                .mapToObj(i -> i < varying ? form.apply(values.get(i)) : values.get(i))
                .collect(Collectors.joining(", ", name + "(", ")"));
    }

    @Test
    void membershipsAndJoinsAgreeWithEquals() {
        for (int i = 0; i < 150 * ROUNDS; i++) {
            String a = any(VALUES);
            String b = any(GROUPS.stream().filter(group -> group.contains(a)).findFirst().orElseThrow());
            answer(plain(a) + " = " + plain(b)).ifPresent(expected -> {
                String left = any(FORMS).formatted(a);
                String right = any(FORMS).formatted(b);
                List<String> conditions = new ArrayList<>(List.of("%s = %s", "%s <=> %s", "%s IN (SELECT %s)",
                        "NOT (%s NOT IN (SELECT %s))", "(%s, 1) IN (SELECT %s, 1)", "%s IN (%s)"));
                if (a.matches("toDate(32)?\\(.*") && b.startsWith("toDateTime")) {
                    conditions.removeLast(); // in a list of days, a time stands for its day
                }
                for (String condition : conditions) {
                    for (String text : List.of(condition.formatted(left, right), condition.formatted(plain(a), b))) {
                        compare(text, expected, answer("toUInt8(" + text + ")"));
                    }
                }
                String join = "SELECT count() FROM (SELECT " + left + " AS x) a JOIN (SELECT " + right
                        + " AS y) b ON x = y";
                compare(join, expected.subList(0, 1), query(join));
            });
        }
        assertThat(faults).as("seed %d", SEED).isEmpty();
        assertThat(comparedCount).isGreaterThan(1000 * ROUNDS);
    }
}
