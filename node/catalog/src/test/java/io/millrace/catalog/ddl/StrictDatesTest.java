package io.millrace.catalog.ddl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.catalog.definition.Catalogs;
import io.millrace.coordination.ddl.LoggedStatement;
import io.millrace.coordination.time.Deadline;
import io.millrace.sql.settings.Settings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class StrictDatesTest {
    private final Cluster cluster = new Cluster();
    private final Cluster.Node node = cluster.node("a").following();

    private List<String> behaviorOf(String table) {
        return Catalogs.table(node.catalog(), table)
                .storage()
                .settings()
                .stream()
                .filter(setting -> setting.name().equals("date_time_overflow_behavior"))
                .map(setting -> Settings.text(setting.value()))
                .toList();
    }

    @Test
    void aKafkaTableIsStrictFromItsFirstDateColumnOn() {
        node.run("CREATE TABLE dated (a Array(Nullable(DateTime))) ENGINE = Kafka");
        node.run("CREATE TABLE paths (j JSON(d Date)) ENGINE = Kafka");
        node.run("CREATE TABLE other (d Date) ENGINE = Memory");
        node.run("CREATE TABLE plain (k UInt8) ENGINE = Kafka");
        assertThat(behaviorOf("dated")).containsExactly("throw");
        assertThat(behaviorOf("paths")).containsExactly("throw");
        assertThat(behaviorOf("other")).isEmpty();
        assertThat(behaviorOf("plain")).isEmpty();
        node.run("ALTER TABLE plain ADD COLUMN d Date");
        assertThat(behaviorOf("plain")).containsExactly("throw");
    }

    @Test
    void onlyTypesCountAsDatesAndNotTheNamesInsideAType() {
        node.run("CREATE TABLE named (e Enum8('Date' = 1), t Tuple(DueDate String)) ENGINE = Kafka");
        node.run("CREATE TABLE variant (v Array(Variant(String, Date32))) ENGINE = Kafka");
        node.run("CREATE TABLE state (s AggregateFunction(max, DateTime)) ENGINE = Kafka");
        assertThat(behaviorOf("named")).isEmpty();
        assertThat(behaviorOf("variant")).containsExactly("throw");
        assertThat(behaviorOf("state")).containsExactly("throw");

        node.run("ALTER TABLE named ADD COLUMN d Date");
        assertThat(behaviorOf("named")).containsExactly("throw");
    }

    @Test
    void aGivenValueIsCheckedAndKept() {
        node.run("CREATE TABLE own (d Date) ENGINE = Kafka SETTINGS date_time_overflow_behavior = 'saturate'");
        node.run("CREATE TABLE argument (d Date) ENGINE = Kafka(c, date_time_overflow_behavior = 'ignore')");
        assertThat(behaviorOf("own")).containsExactly("saturate");
        assertThat(behaviorOf("argument")).isEmpty();
        assertThatThrownBy(() -> node.run("ALTER TABLE own MODIFY SETTING date_time_overflow_behavior = 'trhow'"))
                .hasMessageContaining("trhow");
    }

    @Test
    void aTableFromBeforeTheUpgradeStaysAsItIs() {
        node.log.append(LoggedStatement.of("old", "b",
                "CREATE TABLE default.t UUID '00000000-0000-0000-0000-000000000007' (d Date) ENGINE = Kafka", Map.of()),
                Deadline.after(cluster, Duration.ofSeconds(1)));
        node.caughtUp();
        node.run("CREATE TABLE IF NOT EXISTS t (d Date) ENGINE = Kafka");
        node.run("ALTER TABLE t ADD COLUMN later DateTime");
        assertThat(behaviorOf("t")).isEmpty();
        node.run("ALTER TABLE t MODIFY SETTING date_time_overflow_behavior = 'throw'");
        assertThat(behaviorOf("t")).containsExactly("throw");
    }
}
