package io.millrace.jmh.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.terminal.Arguments;
import io.millrace.api.terminal.UsageException;
import io.millrace.jmh.workload.Workload;
import org.junit.jupiter.api.Test;

final class CompareOptionsTest {
    private static CompareOptions options(String... args) {
        return Arguments.read(new CompareOptions(), args);
    }

    @Test
    void comparesEverythingUnlessTold() {
        CompareOptions options = options();
        assertThat(options.workloads()).containsExactly(Workload.GITHUB, Workload.USER);
        assertThat(options.engines()).containsExactlyInAnyOrder(Engine.values());
        assertThat(options.count).isEqualTo(5_000_000);
        assertThat(options.rounds).isEqualTo(3);
        assertThat(options.queueSettings(2)).contains("kafka_thread_per_consumer = 1",
                "kafka_flush_interval_ms = 1000");
    }

    @Test
    void runsOnlyEnginesThatReadTheFormat() {
        assertThat(options("--format", "avro").engines()).containsExactlyInAnyOrder(Engine.MILLRACE, Engine.TUTORIAL,
                Engine.STRING);
        assertThatThrownBy(() -> options("--format", "avro", "--engines", "jackson"))
                .hasMessageContaining("only tutorial and string");
    }

    @Test
    void alwaysRunsMillrace() {
        assertThat(options("--engines", "expert,jackson-kafka").engines())
                .containsExactlyInAnyOrder(Engine.MILLRACE, Engine.EXPERT, Engine.JACKSON_KAFKA);
    }

    @Test
    void refusesUnknownNames() {
        assertThatThrownBy(() -> options("--engines", "druid")).isInstanceOf(UsageException.class)
                .hasMessageContaining("jackson-kafka");
        assertThatThrownBy(() -> options("--events", "tweets")).isInstanceOf(UsageException.class);
    }

    @Test
    void refusesWhatWouldHaveNoEffect() {
        assertThatThrownBy(() -> options("--events", "user", "--engines", "file,string"))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("'string' is for github events");
        assertThatThrownBy(() -> options("--engines", "file", "--clickhouse-consumers", "4"))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("--clickhouse-consumers");
        assertThat(options("--events", "user,github", "--engines", "string", "--clickhouse-consumers",
                "4").clickHouseConsumers).isEqualTo(4);
    }

    @Test
    void leavesTheHeapToTheStartScriptUnlessTold() {
        assertThat(options().node.fresh().heap()).isNull();
        assertThat(options("--heap", "1g").node.fresh().heap()).hasToString("1024m");
    }
}
