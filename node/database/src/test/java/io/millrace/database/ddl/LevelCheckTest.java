package io.millrace.database.ddl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.codec.FormatLevel;
import io.millrace.coordination.ephemeral.Ephemerals;
import io.millrace.coordination.member.ClusterLevel;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.thread.Threads;
import io.millrace.database.catalog.Catalog;
import io.millrace.database.catalog.Catalogs;
import io.millrace.database.catalog.ColumnTypes;
import io.millrace.database.catalog.Completion;
import io.millrace.database.table.insert.TableFixture;
import io.millrace.sql.analysis.scope.CompositeSyntax;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.TypeName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class LevelCheckTest {
    private static final ColumnTypes TYPES = new ColumnTypes() {
        @Override
        public List<DdlStatement.ColumnDefinition> ofQuery(Query query) {
            return SelectExecutor.describe(query, TableFixture.CONTEXTS.get(), new TableFixture(Catalog.EMPTY))
                    .fields()
                    .stream()
                    .map(f -> DdlStatement.ColumnDefinition.of(f.name(), SqlParser.parseType(f.type().text())))
                    .toList();
        }

        @Override
        public TypeName ofExpression(Expression expression, List<DdlStatement.ColumnDefinition> columns) {
            Schema schema = new Schema(
                    columns.stream().map(c -> new Field(c.name(), DataTypes.parse(c.type().toString()))).toList());
            return SqlParser.parseType(CompiledExpressions.compile(List.of(expression), schema, TableFixture.CONTEXTS)
                    .fields()
                    .getFirst()
                    .type()
                    .text());
        }
    };

    private final MemoryZnodes znodes = new MemoryZooKeeper(() -> Instant.EPOCH).connect();
    private final Members members = new Members(znodes,
            new Ephemerals(znodes, Duration.ofSeconds(1), Threads.PLATFORM));
    private final LevelCheck check = new LevelCheck(new ClusterLevel(znodes, members));

    private int require(String statement) {
        return check.require(Catalogs.parse(statement), TYPES, Set.of());
    }

    private void register(String name, int formatLevel) {
        members.register(NodeInfo.of(name, "i-" + name, "run", "0.1.0", 0, Map.of(), Map.of())
                .withFormatLevel(formatLevel));
    }

    @Test
    void aViewOfANewSystemTableNeedsLevelFive() {
        register("n1", FormatLevel.FOURTH);
        assertThat(require("CREATE VIEW v AS SELECT name FROM system.tables")).isEqualTo(FormatLevel.FIRST);
        for (String table : List.of("system.query_log", "INFORMATION_SCHEMA.TABLES")) {
            assertThatThrownBy(() -> require("CREATE VIEW v AS SELECT 1 FROM " + table))
                    .hasMessageContaining("format level 4");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"if(1, 1, 'a')", "array(1, 'a')", "pointInPolygon((1, 1), [[[(0, 0)]]])",
        "map(1, 1, 2, 'a')", "arrayJoin(arrayMap(x -> x, [1]))", "now() + INTERVAL '1 day 2 hours'", "sipHash128(1, 2)",
        "now() - INTERVAL '1' HOUR", "now() - 1.5"})
    void anOldFunctionWithNewTypesWaitsForLevelSix(String value) {
        register("n1", FormatLevel.FIFTH);
        assertThatThrownBy(() -> requireView("SELECT toString(" + value + ")")).hasMessageContaining("format level 5");
    }

    @Test
    void jsonAndDynamicWaitForLevelFive() {
        register("n1", FormatLevel.FOURTH);
        for (String statement : List.of("CREATE TABLE t (j Array(json(SKIP a))) ENGINE = Memory",
                "CREATE VIEW v AS SELECT toString(1::Dynamic)",
                "CREATE VIEW v AS SELECT toString(JSONExtract('{}', 'JSON'))",
                "CREATE VIEW v AS SELECT toString(JSONExtractKeysAndValues('{}', 'Dynamic'))",
                "CREATE VIEW v AS SELECT toString(defaultValueOfTypeName('JSON'))")) {
            assertThatThrownBy(() -> require(statement), "%s", statement).hasMessageContaining("format level 4");
        }
    }

    @Test
    void theErrorModeOfAViewWaitsForLevelFour() {
        register("n1", FormatLevel.THIRD);
        assertThatThrownBy(() -> require(
                "CREATE MATERIALIZED VIEW v TO t AS SELECT a FROM u SETTINGS materialized_view_error_mode = 'skip'"))
                .hasMessageContaining("format level 3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"('b', 't', 'g', Avro)", "SETTINGS kafka_format = 'Protobuf'", "(collection)",
        "SETTINGS kafka_handle_error_mode = 'dead_letter_queue'", "SETTINGS kafka_commit_on_select = true",
        "SETTINGS format_avro_schema_registry_url = 'http://r'"})
    void aKafkaTableWaitsForWhatLevelThreeLacks(String rest) {
        register("n1", FormatLevel.THIRD);
        assertThatThrownBy(() -> require("CREATE TABLE t (a UInt8) ENGINE = Kafka " + rest))
                .hasMessageContaining("format level 3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"CREATE DATABASE d", "DROP TABLE t", "RENAME TABLE t TO u", "DETACH TABLE t",
        "CREATE TABLE t (a UInt8, b LowCardinality(Nullable(String))) ENGINE = MergeTree ORDER BY a SETTINGS index_granularity = 8192",
        "CREATE TABLE t (a int, b datetime64(3, 'UTC'), c Enum('x' = 1)) ENGINE = Kafka('b', 't', 'g', 'CSV') SETTINGS kafka_num_consumers = 2",
        "CREATE MATERIALIZED VIEW v TO t AS SELECT a FROM u", "ALTER TABLE t ADD COLUMN c Array(UInt64) AFTER a"})
    void whatTheFirstReleaseKnowsGoesOnDuringAnUpgrade(String statement) {
        register("n1", FormatLevel.CURRENT);
        register("n2", FormatLevel.FIRST);
        assertThat(require(statement)).isEqualTo(FormatLevel.FIRST);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "TRUNCATE TABLE t | TRUNCATE",
        "ALTER TABLE t DROP COLUMN a | ALTER TABLE … DROP COLUMN",
        "CREATE TABLE t (a Int256) ENGINE = Null | the type Int256",
        "CREATE TABLE t (a Array(IPv4)) ENGINE = Null | the type IPv4",
        "CREATE TABLE t (a UInt8 CODEC(ZSTD)) ENGINE = MergeTree ORDER BY a | CODEC",
        "CREATE TABLE t (a UInt8) ENGINE = ReplacingMergeTree ORDER BY a | ENGINE = ReplacingMergeTree"})
    void whatItDoesNotKnowIsRefusedUntilAllNodesAreUpgraded(String statement, String feature) {
        register("n1", FormatLevel.CURRENT);
        register("n2", FormatLevel.FIRST);
        assertThatThrownBy(() -> require(statement)).isInstanceOfSatisfying(UserException.class,
                e -> assertThat(e.code()).isEqualTo(ErrorCode.SUPPORT_IS_DISABLED))
                .hasMessageStartingWith(feature)
                .hasMessageContaining("n2 (release 0.1.0, format level 1)");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "SELECT (1, 2) + (3, 4) | arithmetic",
        "SELECT x.null FROM (SELECT toNullable(1) AS x) | a subcolumn",
        "SELECT a.size0 FROM (SELECT [1] AS a) | a subcolumn",
        "SELECT t.* FROM (SELECT (1, 2) AS t) | a subcolumn",
        "SELECT length(n) FROM (SELECT [1] AS `n.a`) | a Nested column",
        "SELECT n.a FROM (SELECT [1] AS `n.a`) ARRAY JOIN n | a Nested column",
        "SELECT (SELECT 1, 2).1 | a scalar subquery"})
    void newSyntaxOverOldNamesWaitsForTheUpgrade(String query, String feature) {
        register("n1", FormatLevel.SECOND);
        assertThatThrownBy(() -> requireView(query)).hasMessageStartingWith(feature)
                .hasMessageContaining("format level 2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT t.*, t.x, n.a, x.1 + 1 FROM (SELECT [1] AS `n.a`, (1, 2) AS x) AS t ARRAY JOIN n.a",
        "SELECT z.1, z = (1, 2), z IN (SELECT 1, 2), concat(z, z), (SELECT 1) FROM numbers(1) ARRAY JOIN arrayZip([1], [2]) AS z"})
    void oldUsesOfDotsAndTuplesNeedNoUpgrade(String query) {
        register("n1", FormatLevel.SECOND);
        assertThat(requireView(query)).isEqualTo(FormatLevel.FIRST);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            JSON_VALUE('', '$.a[0]')                        | JSON_VALUE('', '$.a[*]')
            arrayUniq([1])                                  | arrayUniq([1], [2])
            toStartOfInterval(now(), INTERVAL 1 DAY, 'UTC') | toStartOfInterval(now(), INTERVAL 1 DAY, now())
            toDate(1)                                       | date(1)
            """)
    void newFormsOfOldFunctionsWaitForLevelFive(String old, String added) {
        register("n1", FormatLevel.FOURTH);
        assertThat(requireView("SELECT " + old)).isEqualTo(FormatLevel.FIRST);
        assertThatThrownBy(() -> requireView("SELECT " + added)).hasMessageContaining("format level 4");
    }

    private int requireView(String query) {
        DdlStatement.CreateView view = (DdlStatement.CreateView) Catalogs.parse("CREATE VIEW v AS " + query);
        return check.require(view, TYPES, CompositeSyntax.usedDuring(() -> TYPES.ofQuery(view.query())));
    }

    @Test
    void afterTheUpgradeItIsLoggedWithTheLevelThatItNeeds() {
        register("n1", FormatLevel.CURRENT);
        assertThat(require("CREATE VIEW v AS SELECT notInventedYet(1)")).isEqualTo(FormatLevel.CURRENT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TRUNCATE TABLE t", "CREATE TABLE t (a UInt8) ENGINE = Log", "ALTER TABLE t DROP COLUMN a",
        "CREATE VIEW v AS SELECT dictGetString('d', 'a', 1)",
        "CREATE TABLE t (a UInt8, INDEX i a TYPE bloom_filter(0.1), INDEX j a TYPE set(5)) ENGINE = MergeTree ORDER BY a",
        "CREATE DICTIONARY d (k UInt64) PRIMARY KEY k SOURCE(CLICKHOUSE(TABLE t)) LIFETIME(0) LAYOUT(FLAT)",
        "ALTER TABLE t MODIFY TTL d RECOMPRESS CODEC(ZSTD(3))",
        "CREATE TABLE t (a UInt8) ENGINE = Kafka('b', 't', 'g', AvroConfluent) SETTINGS format_avro_schema_registry_url = 'http://r'"})
    void whatLevelFourKnowsGoesOnDuringAnUpgrade(String statement) {
        register("n1", FormatLevel.FOURTH);
        assertThat(require(statement)).isEqualTo(FormatLevel.FOURTH);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CREATE TABLE t (a JSON) ENGINE = Log", "CREATE FUNCTION f AS x -> x", "DROP FUNCTION f",
        "CREATE DICTIONARY d (k UInt64) PRIMARY KEY k SOURCE(FILE(PATH 'a' FORMAT CSV)) LIFETIME(0) LAYOUT(FLAT)",
        "CREATE DICTIONARY d (k UInt64) PRIMARY KEY k SOURCE(CLICKHOUSE(TABLE t)) LIFETIME(0) LAYOUT(FLAT) SETTINGS(join_use_nulls = 1)",
        "CREATE TABLE t (a UInt8) ENGINE = Kafka('b', 't', 'g', ORC)",
        "CREATE VIEW v AS SELECT 1::Dynamic, ROW_NUMBER() OVER (), windowFunnelIf(1)(a, b, c), tumble(a, b) FROM system.query_log",
        "CREATE VIEW v AS SELECT * FROM d.with_parameters(a = 1), merge('a'), generateRandom('a JSON'), cluster(c, d, t)"})
    void whatLevelFiveAddedNeedsExactlyThatLevel(String statement) {
        register("n1", FormatLevel.FIFTH);
        assertThat(require(statement)).isEqualTo(FormatLevel.FIFTH);
        register("n2", FormatLevel.FOURTH);
        assertThatThrownBy(() -> require(statement)).hasMessageContaining("format level 4");
    }

    @ParameterizedTest
    @ValueSource(strings = {"CREATE TABLE t (a NotInventedYet) ENGINE = Log",
        "CREATE TABLE t (a JSON) ENGINE = NotInventedYet",
        "CREATE VIEW v AS SELECT 1 FROM system.not_invented_yet",
        "CREATE MATERIALIZED VIEW v REFRESH EVERY 1 DAY TO t AS SELECT 1", "ALTER TABLE v MODIFY REFRESH AFTER 1 DAY",
        "CREATE TABLE t (d Date) ENGINE = MergeTree ORDER BY d TTL d TO DISK 's3'",
        "CREATE TABLE t (d Date) ENGINE = MergeTree ORDER BY d SETTINGS disk = 'default'",
        "CREATE MATERIALIZED VIEW v ENGINE = Log SETTINGS disk = 's3' AS SELECT 1 FROM t",
        "ALTER TABLE t MODIFY SETTING storage_policy = 'tiers'", "ALTER TABLE t MODIFY TTL d TO VOLUME 'cold'",
        "CREATE VIEW v AS SELECT 1 FROM d.with_parameters(a = notInventedYet())",
        "CREATE VIEW v AS SELECT CAST(1, concat('UInt', '16'))",
        "CREATE VIEW v AS SELECT 1 FROM generateRandom('a NotInventedYet')",
        "CREATE VIEW v AS SELECT 1 FROM format(CSV, 'a NotInventedYet', '1')",
        "CREATE VIEW v AS SELECT dynamicElement(a, 'NotInventedYet') FROM t",
        "CREATE VIEW v AS SELECT initializeAggregation('notInventedYet', 1)",
        "CREATE TABLE t (a UInt8) ENGINE = Kafka('b', 't', 'g', NotInventedYet)"})
    void whatLevelFiveLacksWaitsForItsUpgrade(String statement) {
        register("n1", FormatLevel.FIFTH);
        assertThatThrownBy(() -> require(statement)).hasMessageContaining("format level 5");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', value = {
        "CREATE TABLE t (a UInt8 CODEC(Delta(1), ZSTD(3))) ENGINE = MergeTree ORDER BY tuple() | 2",
        "CREATE TABLE t (a UInt8) ENGINE = MergeTree ORDER BY a DESC | 2",
        "CREATE VIEW v AS SELECT CAST(1 AS DOUBLE PRECISION), CAST(1 AS NVARCHAR) | 2",
        "CREATE TABLE t (a UInt8) ENGINE = MergeTree ORDER BY a SETTINGS allow_nullable_key = 1 | 2",
        "CREATE TABLE t (a UInt8) ENGINE = ReplicatedMergeTree ORDER BY a SETTINGS replicated_deduplication_window_seconds = 3600 | 2",
        "CREATE MATERIALIZED VIEW v TO t AS WITH w AS (SELECT a FROM u) SELECT a FROM w | 2",
        "CREATE TABLE t (a UInt8, d Date DEFAULT today()) ENGINE = MergeTree PARTITION BY (a, toYYYYMM(d)) ORDER BY (a, -a) | 1",
        "CREATE TABLE t (a UInt8, d Date) ENGINE = MergeTree(d, (a, d), 8192) | 1",
        "CREATE VIEW v AS SELECT COUNT(DISTINCT a), sumArrayIf(b, c), LOWER(s), d + INTERVAL 1 DAY, x[1], (1, 2).1 FROM numbers(3) | 1",
        "CREATE VIEW v AS WITH x -> x + 1 AS next, 'Int8' AS n SELECT next(1), accurateCast(a, n) FROM u WHERE (a, b) IN ((1, 2)) | 1",
        "CREATE VIEW v AS SELECT JSONExtract(j, 'Map', 'Array(String)'), arrayReduce('quantile(0.5)', a) FROM values('a Int8', 1) | 1"})
    void whatLevelTwoKnowsIsLoggedSoThatItReadsIt(String statement, int level) {
        register("n1", FormatLevel.CURRENT);
        register("n2", FormatLevel.SECOND);
        assertThat(require(statement)).isEqualTo(level);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', value = {
        "CREATE TABLE t (a UInt8 CODEC(ZSTD), b Array(Nullable(IPv6))) ENGINE = Null | the type IPv6",
        "CREATE TABLE t (a SimpleAggregateFunction(sum, UInt64)) ENGINE = Null | the type SimpleAggregateFunction",
        "CREATE TABLE t (a UInt8) ENGINE = MergeTree ORDER BY (a, (a, 1)) | the type Tuple",
        "CREATE TABLE t (a UInt8) ENGINE = MergeTree PARTITION BY (a, tuple(a)) ORDER BY a | the type Tuple",
        "CREATE TABLE t (a UInt8, d Date) ENGINE = MergeTree(d, (a, (a, d)), 8192) | the type Tuple",
        "CREATE TABLE t (a String DEFAULT toString(toIPv4(1))) ENGINE = Null | the function toIPv4",
        "CREATE TABLE t (a UInt8) ENGINE = SummingMergeTree ORDER BY a | ENGINE = SummingMergeTree",
        "CREATE TABLE t (a AggregateFunction(quantilesIf(0.5), UInt8, Bool)) ENGINE = Null | the type AggregateFunction",
        "ALTER TABLE t MODIFY COLUMN a TTL d + 1 | ALTER TABLE … MODIFY COLUMN",
        "ALTER TABLE t ADD COLUMN m Map(String, UInt8) | the type Map",
        "ALTER TABLE t MODIFY QUERY SELECT sumStateIf(a, b) FROM u | the function sumStateIf",
        "CREATE VIEW v AS SELECT 1 FROM u JOIN w ON a IN (SELECT b::UInt128 FROM x) | the type UInt128",
        "CREATE VIEW v AS SELECT accurateCastOrNull(a, 'Int128') FROM u | the type Int128",
        "CREATE VIEW v AS SELECT JSONExtract(j, 'Tuple(a UInt8)') FROM u | the type Tuple",
        "CREATE VIEW v AS SELECT arrayReduce('sumForEach', a) FROM u | the function sumForEach",
        "CREATE VIEW v AS SELECT * FROM values('a UInt8, b IPv4', (1, 2)) | the type IPv4",
        "CREATE VIEW v AS SELECT 1 FROM u ORDER BY mapKeys(a) | the function mapKeys"})
    void whatLevelTwoLacksWaitsForItsUpgrade(String statement, String feature) {
        assertNeedsLevelThree(Catalogs.parse(statement), feature);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CREATE TABLE t ENGINE = Memory AS SELECT (1, 2) AS a",
        "CREATE TABLE t (a DEFAULT (1, 2)) ENGINE = Memory",
        "CREATE MATERIALIZED VIEW v ENGINE = Memory AS SELECT [(number, 2)] AS a FROM numbers(1)"})
    void inferredTypesCountToo(String statement) {
        assertNeedsLevelThree(
                new Completion(Catalog.EMPTY, "default", UUID::randomUUID, TYPES).complete(Catalogs.parse(statement)),
                "the type Tuple");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', value = {
        "CREATE TABLE t (a IPv4) ENGINE = Log | ENGINE = Log",
        "CREATE DICTIONARY d (k UInt64) PRIMARY KEY k SOURCE(CLICKHOUSE(TABLE t)) LIFETIME(0) LAYOUT(FLAT) | ENGINE = Dictionary",
        "DROP DICTIONARY IF EXISTS d | DROP DICTIONARY",
        "DETACH DICTIONARY d | DICTIONARY",
        "CREATE TABLE t (a AggregateFunction(notInventedYet, UInt8)) ENGINE = Null | the function notInventedYet",
        "CREATE TABLE t (a UInt8, INDEX i a TYPE minmax) ENGINE = MergeTree ORDER BY a | INDEX",
        "CREATE TABLE t (a UInt8, CONSTRAINT c CHECK a) ENGINE = Null | CONSTRAINT",
        "CREATE TABLE t (a UInt8) ENGINE = MergeTree ORDER BY a SAMPLE BY a | SAMPLE BY",
        "CREATE TABLE t (d Date) ENGINE = MergeTree ORDER BY d TTL d TO DISK 'default' | TTL with TO or RECOMPRESS",
        "ALTER TABLE t MODIFY TTL d RECOMPRESS CODEC(ZSTD) | ALTER TABLE … MODIFY TTL",
        "CREATE TABLE t (a UInt8) ENGINE = ReplicatedMergeTree ORDER BY a SETTINGS replicated_deduplication_window = 5 | the setting replicated_deduplication_window = 5 of a table",
        "CREATE TABLE t (a UInt8) ENGINE = ReplicatedMergeTree ORDER BY a SETTINGS replicated_deduplication_window_seconds = 5 | the setting replicated_deduplication_window_seconds = 5 of a table",
        "CREATE TABLE t (a UInt8) ENGINE = ReplicatedMergeTree ORDER BY a SETTINGS min_free_disk_ratio_to_perform_insert = 0.1 | the setting min_free_disk_ratio_to_perform_insert = 0.1 of a table",
        "ALTER TABLE t ADD INDEX i a TYPE minmax | ALTER TABLE … ADD INDEX",
        "ALTER TABLE t MODIFY COLUMN a String TTL d + 1 | ALTER TABLE … MODIFY COLUMN",
        "CREATE VIEW v AS SELECT notInventedYetState(a) FROM u | the function notInventedYetState"})
    void whatLevelThreeLacksWaitsForItsUpgrade(String statement, String feature) {
        register("n1", FormatLevel.THIRD);
        assertThatThrownBy(() -> require(statement)).hasMessageStartingWith(feature + " can be used");
    }

    private void assertNeedsLevelThree(DdlStatement statement, String feature) {
        register("n1", FormatLevel.CURRENT);
        assertThat(check.require(statement, TYPES, Set.of())).isEqualTo(3);
        register("n2", FormatLevel.SECOND);
        assertThatThrownBy(() -> check.require(statement, TYPES, Set.of()))
                .isInstanceOfSatisfying(UserException.class,
                        e -> assertThat(e.code()).isEqualTo(ErrorCode.SUPPORT_IS_DISABLED))
                .hasMessageStartingWith(feature + " can be used")
                .hasMessageContaining("n2 (release 0.1.0, format level 2)");
    }
}
