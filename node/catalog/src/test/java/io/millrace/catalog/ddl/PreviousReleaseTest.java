package io.millrace.catalog.ddl;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.catalog.definition.Catalogs;
import io.millrace.coordination.codec.FormatLevel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PreviousReleaseTest {
    /** A name is made new by taking it off the list. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            exchange      | EXCHANGE TABLES a AND b                                           | EXCHANGE
            definerole    | CREATE ROLE r                                                     | DEFINE ROLE
            dropcolumn    | ALTER TABLE t DROP COLUMN a                                       | DROP COLUMN
            tinylog       | CREATE TABLE t (a UInt8) ENGINE = TinyLog                         | the engine TinyLog
            minmax        | ALTER TABLE t ADD INDEX i a TYPE minmax                           | the index type minmax
            ipv4          | CREATE TABLE t (a Map(String, Array(IPv4))) ENGINE = Null         | the type IPv4
            ipv4          | CREATE VIEW v AS SELECT CAST(1, 'Nullable(IPv4)')                 | the type IPv4
            ipv4          | CREATE VIEW v AS SELECT 1::IPv4                                   | the type IPv4
            ipv4          | CREATE VIEW v AS SELECT * FROM values('a IPv4', 1)                | the type IPv4
            cbrt          | ALTER TABLE t ADD COLUMN b Float64 DEFAULT 1 + cbrt(a)            | the function cbrt
            cbrt          | CREATE FUNCTION f AS x -> cbrt(x)                                 | the function cbrt
            entropy       | CREATE VIEW v AS SELECT entropyIfState(a, b) FROM t               | the function entropyIfState
            entropy       | CREATE VIEW v AS SELECT arrayReduce('entropy', [1])               | the function entropy
            entropy       | CREATE TABLE t (a AggregateFunction(entropy, UInt8)) ENGINE = Log | the function entropy
            foreach       | CREATE VIEW v AS SELECT sumForEach(a) FROM t                      | the function sumForEach
            zeros_mt      | CREATE VIEW v AS SELECT * FROM zeros_mt(1)                        | the table function zeros_mt
            part_log      | CREATE VIEW v AS SELECT * FROM system.part_log                    | the system table part_log
            orc           | CREATE TABLE t (a UInt8) ENGINE = Kafka('b', 't', 'g', ORC)       | the format ORC
            orc           | CREATE TABLE t (a UInt8) ENGINE = Kafka(c, kafka_format = 'ORC')  | the format ORC
            orc           | CREATE NAMED COLLECTION c AS kafka_format = 'ORC'                 | the format ORC
            kafka_schema  | ALTER TABLE t MODIFY SETTING kafka_schema = 'a'                   | the setting kafka_schema
            format_regexp | CREATE TABLE t (a UInt8) ENGINE = Kafka SETTINGS format_regexp = 'a' | the setting format_regexp
            """)
    void aNameThatIsNotListedIsLacking(String name, String statement, String feature) {
        assertThat(PreviousRelease.INSTANCE.lacks(Catalogs.parse(statement))).isEmpty();
        PreviousRelease without = new PreviousRelease(PreviousRelease.list().replaceAll("\\b" + name + "\\b", ""));
        assertThat(without.lacks(Catalogs.parse(statement))).hasValue(feature);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CREATE VIEW v AS SELECT a FROM t SETTINGS skip_unavailable_parts = 1",
        "CREATE SETTINGS PROFILE p SETTINGS wait_for_kafka = 1",
        "CREATE MATERIALIZED VIEW v ENGINE = MergeTree ORDER BY a POPULATE AS SELECT a FROM t",
        "CREATE DATABASE d ENGINE = Debezium('b', 'shop.*')",
        "CREATE VIEW v AS SELECT * FROM system.jobs, system.mirrors",
        "CREATE TABLE t (a UInt8) ENGINE = Kafka('b', 't', 'g', Debezium) SETTINGS kafka_deduplicate_by = 'a'"})
    void whatLevel8AddedIsNotLacking(String statement) {
        assertThat(PreviousRelease.INSTANCE.lacks(Catalogs.parse(statement))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            CREATE VIEW v AS SELECT (SELECT toJSONString(a) SETTINGS output_format_json_quote_denormals = 1) | quote_denormals
            CREATE VIEW v AS SELECT 1 UNION ALL SELECT CAST(a AS String) SETTINGS cast_keep_nullable = 1 | cast_keep_nullable
            CREATE ROW POLICY p ON t USING a IN (SELECT 1 SETTINGS flatten_nested = 0) TO ALL | flatten_nested
            CREATE SETTINGS PROFILE p SETTINGS cast_keep_nullable = 1 | cast_keep_nullable
            ALTER USER u SETTINGS json_type_escape_dots_in_keys = 1 | json_type_escape_dots_in_keys
            CREATE VIEW v AS SELECT * FROM generateRandom('k UInt8, n Nested(a UInt8)') | Nested
            CREATE TABLE t AS file('a.csv', CSV, 'n Nested(a UInt8)') | Nested
            CREATE TABLE t (j JSON(a String, a.b UInt8)) ENGINE = Log | path a.b
            CREATE VIEW v AS SELECT CAST(s, 'Array(JSON(a.b UInt8, a String))') FROM t | path a.b
            CREATE MATERIALIZED VIEW v REFRESH EVERY 1 DAY TO t AS SELECT 1 SETTINGS offset = 1 | offset
            ALTER TABLE v MODIFY QUERY SELECT 1 SETTINGS limit = 1 | limit
            CREATE MATERIALIZED VIEW v TO t AS SELECT query FROM system.query_log | query_log
            ALTER TABLE v MODIFY QUERY SELECT query FROM system.query_log | query_log
            CREATE DICTIONARY d (k UInt64) PRIMARY KEY k SOURCE(CLICKHOUSE(QUERY 'SELECT 1 SETTINGS limit = 1')) LAYOUT(DIRECT()) | limit
            CREATE DICTIONARY d (k UInt64) PRIMARY KEY k SOURCE(CLICKHOUSE(QUERY 'SELECT byteSize(1)')) LAYOUT(DIRECT()) | byteSize
            CREATE DICTIONARY d (k UInt64, n UInt64 EXPRESSION byteSize(k)) PRIMARY KEY k SOURCE(CLICKHOUSE(TABLE t)) LAYOUT(DIRECT()) | byteSize
            CREATE DICTIONARY d (k UInt64) PRIMARY KEY k SOURCE(CLICKHOUSE(TABLE t update_field u)) LAYOUT(DIRECT()) | UPDATE_FIELD
            ALTER TABLE t ADD INDEX i s TYPE text(tokenizer = array, preprocessor = lower(s)) | preprocessor
            ALTER TABLE t ADD INDEX i s TYPE text(tokenizer = splitByString) | splitByString
            CREATE FUNCTION f AS s -> hasAllTokens(s, 'a', 'array') | tokenizer in hasAllTokens
            ALTER TABLE t ADD COLUMN w Array(String) DEFAULT tokens(s, 'ngrams', 2) | tokenizer in tokens
            ALTER TABLE v MODIFY QUERY SELECT 1 SETTINGS allow_materialized_view_with_bad_select = 1 | bad_select
            CREATE VIEW v AS SELECT t._part_offset FROM t | _part_offset
            CREATE TABLE t (a Int32) ENGINE = IcebergLocal('t') ORDER BY a | an Iceberg table with ORDER BY
            """)
    void whatLevel9AddedIsLacking(String statement, String feature) {
        assertThat(PreviousRelease.INSTANCE.lacks(Catalogs.parse(statement)).orElse("")).contains(feature);
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "CREATE SETTINGS PROFILE p SETTINGS cast_keep_nullable = false, date_time_output_format = 'iso'",
        "CREATE VIEW v AS SELECT tokens(s, 'splitByNonAlpha'), hasAnyTokens(s, 'a') FROM file('Nested(.csv') SETTINGS limit = 1",
        "CREATE TABLE t (n Nested(a UInt8), j JSON(a String, ab.c UInt8), u Tuple(a UInt8, `a.b` UInt8)) ENGINE = Log",
        "ALTER TABLE t ADD INDEX i s TYPE text(tokenizer = ngrams(3)), ADD INDEX j s TYPE text(tokenizer = 'array')",
        "CREATE DICTIONARY d (k UInt64) PRIMARY KEY k SOURCE(CLICKHOUSE(QUERY 'SELECT 1')) LAYOUT(DIRECT()) SETTINGS(max_threads = 1)"})
    void whatOnlyResemblesLevel9IsNotLacking(String statement) {
        assertThat(PreviousRelease.INSTANCE.lacks(Catalogs.parse(statement))).isEmpty();
    }

    @Test
    void definitionsNeedTheNewLevelOnlyForWhatIsNew() {
        assertThat(PreviousRelease.levelOf(Catalogs.after("CREATE VIEW v (a UInt8) AS SELECT a FROM system.jobs")))
                .isEqualTo(FormatLevel.PREVIOUS);
        assertThat(PreviousRelease
                .levelOf(Catalogs.after("CREATE VIEW v (a UInt8) AS SELECT a FROM system.not_invented_yet")))
                .isEqualTo(FormatLevel.CURRENT);
        assertThat(PreviousRelease
                .levelOf(Catalogs.after("CREATE FUNCTION f AS x -> x IN (SELECT a FROM system.not_invented_yet)")))
                .isEqualTo(FormatLevel.CURRENT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ALTER TABLE t ADD PROJECTION p (SELECT a ORDER BY a)", "ALTER TABLE v MODIFY DEFINER = a",
        "CREATE USER u IDENTIFIED BY 'x' SETTINGS max_threads = 1", "GRANT SELECT ON d.* TO u",
        "CREATE ROW POLICY p ON t USING hasTokenOrNull(a, 'x') TO ALL", "CREATE DATABASE d ENGINE = Shared",
        "CREATE TABLE t (a Array(TIME), b AggregateFunction(sumArgMin, UInt8, UInt8)) ENGINE = SharedMergeTree",
        "CREATE TABLE t (d Date) ENGINE = Kafka SETTINGS date_time_overflow_behavior = 'throw', kafka_new_fields = 'add'",
        "CREATE DICTIONARY d (k String) PRIMARY KEY k SOURCE(HTTP(URL u)) LIFETIME(0) LAYOUT(IP_TRIE)",
        "CREATE VIEW v AS SELECT _toTime(a), 'a'::Nullable(NATIONAL CHAR) FROM file('a.csv'), remote('n', d.t), system.users"})
    void whatLevel7AddedIsNotLacking(String statement) {
        assertThat(PreviousRelease.INSTANCE.lacks(Catalogs.parse(statement))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"CREATE VIEW v AS WITH (x -> x) AS mine SELECT mine(1), 'a' AS skip_unavailable_parts",
        "CREATE VIEW v AS SELECT * FROM db.with_parameters(a = 1), system.kafka_outboxes",
        "CREATE TABLE t (a DOUBLE PRECISION CODEC(Gorilla, ZSTD(3)), e Enum('x'), b JSON(max_dynamic_paths = 1)) ENGINE = Log",
        "CREATE TABLE t (a UInt8) ENGINE = Kafka SETTINGS kafka_sasl_mechanism = 'PLAIN', without_effect = 1"})
    void whatOnlyLooksNewIsNot(String statement) {
        assertThat(PreviousRelease.INSTANCE.lacks(Catalogs.parse(statement))).isEmpty();
    }
}
