package io.millrace.database.table.mergetree;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.catalog.definition.Catalogs;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.insert.TableFixture;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.execution.SelectResult;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.values.type.Block;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PartitionPrunerTest {
    /** A table with the one column {@code t}, whose scan only tells what it was asked. */
    private record Table(MergeTreeDefinition meaning, String type) implements TableSource, TableResolver {
        private static final class AskedException extends RuntimeException {
            private static final long serialVersionUID = 1;
            private final transient ScanRequest request;

            AskedException(ScanRequest request) {
                this.request = request;
            }
        }

        static Table of(String type, String key) {
            return new Table(MergeTreeDefinition.of(Catalogs.table(Catalogs.after(
                    "CREATE TABLE t (t " + type + ") ENGINE = MergeTree ORDER BY tuple() PARTITION BY " + key), "t"),
                    new Macros(Map.of("shard", "1", "replica", "n1"))), type);
        }

        @Override
        public TableDefinition definition() {
            return ScannedColumns
                    .withVirtual(
                            TableDefinition.plain("default", "t", "MergeTree", meaning.layout().schema().fields()));
        }

        @Override
        public BlockStream scan(ScanRequest request, QueryContext context) {
            throw new AskedException(request);
        }

        @Override
        public Optional<TableSource> table(String database, String name) {
            return Optional.of(this);
        }

        @Override
        public boolean databaseExists(String database) {
            return true;
        }

        String value(String time) {
            return "CAST('" + time + "' AS " + type + ")";
        }

        Block select(String query) {
            try (SelectResult result = SelectExecutor.execute(
                    ((Statement.SelectStatement) SqlParser.parse(query).statement()).query(),
                    TableFixture.CONTEXTS.get(),
                    this)) {
                return result.next();
            }
        }

        /** Whether the part that a row with this time goes to is needed under the condition. */
        boolean mayMatch(String time, String condition) {
            String partition = new MergeTreeRows(meaning, TableFixture.CONTEXTS)
                    .of(select("SELECT materialize(" + value(time) + ") AS t"), List.of(), 0)
                    .partitions()
                    .ids()
                    .getFirst();
            try {
                throw new AssertionError(select("SELECT t FROM default.t WHERE " + condition));
            } catch (AskedException asked) {
                return new PartitionPruner(meaning, asked.request.predicate().orElseThrow(),
                        TableFixture.CONTEXTS.get())
                        .mayMatch(PartFact.inserted(new PartId(1, 1), partition, 1, 1, new ContentChecksum(0, 0), "", 0,
                                List.of()));
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            Date                                | t                                | 1
            Date                                | toMonday(t)                      | 7
            DateTime('Pacific/Kiritimati')      | toDate(t)                        | 1
            DateTime('Pacific/Pago_Pago')       | toStartOfMonth(t)                | 31
            DateTime                            | (toUInt32(t) % 2, toYYYYMMDD(t)) | 1
            DateTime64(3, 'America/Sao_Paulo')  | toYYYYMM(t)                      | 31
            Date32                              | toYear(t)                        | 366
            """)
    void aRowsPartitionIsNeededForItsTimeAndNotForTimesFarFromIt(String type, String key, int days) {
        Table table = Table.of(type, key);
        Random random = new Random(32);
        for (int round = 0; round < 4; round++) {
            LocalDate day = LocalDate.of(1980 + random.nextInt(100), 1, 1).plusDays(random.nextInt(3) - 1);
            String time = day + (!type.startsWith("DateTime") ? "" : random.nextBoolean() ? " 00:00:00" : " 23:59:59");
            assertThat(table.mayMatch(time, "t = " + table.value(time))).as(time).isTrue();
            assertThat(table.mayMatch(time, "t > " + table.value(day.plusDays(days + 2).toString()) + " OR t < "
                    + table.value(day.minusDays(days + 2).toString()))).as(time).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DateTime64(0) | toDate(t)                   | 2200-01-01
            Date32        | toStartOfMonth(t)           | 1950-01-01
            Date32        | t                           | 2020-01-01
            Date          | toMonday(t)                 | 1970-01-01
            Date          | toString(t)                 | 2020-01-01
            Date          | (-toInt32(t), toYYYYMM(t))  | 2020-01-01
            Date          | toYYYYMM(t + 100)           | 2020-01-01
            """)
    void anIdThatMayMisleadSaysNothing(String type, String key, String time) {
        Table table = Table.of(type, key);
        assertThat(table.mayMatch(time, "t = " + table.value(time))).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            UInt8  | t           | 7                    | t != 7
            Int32  | t           | 0                    | t < 0 OR t > 0
            UInt64 | (t % 2, t)  | 18446744073709551615 | t < 18446744073709551615
            Date   | toYYYYMM(t) | 2024-02-29           | t < '2024-02-01' OR t >= '2024-03-01'
            """)
    void withoutTimeZonesTheBoundsAreExact(String type, String key, String value, String others) {
        Table table = Table.of(type, key);
        assertThat(table.mayMatch(value, "t = " + table.value(value))).isTrue();
        assertThat(table.mayMatch(value, others)).isFalse();
    }

    @Test
    void aConditionOnTheIdServesAnyKey() {
        Table table = Table.of("Date", "toDayOfMonth(t)");
        assertThat(table.mayMatch("2020-01-05", "_partition_id IN ('4', '5')")).isTrue();
        assertThat(table.mayMatch("2020-01-06", "_partition_id IN ('4', '5')")).isFalse();
    }
}
