package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.access.Principal;
import io.millrace.sql.aggregate.registry.AggregateRegistry;
import io.millrace.sql.function.builtin.BuiltInFunctions;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Every function answers or refuses whatever it is called with; neither an internal exception nor LOGICAL_ERROR comes out. */
class AnyArgumentsTest {
    private static final long SEED = 20261219;
    private static final Set<String> WAITING = Set.of("sleep", "sleepEachRow");
    private static final List<String> VALUES = List.of("NULL", "''", "'a'", "'2020-01-01 00:00:00'", "0", "1", "-1",
            "255", "3", "1.5", "nan", "inf", "-1e300", "true", "[]", "[1, 2]", "['a']", "[NULL, 1]", "[[1]]",
            "[number]",
            "toInt64('-9223372036854775808')", "toUInt64(18446744073709551615)", "toFloat32(1.5)",
            "toDate('2020-01-01')", "toDate32('1900-01-01')", "toDateTime('2020-01-01 00:00:00')", "toDateTime(number)",
            "toDateTime64('2020-01-01 00:00:00.5', 3)", "toDateTime64('2250-01-01 00:00:00', 9)", "toDecimal32(1.5, 1)",
            "toDecimal64(0, 2)", "toDecimal128(-1.5, 20)", "toUUID('61f0c404-5cb3-11e7-907b-a6006ad3dba0')",
            "toFixedString('ab', 3)", "CAST('a', 'Enum8(\\'a\\' = 1)')", "toNullable(5)", "toNullable('x')",
            "toLowCardinality('q')", "toLowCardinality(toNullable('z'))", "CAST(5, 'LowCardinality(Nullable(UInt8))')",
            "materialize('m')", "materialize(3)", "number", "toString(number)", "if(number = 1, NULL, number)",
            "if(number = 1, NULL, 's')", "(1, 'a')", "(number, NULL)", "tuple()",
            "initializeAggregation('sumState', number)", "CAST(number, 'SimpleAggregateFunction(sum, UInt64)')",
            "map()", "map('a', number)",
            "map(number, 1, 5, 2)", "map(toLowCardinality('a'), toLowCardinality('b'))", "map(1, NULL)",
            "[map('a', [1])]",
            "CAST((number, 2), 'Tuple(a UInt8, b UInt8)')", "([1], [number])", "[(number, 'a')]",
            "if(number = 1, NULL, (1, [2]))", "toIPv4(number)", "toIPv6('::1')", "toInt128(-1)", "toUInt128(number)",
            "toInt256(number - 1)", "toUInt256(-1)", "[toInt128(number)]",
            "'day'", "'UTC'", "'{\"a\":1}'");

    private final Random random = new Random(SEED);
    private final List<String> faults = new ArrayList<>();

    @Test
    void functionsAnswerOrRefuse() {
        for (String name : BuiltInFunctions.registry().names()) {
            if (!WAITING.contains(name)) {
                callWithAnything(name, 3);
            }
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void aggregateFunctionsAnswerOrRefuse() {
        for (String name : AggregateRegistry.builtIn().names()) {
            callWithAnything(name, 4);
            for (String suffix : List.of("If", "Array", "State", "Merge", "ForEach", "Map")) {
                callWithAnything(name + suffix, 1);
            }
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void functionsOfMapsAndTuplesAnswerOrRefuse() {
        List<String> composites = VALUES.stream().filter(v -> v.matches("(map|tuple|CAST\\()?\\(.*")).toList();
        for (String name : BuiltInFunctions.registry().names()) {
            if (name.matches("(map|tuple|arrayElement).*|has|multiply|concat|equals")) {
                for (String first : composites) {
                    call(name, List.of(first));
                    call(name, List.of(first, first));
                    call(name, List.of("(k, v) -> (v, k)", first));
                    call(name, List.of(first, VALUES.get(random.nextInt(VALUES.size()))));
                }
            }
        }
        assertThat(faults).isEmpty();
    }

    private void callWithAnything(String name, int callsPerCount) {
        call(name, 0);
        for (int count = 1; count <= 4; count++) {
            for (int i = 0; i < callsPerCount; i++) {
                call(name, count);
            }
        }
    }

    private void call(String name, int count) {
        List<String> arguments = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            arguments.add(VALUES.get(random.nextInt(VALUES.size())));
        }
        call(name, arguments);
    }

    private void call(String name, List<String> arguments) {
        String query = "SELECT " + name + "(" + String.join(", ", arguments) + ") FROM numbers(3)";
        try (SelectResult result = SelectExecutor.execute(Blocks.query(query),
                QueryContext.builder(Principal.NODE).build(),
                new MemoryTables())) {
            while (result.next() != null) {
                // any answer will do
            }
        } catch (UserException e) {
            if (e.code() == ErrorCode.LOGICAL_ERROR) {
                faults.add(query + ": " + e.getMessage());
            }
        } catch (RuntimeException e) {
            faults.add(query + ": " + e);
        }
    }
}
