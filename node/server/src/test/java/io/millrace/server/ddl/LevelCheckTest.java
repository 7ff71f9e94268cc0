package io.millrace.server.ddl;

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
import io.millrace.server.catalog.Catalogs;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class LevelCheckTest {
    private final MemoryZnodes znodes = new MemoryZooKeeper(() -> Instant.EPOCH).connect();
    private final Members members = new Members(znodes,
            new Ephemerals(znodes, Duration.ofSeconds(1), Threads.PLATFORM));
    private final LevelCheck check = new LevelCheck(new ClusterLevel(znodes, members));

    private void register(String name, int formatLevel) {
        members.register(NodeInfo.of(name, "i-" + name, "run", "0.1.0", 0, Map.of(), Map.of())
                .withFormatLevel(formatLevel));
    }

    @ParameterizedTest
    @ValueSource(strings = {"CREATE DATABASE d", "DROP TABLE t", "RENAME TABLE t TO u", "DETACH TABLE t",
        "CREATE TABLE t (a UInt8, b LowCardinality(Nullable(String))) ENGINE = MergeTree ORDER BY a SETTINGS index_granularity = 8192",
        "CREATE TABLE t (a int, b datetime64(3, 'UTC'), c Enum('x' = 1)) ENGINE = Kafka('b', 't', 'g', 'CSV') SETTINGS kafka_num_consumers = 2",
        "CREATE MATERIALIZED VIEW v TO t AS SELECT a FROM u", "ALTER TABLE t ADD COLUMN c Array(UInt64) AFTER a"})
    void whatTheFirstReleaseKnowsGoesOnDuringAnUpgrade(String statement) {
        register("n1", FormatLevel.CURRENT);
        register("n2", FormatLevel.FIRST);
        assertThat(check.require(Catalogs.parse(statement))).isEqualTo(FormatLevel.FIRST);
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
        assertThatThrownBy(() -> check.require(Catalogs.parse(statement))).isInstanceOfSatisfying(UserException.class,
                e -> assertThat(e.code()).isEqualTo(ErrorCode.SUPPORT_IS_DISABLED))
                .hasMessageStartingWith(feature)
                .hasMessageContaining("n2 (release 0.1.0, format level 1)");
    }

    @Test
    void afterTheUpgradeItIsLoggedWithTheLevelThatItNeeds() {
        register("n1", FormatLevel.CURRENT);
        assertThat(check.require(Catalogs.parse("TRUNCATE TABLE t"))).isEqualTo(FormatLevel.CURRENT);
    }
}
