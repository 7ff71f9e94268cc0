package io.millrace.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigFiles;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PrometheusSectionTest {
    private static Optional<PrometheusSection> parse(String yaml) {
        return PrometheusSection
                .parse(ConfigFiles.ofYaml(yaml));
    }

    @Test
    void showsAllAtClickHousesPathUnlessToldOtherwise() {
        assertThat(parse("prometheus: {port: 9363}"))
                .contains(new PrometheusSection("/metrics", 9363, true, true, true));
        assertThat(parse("prometheus: {port: 0, endpoint: /m, metrics: false, events: 0, asynchronous_metrics: 1}"))
                .contains(new PrometheusSection("/m", 0, false, false, true));
    }

    @Test
    void isNoPortOfItsOwnWithoutANumber() {
        assertThat(parse("http_port: 1")).isEmpty();
        assertThat(parse("prometheus: {endpoint: /metrics}")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"port: 70000", "port: x", "{port: 1, endpoint: metrics}", "{port: 1, events: perhaps}",
        "{port: 1, evnts: true}"})
    void refusesByName(String section) {
        String yaml = "prometheus: " + (section.startsWith("{") ? section : "{" + section + "}");
        assertThatThrownBy(() -> parse(yaml)).isInstanceOf(ConfigException.class).hasMessageContaining("prometheus.");
    }
}
