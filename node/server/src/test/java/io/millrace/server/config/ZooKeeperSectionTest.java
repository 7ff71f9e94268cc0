package io.millrace.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigFiles;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ZooKeeperSectionTest {
    private static ZooKeeperSection parse(String yaml) {
        return ZooKeeperSection.parse(ConfigFiles.ofYaml("zookeeper: " + yaml)).orElseThrow();
    }

    @Test
    void whoHasAnIdentityClosesZnodesUnlessToldOtherwise() {
        ZooKeeperSection closed = parse("{node: {host: zk1}, identity: 'millrace:se:cret'}");
        assertThat(closed.identity()).hasValue("millrace:se:cret");
        assertThat(closed.closesZnodes()).isTrue();
        assertThat(closed.toString()).contains("millrace").doesNotContain("cret");
        assertThat(parse("{node: {host: zk1}, identity: 'm:s', acl: open}").closesZnodes()).isFalse();
        assertThat(parse("{node: {host: zk1}}").closesZnodes()).isFalse();
    }

    @Test
    void tlsIsForAllServersOrForNone() {
        assertThat(parse("{node: [{host: a, secure: 1}, {host: b, secure: 1}]}").isSecure()).isTrue();
        assertThat(parse("{node: [{host: a}, {host: b}], secure: true}").isSecure()).isTrue();
        assertThat(parse("{node: [{host: a}, {host: b}]}").isSecure()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "{node: {host: a}, identity: secret}             | user:password",
        "{node: {host: a}, acl: closed}                  | needs zookeeper.identity",
        "{node: {host: a}, acl: shut}                    | open or closed",
        "{node: [{host: a, secure: 1}, {host: b}]}       | all ZooKeeper servers or for none",
        "{node: {host: a}, secure: maybe}                | 1 or 0",
        "{identity: 'a:b'}                               | names no node",
    })
    void refusesWhatMakesNoSense(String yaml, String message) {
        assertThatThrownBy(() -> parse(yaml)).isInstanceOf(ConfigException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("secret");
    }
}
