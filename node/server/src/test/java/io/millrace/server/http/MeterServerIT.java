package io.millrace.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.configfile.ConfigException;
import io.millrace.database.meter.MeterList;
import io.millrace.server.config.PrometheusSection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Test;

final class MeterServerIT {
    private final MeterList meters = new MeterList();

    private static HttpResponse<String> get(int port, String path) throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build(),
                    HttpResponse.BodyHandlers.ofString());
        }
    }

    @Test
    void showsWhatTheSectionAsksForAtItsPath() throws Exception {
        meters.counter("ClickHouseProfileEvents_Query", "Q.").increment();
        meters.gauge("ClickHouseMetrics_Query", "Q.", () -> 7);
        meters.gauge("millrace_ready", "R.", () -> 1);
        PrometheusSection section = new PrometheusSection("/m", 0, false, true, true);
        try (MeterServer server = MeterServer.start("127.0.0.1", section, meters)) {
            HttpResponse<String> page = get(server.port(), "/m?x=1");
            assertThat(page.headers().firstValue("Content-Type")).contains("text/plain; version=0.0.4; charset=utf-8");
            assertThat(page.body()).contains("ClickHouseProfileEvents_Query 1\n", "millrace_ready 1\n")
                    .doesNotContain("ClickHouseMetrics_");
            assertThat(get(server.port(), "/metrics"))
                    .satisfies(answer -> assertThat(answer.statusCode()).isEqualTo(404))
                    .satisfies(answer -> assertThat(answer.body()).contains("/m\n"));
        }
    }

    @Test
    void saysWhichKeyToChangeWhenThePortIsTaken() {
        try (MeterServer server = MeterServer.start("127.0.0.1",
                new PrometheusSection("/metrics", 0, true, true, true), meters)) {
            PrometheusSection taken = new PrometheusSection("/metrics", server.port(), true, true, true);
            assertThatThrownBy(() -> MeterServer.start("127.0.0.1", taken, meters)).isInstanceOf(ConfigException.class)
                    .hasMessageContaining("prometheus.port");
        }
    }
}
