package io.millrace.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigFiles;
import io.millrace.catalog.access.credential.Password;
import io.millrace.server.config.ConfigInForce.Reloaded;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ConfigInForceTest {
    private String text = """
            display_name: n1
            http_port: 8123
            listen_backlog: 10
            zookeeper: {node: [{host: zk1}, {host: zk2}]}
            logger: {level: information}
            users: {bob: {password: one}}
            profiles: {default: {http_send_timeout: 30, stream_flush_interval_ms: 500, max_threads: 2}}
            """;
    private final ConfigInForce config = new ConfigInForce(() -> ConfigFiles.ofYaml(text));

    private Reloaded reload(String from, String to) {
        assertThat(text).contains(from);
        text = text.replace(from, to);
        return config.reload();
    }

    @Test
    void usersAndLoggerHoldAtOnce() {
        Reloaded reloaded = reload("one", "two");
        assertThat(reloaded).isEqualTo(new Reloaded(List.of("users.bob.password"), List.of()));
        assertThat(config.users().get("bob")).isEqualTo(new User(Password.plain("two")));
        assertThat(reload("information", "debug").now()).containsExactly("logger.level");
        assertThat(config.get().logger().level()).isEqualTo("DEBUG");
    }

    @Test
    void whatNeedsARestartIsNamedUntilItIsPutBack() {
        Reloaded ofPort = new Reloaded(List.of(), List.of("http_port"));
        assertThat(reload("8123", "8124")).isEqualTo(ofPort);
        assertThat(config.get().httpPort()).isEqualTo(8123);
        assertThat(config.reload()).isEqualTo(ofPort);
        assertThat(reload("{host: zk2}", "{host: zk3}").atNextStart()).containsExactly("http_port", "zookeeper.node");
        text = text.replace("8124", "8123").replace("zk3", "zk2");
        assertThat(config.reload().atNextStart()).isEmpty();
    }

    @Test
    void limitsOfHttpNeedARestartThoughTheyStandInAProfile() {
        assertThat(reload("max_threads: 2", "max_threads: 3").now()).containsExactly("profiles.default.max_threads");
        assertThat(reload("http_send_timeout: 30", "http_send_timeout: 60"))
                .isEqualTo(new Reloaded(List.of(), List.of("profiles.default.http_send_timeout")));
        assertThat(config.get().http().sendTimeout()).hasSeconds(30);
    }

    @Test
    void howLongKafkaTablesGatherABlockNeedsARestart() {
        assertThat(reload("interval_ms: 500", "interval_ms: 900"))
                .isEqualTo(new Reloaded(List.of(), List.of("profiles.default.stream_flush_interval_ms")));
    }

    @Test
    void keysWithoutEffectAreNotNamed() {
        assertThat(reload("listen_backlog: 10", "listen_backlog: 20")).isEqualTo(new Reloaded(List.of(), List.of()));
    }

    @Test
    void aBrokenFileChangesNothing() {
        NodeConfig before = config.get();
        text = text.replace("one", "two").replace("information", "loud");
        assertThatThrownBy(config::reload).isInstanceOf(ConfigException.class)
                .hasMessageContaining("logger.level is 'loud'");
        assertThat(config.get()).isSameAs(before);
    }

    @Test
    void nothingIsFollowedBeforeAllAgree() {
        List<String> followed = new ArrayList<>();
        config.follow(next -> () -> followed.add(next.logger().level()));
        boolean[] agrees = new boolean[1];
        config.follow(next -> {
            if (!agrees[0]) {
                throw new ConfigException("the disk is gone");
            }
            return () -> followed.add("second");
        });
        assertThatThrownBy(() -> reload("information", "debug")).hasMessage("the disk is gone");
        assertThat(followed).isEmpty();
        assertThat(config.get().logger().level()).isEqualTo("INFO");
        agrees[0] = true;
        assertThat(config.reload().now()).containsExactly("logger.level");
        assertThat(followed).containsExactly("DEBUG", "second");
    }
}
