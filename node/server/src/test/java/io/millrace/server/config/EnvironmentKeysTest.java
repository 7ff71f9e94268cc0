package io.millrace.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigFiles;
import io.millrace.catalog.access.credential.Password;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EnvironmentKeysTest {
    private static final String FILE = """
            display_name: n1
            http_port: 8123
            logger: {level: warning, log: /var/log/n1.log}
            users: {default: {password: old}, bob: {password: bobs}}
            """;

    private static NodeConfig with(String... namesAndValues) {
        Map<String, String> environment = new HashMap<>(Map.of("PATH", "/bin", "MILLRACE_HEAP", "1g"));
        for (int i = 0; i < namesAndValues.length; i += 2) {
            environment.put(namesAndValues[i], namesAndValues[i + 1]);
        }
        return new ConfigInForce(() -> ConfigFiles.ofYaml(FILE), environment).get();
    }

    private static void refused(String name, String value, String... parts) {
        assertThatThrownBy(() -> with(name, value, "MILLRACE_CONTAINER", "1")).isInstanceOf(ConfigException.class)
                .hasMessageContainingAll(parts)
                .hasMessageContaining(name);
    }

    @Test
    void everyKeyHasAVariable() {
        NodeConfig config = with("MILLRACE_CONFIG_HTTP_PORT", "9999", "MILLRACE_CONFIG_LOGGER__LEVEL", "debug",
                "MILLRACE_CONFIG_users__Ann__password", "anns", "MILLRACE_CONFIG_TIMEZONE", "");
        assertThat(config.httpPort()).isEqualTo(9999);
        assertThat(config.logger()).isEqualTo(new NodeConfig.Logger("DEBUG", Path.of("/var/log/n1.log")));
        assertThat(config.users()).containsOnlyKeys("default", "bob", "Ann");
        assertThat(config.zone()).isEqualTo(ZoneId.of("UTC"));
    }

    @Test
    void elementsThatRepeatAreNumbered() {
        assertThat(with("MILLRACE_CONFIG_ZOOKEEPER__NODE__10__HOST", "zk3", "MILLRACE_CONFIG_ZOOKEEPER__NODE__2__HOST",
                "zk2", "MILLRACE_CONFIG_ZOOKEEPER__NODE__2__PORT", "2182", "MILLRACE_CONFIG_ZOOKEEPER__NODE__1__HOST",
                "zk1").zooKeeper()).extracting(ZooKeeperSection::servers)
                .isEqualTo(List.of("zk1:2181", "zk2:2182", "zk3:2181"));
        assertThat(with("MILLRACE_CONFIG_ZOOKEEPER__NODE__HOST", "zk").zooKeeper())
                .extracting(ZooKeeperSection::servers)
                .isEqualTo(List.of("zk:2181"));
    }

    @Test
    void valuesComeFromFiles(@TempDir Path dir) throws IOException {
        Path secret = Files.writeString(dir.resolve("secret"), "s3cret\n");
        assertThat(with("MILLRACE_CONFIG_USERS__BOB__PASSWORD__FROM_FILE", secret.toString()).users().get("bob"))
                .isEqualTo(new User(Password.plain("s3cret")));
        assertThat(with("MILLRACE_CONTAINER", "1", "CLICKHOUSE_PASSWORD_FILE", secret.toString()).users()
                .get("default")).isEqualTo(new User(Password.plain("s3cret")));
        refused("CLICKHOUSE_PASSWORD_FILE", dir.resolve("none").toString(), "cannot be read");
    }

    @Test
    void theVariablesOfClickHousesImageCountInContainersAlone() {
        String[] variables = {"CLICKHOUSE_USER", "ann", "CLICKHOUSE_PASSWORD", "pw",
            "CLICKHOUSE_PORT", "tcp://10.0.0.1:8123", "MILLRACE_CONTAINER", "1"};
        NodeConfig config = with(variables);
        assertThat(config.users()).isEqualTo(
                Map.of("ann", new User(Password.plain("pw")), "bob", new User(Password.plain("bobs"))));
        variables[variables.length - 1] = "";
        assertThat(with(variables)).isEqualTo(with());
    }

    @Test
    void typingErrorsAreRefused() {
        refused("MILLRACE_CONFIG_HTP_PORT", "1", "htp_port", "did you mean http_port");
        refused("MILLRACE_CONFIG_LOGGER__LEVL", "debug", "logger.levl");
        refused("MILLRACE_CONFIG_LOGGER_LEVEL", "debug", "logger_level");
        refused("MILLRACE_CONFIG_LOGGER__LEVEL__", "debug", "names no key");
        refused("MILLRACE_CONFIG_LOGGER__LEVEL", "loud", "logger.level is 'loud'");
        refused("MILLRACE_CONFG_HTTP_PORT", "1", "did you mean MILLRACE_CONFIG_HTTP_PORT");
        refused("CLICKHOUSE_PASSWD", "pw", "did you mean CLICKHOUSE_PASSWORD?");
    }
}
