package io.millrace.catalog.ddl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogCodec;
import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.coordination.codec.FormatLevel;
import io.millrace.coordination.ddl.LoggedStatement;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.Expression;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class StatementTermsTest {
    private final Cluster cluster = new Cluster();
    private final Cluster.Node a = cluster.node("a").following();

    private LoggedStatement lastLogged() {
        return a.log.read(a.catalog().ddlIndex() - 1, 1).getFirst().statement();
    }

    @Test
    void anAlterThatAnotherOvertookIsCheckedAgain() {
        a.run("CREATE TABLE t (k UInt8, v UInt8) ENGINE = Null");
        a.log.append(LoggedStatement.of("other", "b", "ALTER TABLE default.t ADD COLUMN w UInt8", Map.of()),
                Deadline.after(cluster, Duration.ofSeconds(1)));
        a.run("ALTER TABLE t DROP COLUMN v");
        assertThat(Catalogs.table(a.catalog(), "t").columns()).extracting(CatalogColumn::name)
                .containsExactly("k", "w");
        assertThat(lastLogged().attributes())
                .isEqualTo(Map.of("expects", Catalogs.table(a.catalog(), "t").uuid() + "/1"));
    }

    @Test
    void anAddedColumnExpectsNothing() {
        a.run("CREATE TABLE t (k UInt8) ENGINE = Null");
        a.run("ALTER TABLE t ADD COLUMN v UInt8");
        assertThat(lastLogged().attributes()).isEmpty();
    }

    @Test
    void whatThePreviousReleaseLacksWaitsForItsLastNode() {
        String view = "CREATE VIEW v (k UInt8) AS SELECT k FROM system.not_invented_yet";
        a.znodes.multi(List.of(new ZnodeOp.Create("/nodes/old",
                NodeInfo.of("old", "i", "run", "0.1.0", 0, Map.of(), Map.of())
                        .withFormatLevel(FormatLevel.PREVIOUS)
                        .encode(),
                ZnodeOp.CreateMode.EPHEMERAL)));
        assertThatThrownBy(() -> a.run(view))
                .isInstanceOfSatisfying(UserException.class, e -> assertThat(e.code().number()).isEqualTo(344))
                .hasMessage(
                        "the system table not_invented_yet can be used as soon as all nodes of the cluster understand"
                                + " it. These have to be upgraded first: old (release 0.1.0, format level 8)");
        Expression asMutation = SqlParser.parseExpression("k IN (SELECT k FROM system.not_invented_yet)");
        assertThatThrownBy(() -> a.service.requireLevelOf(List.of(asMutation), List.of()))
                .hasMessageContaining("old (");
        assertThatThrownBy(() -> a.run("CREATE TABLE t (k Time) ENGINE = CoalescingMergeTree ORDER BY k"))
                .hasMessageContaining("old did not report"); // it is only a znode
        assertThat(lastLogged().formatLevel()).isEqualTo(FormatLevel.PREVIOUS);
        a.znodes.multi(List.of(new ZnodeOp.Delete("/nodes/old", Znodes.ANY_VERSION)));
        a.run(view);
        assertThat(lastLogged().formatLevel()).isEqualTo(FormatLevel.CURRENT);
    }

    @Test
    void aKafkaTableKeepsItsGroupAndGetsNoDefault() {
        a.run("CREATE TABLE t (k UInt8) ENGINE = Kafka");
        assertThatThrownBy(() -> a.run("ALTER TABLE t MODIFY SETTING kafka_group_name = 'g'"))
                .hasMessageContaining("only in CREATE TABLE");
        assertThatThrownBy(() -> a.run("ALTER TABLE t ADD COLUMN v UInt8 DEFAULT 1")).hasMessageContaining("DEFAULT");
    }

    private List<UUID> deleted() {
        return a.caughtUp().tables.effects.stream()
                .filter(CatalogStep.Effect.Dropped.class::isInstance)
                .map(effect -> ((CatalogStep.Effect.Dropped) effect).table().uuid())
                .toList();
    }

    @Test
    void aDroppedTableGoesAfterItsTimeAndItsSuccessorStays() {
        a.run("CREATE TABLE t (k UInt8) ENGINE = Null");
        UUID old = Catalogs.table(a.catalog(), "t").uuid();
        a.run("DROP TABLE t");
        assertThat(lastLogged().formatLevel()).isEqualTo(FormatLevel.PREVIOUS);
        a.run("CREATE TABLE t (k UInt8) ENGINE = Null");
        a.service.freeExpired(Instant.now().plusSeconds(400));
        assertThat(deleted()).isEmpty();
        a.service.freeExpired(Instant.now().plusSeconds(481));
        assertThat(deleted()).containsExactly(old);
        assertThat(a.catalog().tables()).hasSize(1);
    }

    @Test
    void anUndropThatIsLoggedFirstWins() {
        a.run("CREATE TABLE t (k UInt8) ENGINE = Null");
        a.run("DROP TABLE t");
        a.log.append(LoggedStatement.of("other", "b", "UNDROP TABLE default.t", Map.of()),
                Deadline.after(cluster, Duration.ofSeconds(1)));
        a.service.freeExpired(Instant.now().plusSeconds(481));
        assertThat(deleted()).isEmpty();
        assertThat(a.catalog().tables()).hasSize(1);
    }

    @Test
    void catalogFormatTwoIsAsInTheGoldenFile() throws IOException {
        Catalog altered = Catalogs.after("CREATE TABLE t (v Nullable(UInt8)) ENGINE = Memory",
                "ALTER TABLE t MODIFY COLUMN v UInt16 DEFAULT 7");
        Catalog dropped = StatementTerms.keepingUntil(1000)
                .apply(altered, Catalogs.parse("DROP TABLE default.t"))
                .next();
        try (InputStream file = StatementTermsTest.class.getResourceAsStream("catalog-2.golden")) {
            byte[] golden = file.readAllBytes();
            assertThat(CatalogCodec.decode(golden)).isEqualTo(dropped);
            assertThat(CatalogCodec.encode(dropped)).isEqualTo(golden);
        }
    }
}
