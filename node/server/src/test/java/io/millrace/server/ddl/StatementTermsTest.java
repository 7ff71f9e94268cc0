package io.millrace.server.ddl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.ddl.LoggedStatement;
import io.millrace.coordination.time.Deadline;
import io.millrace.server.catalog.CatalogColumn;
import io.millrace.server.catalog.Catalogs;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @ParameterizedTest
    @CsvSource({"Null, 1", "Memory, 4", "Kafka, 4"})
    void theLevelOfAnAddedColumnDependsOnTheEngine(String engine, int level) {
        a.run("CREATE TABLE t (k UInt8) ENGINE = " + engine);
        a.run("ALTER TABLE t ADD COLUMN v UInt8");
        assertThat(lastLogged().formatLevel()).isEqualTo(level);
    }

    @Test
    void aKafkaTableKeepsItsGroupAndGetsNoDefault() {
        a.run("CREATE TABLE t (k UInt8) ENGINE = Kafka");
        assertThatThrownBy(() -> a.run("ALTER TABLE t MODIFY SETTING kafka_group_name = 'g'"))
                .hasMessageContaining("only in CREATE TABLE");
        assertThatThrownBy(() -> a.run("ALTER TABLE t ADD COLUMN v UInt8 DEFAULT 1")).hasMessageContaining("DEFAULT");
    }
}
