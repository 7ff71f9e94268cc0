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

    @Test
    void autoRunsTheServerOnTheNodesOwnHostIfThereIsOne() {
        String section = "{server_id: auto, node: [{host: a}, {host: b}, {host: c}, {host: c, port: 3181}]}\n";
        assertThat(parse(section + "interserver_http_host: b").ownServer().map(ZooKeeperSection.OwnServer::id))
                .hasValue(2);
        assertThat(parse(section + "interserver_http_host: d").ownServer()).isEmpty();
        assertThatThrownBy(() -> parse(section + "interserver_http_host: c")).hasMessageContaining("2 servers on c");
        assertThatThrownBy(() -> parse(section)).hasMessageContaining("needs interserver_http_host");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "{node: {host: a}, identity: secret}             | user:password",
        "{node: {host: a}, acl: closed}                  | needs zookeeper.identity",
        "{node: {host: a}, acl: shut}                    | open or closed",
        "{node: [{host: a, secure: 1}, {host: b}]}       | all ZooKeeper servers or for none",
        "{node: {host: a}, secure: maybe}                | 1 or 0",
        "{node: [{host: a}, {host: b}], server_id: 3}    | from 1 to 2",
        "{node: {host: a}, server_id: 0}                 | Leave it out on a node that is only a client",
        "{node: {host: a}, server_heap_size: 100000000}  | needs zookeeper.server_id",
        "{node: {host: a, port: 65534}, server_id: 1}    | 65536 is no port",
        "{node: [{host: a}, {host: a, port: 2183}], server_id: 1} | 2183 belongs to another server",
        "{identity: 'a:b'}                               | names no node",
    })
    void refusesWhatMakesNoSense(String yaml, String message) {
        assertThatThrownBy(() -> parse(yaml)).isInstanceOf(ConfigException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("secret");
    }
}
