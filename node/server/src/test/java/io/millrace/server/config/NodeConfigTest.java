package io.millrace.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigFiles;
import io.millrace.api.configfile.ConfigNode;
import io.millrace.catalog.access.credential.Password;
import io.millrace.server.main.ServerCommand;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.storage.replica.MaintenanceLimits;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class NodeConfigTest extends ConfigFixture {
    @Test
    void anOverlayWithoutAnElementLeavesTheConfigurationAsItIs(@org.junit.jupiter.api.io.TempDir java.nio.file.Path dir)
            throws java.io.IOException {
        java.nio.file.Files.writeString(dir.resolve("config.yaml"), "http_port: 4711\n");
        java.nio.file.Files.createDirectories(dir.resolve("conf.d"));
        java.nio.file.Files.writeString(dir.resolve("conf.d/empty.yaml"), "# nothing yet\n");
        java.nio.file.Files.writeString(dir.resolve("conf.d/empty.xml"), "<clickhouse><!-- nothing --></clickhouse>");
        assertThat(NodeConfigParser.parse(ConfigFiles.load(dir.resolve("config.yaml"))).httpPort()).isEqualTo(4711);
    }

    @Test
    void failpointsAreOffUnlessTheConfigurationSaysTest() {
        assertThat(parse("").test()).isEqualTo(NodeConfig.Test.NONE);
        assertThat(parse("<test><failpoints>true</failpoints><arm>a=halt</arm><arm>b=error</arm></test>").test())
                .isEqualTo(new NodeConfig.Test(true, List.of("a=halt", "b=error"), MaintenanceLimits.DEFAULT,
                        Long.MAX_VALUE));
        assertThat(parse("<test><kept_entries>7</kept_entries><max_hashes>9</max_hashes>"
                + "<chore_interval_ms>50</chore_interval_ms></test>").test().maintenance())
                .isEqualTo(new MaintenanceLimits(Duration.ofMillis(50), 7, 9));
        refused("<test><failpoints>yes</failpoints></test>", "test.failpoints", "yes");
        refused("<test><arm>a=halt</arm></test>", "test.arm", "test.failpoints");
        refused("<test><failpoint>true</failpoint></test>", "test.failpoint", "failpoints");
    }

    @Test
    void anEmptyConfigurationIsALocalNodeWithItsOwnZooKeeper() {
        NodeConfig config = parse("<display_name>n1</display_name>");
        assertThat(config.nodeName()).isEqualTo("n1");
        assertThat(config.listenHost()).isEqualTo("127.0.0.1");
        assertThat(config.advertisedHost()).isEqualTo("127.0.0.1");
        assertThat(config.httpPort()).isEqualTo(8123);
        assertThat(config.transferPort()).isEqualTo(9009);
        assertThat(config.zooKeeper()).isNull();
        assertThat(config.macros()).isEqualTo(Map.of("shard", "01", "replica", "n1"));
        assertThat(config.users()).isEqualTo(Map.of("default", HERE_ONLY));
        assertThat(config.zone()).isEqualTo(ZoneId.of("UTC"));
        assertThat(config.logger()).isEqualTo(new NodeConfig.Logger("INFO", null));
        assertThat(config.ddlTimeout()).isEqualTo(Duration.ofMinutes(3));
        assertThat(config.path()).isAbsolute();
    }

    private static final String WHOLE_XML = """
            <clickhouse>
              <!-- a comment -->
              <display_name>n2</display_name>
              <path>/var/lib/millrace</path>
              <listen_host>0.0.0.0</listen_host>
              <interserver_http_host>n2.example</interserver_http_host>
              <http_port>8124</http_port>
              <interserver_http_port>0</interserver_http_port>
              <rpc_port> 9101 </rpc_port>
              <timezone>Europe/Berlin</timezone>
              <logger><level>debug</level><log>/var/log/millrace.log</log></logger>
              <macros><shard>02</shard><replica>r2</replica><extra>x</extra></macros>
              <zookeeper>
                <node><host>zk1</host><port>2182</port></node>
                <node><host>zk2</host></node>
                <root>/m</root>
                <session_timeout_ms>15000</session_timeout_ms>
              </zookeeper>
              <profiles><default><max_block_size>007</max_block_size></default></profiles>
              <users><default><password>s3cret</password></default><reader><password></password></reader></users>
              <distributed_ddl><task_timeout>5</task_timeout></distributed_ddl>
              <kafka><debug>cgrp</debug></kafka>
            </clickhouse>
            """;

    private static final String WHOLE_YAML = """
            display_name: n2
            path: /var/lib/millrace
            listen_host: 0.0.0.0
            interserver_http_host: n2.example
            http_port: 8124
            interserver_http_port: 0
            rpc_port: 9101
            timezone: Europe/Berlin
            logger: {level: debug, log: /var/log/millrace.log}
            macros: {shard: '02', replica: r2, extra: x}
            zookeeper:
              node:
                - {host: zk1, port: 2182}
                - {host: zk2}
              root: /m
              session_timeout_ms: 15000
            profiles: {default: {max_block_size: '007'}}
            users: {default: {password: s3cret}, reader: {password: ''}}
            distributed_ddl: {task_timeout: 5}
            kafka: {debug: cgrp}
            """;

    @ParameterizedTest
    @CsvSource({"config.xml", "config.yaml", "config.yml"})
    void readsEveryKeyFromXmlAndYaml(String name) {
        NodeConfig config = NodeConfigParser
                .parse(ConfigFiles.load(write(name, name.endsWith("xml") ? WHOLE_XML : WHOLE_YAML)));
        assertThat(config.nodeName()).isEqualTo("n2");
        assertThat(config.path()).isEqualTo(Path.of("/var/lib/millrace"));
        assertThat(config.listenHost()).isEqualTo("0.0.0.0");
        assertThat(config.advertisedHost()).isEqualTo("n2.example");
        assertThat(List.of(config.httpPort(), config.transferPort(), config.rpcPort())).containsExactly(8124, 0, 9101);
        assertThat(config.zone()).isEqualTo(ZoneId.of("Europe/Berlin"));
        assertThat(config.logger()).isEqualTo(new NodeConfig.Logger("DEBUG", Path.of("/var/log/millrace.log")));
        assertThat(config.macros()).isEqualTo(Map.of("shard", "02", "replica", "r2", "extra", "x"));
        assertThat(config.zooKeeper())
                .isEqualTo(zooKeeper("zk1:2182", "zk2:2181"));
        assertThat(config.profile().texts()).isEqualTo(Map.of("max_block_size", "7"));
        assertThat(config.users()).isEqualTo(Map.of("default", new User(Password.plain("s3cret")), "reader",
                new User(Password.NONE)));
        assertThat(config.ddlTimeout()).isEqualTo(Duration.ofSeconds(5));
        assertThat(config.kafka().at("debug")).isEqualTo("cgrp");
        assertThat(config.toString()).doesNotContain("s3cret");
    }

    @Test
    void aKeyThatYamlHasTwiceIsToldOfOnce() {
        Path file = write("twice.yaml", """
                logger: {level: debug}
                macros:
                  shard: a
                  shard: b
                logger: {level: error}
                """);
        assertThat(ServerCommand.check(file)).containsExactly(
                "the key logger in line 1 of " + file
                        + " has no effect, because line 5 has it again. Join them under one key",
                "the key shard in line 3 of " + file
                        + " has no effect, because line 4 has it again. Join them under one key");
    }

    @Test
    void aValueInYamlIsItsTextAsWritten() {
        ConfigNode config = ConfigFiles.load(write("values.yaml", """
                shard: 01
                hex: 0x1F
                ratio: 1.50
                truth: yes
                quoted: '~'
                nothing: ~
                absent:
                twice: a
                twice: b
                list: [1, {deep: 2}, [3]]
                base: &base {port: 5}
                copy: *base
                """));
        assertThat(List.of(config.at("shard"), config.at("hex"), config.at("ratio"), config.at("truth"),
                config.at("quoted"), config.at("nothing"), config.at("absent")))
                .containsExactly("01", "0x1F", "1.50", "yes", "~", "", "");
        assertThat(config.all("twice")).extracting(ConfigNode::text).containsExactly("b");
        assertThat(config.all("list")).extracting(ConfigNode::text).containsExactly("1", "", "3");
        assertThat(config.child("copy").orElseThrow().at("port")).isEqualTo("5");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a: &a {b: *a}", "a: &a [*a]", "? [k]\n: v", "a: 1\n---\nb: 2", "a: *missing"})
    void refusesYamlThatIsNoConfiguration(String text) {
        assertThatThrownBy(() -> ConfigFiles.load(write("odd.yaml", text))).isInstanceOf(ConfigException.class)
                .hasMessageContaining("odd.yaml cannot be parsed");
    }

    @Test
    void overlaysAreLaidOverInOrderOfName() {
        Path main = write("config.xml", WHOLE_XML);
        write("conf.d/20-ports.yaml", "http_port: 1");
        write("conf.d/10-ports.xml", "<clickhouse><http_port>2</http_port><rpc_port>3</rpc_port></clickhouse>");
        write("conf.d/zookeeper.xml",
                "<clickhouse><zookeeper><node><host>other</host></node></zookeeper></clickhouse>");
        write("conf.d/users.xml", "<clickhouse><users><extra><password>p</password></extra></users></clickhouse>");
        write("conf.d/ignored.txt", "not a configuration");
        write("config.d/99-last.xml", "<millrace><interserver_http_port>4</interserver_http_port></millrace>");
        NodeConfig config = NodeConfigParser.parse(ConfigFiles.load(main));
        assertThat(List.of(config.httpPort(), config.rpcPort(), config.transferPort())).containsExactly(1, 3, 4);
        assertThat(config.zooKeeper()).isEqualTo(
                zooKeeper("other:2181"));
        assertThat(config.users()).containsOnlyKeys("default", "reader", "extra");
    }

    @Test
    void takesTextFromTheEnvironment() {
        String path = System.getenv("PATH");
        NodeConfig config = parse("<users><default><password from_env=\"PATH\"/></default></users>");
        assertThat(config.users()).isEqualTo(Map.of("default", new User(Password.plain(path))));
        refused("<path from_env=\"SURELY_NOT_SET_X7\"/>", "<path>", "SURELY_NOT_SET_X7", "is not set");
        refused("<path from_zk=\"/path\"/>", "attribute from_zk of <path> is not supported");
    }

    @Test
    void takesTextFromFilesBesideIt() {
        write("secrets/password", "s3cret\n");
        write("secrets/empty", "\n");
        Map<String, User> expected = Map.of("default", new User(Password.plain("s3cret")));
        assertThat(parse("<users><default><password from_file=\"secrets/password\"/></default></users>").users())
                .isEqualTo(expected);
        refused("<path from_file='secrets/none'/>", "<path>", "secrets/none", "cannot be read");
        refused("<users><default><password from_file='secrets/empty'/></default></users>", "secrets/empty", "is empty");
    }

    /** As ClickHouse reads them. */
    @Test
    void yamlHasAttributesToo() {
        write("secret", "s3cret\n");
        write("substitutes.yaml", "members: {ip: '::1'}");
        ConfigNode config = ConfigFiles.load(write("attributes.yaml", """
                include_from: substitutes.yaml
                kafka:
                  sasl_password: {"@from_file": secret}
                  sasl_username: {"@from_env": PATH}
                  debug: {"@id": 7, "#text": all}
                networks: {"@incl": members}
                nobody: {"@incl": nothing, "@optional": true}
                list: [{"@from_file": secret}, b]
                """));
        assertThat(config.at("kafka.sasl_password")).isEqualTo("s3cret");
        assertThat(config.at("kafka.sasl_username")).isEqualTo(System.getenv("PATH"));
        assertThat(config.at("kafka.debug")).isEqualTo("all");
        assertThat(config.at("networks.ip")).isEqualTo("::1");
        assertThat(config.child("nobody")).isEmpty();
        assertThat(config.all("list")).extracting(ConfigNode::text).containsExactly("s3cret", "b");
        assertThatThrownBy(() -> ConfigFiles.load(write("odd.yaml", "path: {'@from_zk': /path}")))
                .hasMessageContaining("attribute from_zk of <path> is not supported");
        write("conf.d/later.yaml", "{kafka: {'@remove': 1}, list: {'@replace': 1, '#text': c}}");
        ConfigNode changed = ConfigFiles.load(write("attributes2.yaml", "{kafka: {debug: all}, list: {a: 1}}"));
        assertThat(changed.child("kafka")).isEmpty();
        assertThat(changed.at("list")).isEqualTo("c");
    }

    /** Messages go to logs, and from there anywhere. */
    @Test
    void aFileThatCannotBeParsedIsNotQuoted() {
        for (String text : List.of("password: 's3cret", "password: *s3cret", "password: &p \"s3cret",
                "a: &a [s3cret, *a]",
                "{password: s3cret")) {
            assertThatThrownBy(() -> ConfigFiles.load(write("secret.yaml", text))).isInstanceOf(ConfigException.class)
                    .hasMessageContainingAll("secret.yaml cannot be parsed", "line 1")
                    .hasMessageNotContaining("3cret");
        }
        for (String text : List.of("s&3cret", "s&3cret;")) {
            assertThatThrownBy(() -> parse("<users><u><password>" + text + "</password></u></users>"))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContainingAll("config.xml cannot be parsed", "line 1", "write & as &amp;")
                    .hasMessageNotContaining("3cret");
        }
        assertThat(ConfigFiles.load(write("secret2.yaml", "password: s3cret")).toString()).doesNotContain("3cret");
    }

    /** ClickHouse's own files, shortened: every kind of key and attribute that they have. */
    @Test
    void aPasswordThatIsNotAmongTheSubstitutesIsNoEmptyOne() {
        for (String protection : List.of("<password incl='secret'/>", "<password incl='secret'> </password>",
                "<password_sha256_hex incl='secret' optional='true'/>",
                "<password>x</password><networks incl='home'/>")) {
            Path main = write("config.xml",
                    "<clickhouse><users><reader>" + protection + "</reader></users></clickhouse>");
            assertThatThrownBy(() -> NodeConfigParser.parse(ConfigFiles.load(main)))
                    .as(protection)
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("refers to the substitution");
        }
    }

    @Test
    void theUsualSubstitutesMatterOnlyToThoseWhoWantOne() {
        Path usual = write("metrika.xml", "<clickhouse><macros><shard color='red'>07</shard></macros></clickhouse>");
        Path plain = write("config.xml", "<clickhouse><http_port>1</http_port></clickhouse>");
        assertThat(ConfigFiles.load(plain, usual).value("http_port")).contains("1");
        Path wanting = write("other.xml", "<clickhouse><macros incl='macros'/></clickhouse>");
        assertThatThrownBy(() -> ConfigFiles.load(wanting, usual)).isInstanceOf(ConfigException.class)
                .hasMessageContaining("color");
    }

    @Test
    void takesTheFilesOfClickHouse() {
        Path main = write("config.xml", """
                <clickhouse>
                  <logger><level>trace</level><log>/var/log/ch/server.log</log><size>1000M</size><count>10</count></logger>
                  <http_port>8123</http_port>
                  <tcp_port>9000</tcp_port>
                  <listen_host>::</listen_host>
                  <listen_host>0.0.0.0</listen_host>
                  <interserver_http_host>n</interserver_http_host>
                  <display_name>n</display_name>
                  <path>/var/lib/clickhouse/</path>
                  <user_directories>
                    <users_xml><path>users.xml</path></users_xml>
                    <local_directory><path>/var/lib/clickhouse/access/</path></local_directory>
                  </user_directories>
                  <remote_servers incl="remote" optional="true"/>
                  <zookeeper incl="zookeeper-servers" optional="true"/>
                  <include_from>substitutes.xml</include_from>
                  <macros incl="macros"/>
                  <query_log><database>system</database><table>query_log</table></query_log>
                  <distributed_ddl><path>/clickhouse/task_queue/ddl</path></distributed_ddl>
                  <![CDATA[ a remark ]]>
                </clickhouse>
                """);
        write("substitutes.xml", "<clickhouse><macros><shard>07</shard></macros></clickhouse>");
        write("users.xml", """
                <clickhouse>
                  <profiles>
                    <default><max_block_size>100</max_block_size></default>
                    <readonly><readonly>1</readonly></readonly>
                  </profiles>
                  <users>
                    <default>
                      <password></password><networks><ip>::/0</ip></networks><profile>default</profile><quota>default</quota>
                    </default>
                  </users>
                  <quotas><default><interval><duration>3600</duration><queries>0</queries></interval></default></quotas>
                </clickhouse>
                """);
        write("users.d/reader.xml", """
                <clickhouse><users>
                  <default remove="remove"/>
                  <reader><networks replace="replace"><ip>10.0.0.0/8</ip><ip>::1</ip></networks><profile>readonly</profile>
                    <password_sha256_hex>65E84BE33532FB784C48129675F9EFF3A682B27168C0EA744B2CF58EE02337C5</password_sha256_hex>
                  </reader>
                </users></clickhouse>
                """);
        ConfigNode root = ConfigFiles.load(main);
        NodeConfig config = NodeConfigParser.parse(root);
        assertThat(config.listenHost()).isEqualTo("0.0.0.0");
        assertThat(config.macros()).containsEntry("shard", "07");
        assertThat(config.zooKeeper()).isNull();
        assertThat(config.profile().texts()).isEqualTo(Map.of("max_block_size", "100"));
        assertThat(config.users()).containsOnlyKeys("reader");
        User reader = config.users().get("reader");
        assertThat(reader.settings().get(QuerySettings.READONLY)).isPositive();
        assertThat(reader.password().matches("qwerty")).isTrue();
        assertThat(reader.password().matches("qwertz")).isFalse();
        assertThat(List.of("10.1.2.3", "::1", "11.0.0.1", "127.0.0.1"))
                .filteredOn(from -> reader.networks().contains(InetAddress.ofLiteral(from)))
                .containsExactly("10.1.2.3", "::1");
        assertThat(ConfigKeys.withoutEffect(root)).containsExactly("quotas",
                "user_directories.local_directory", "query_log", "distributed_ddl.path");
    }

    @Test
    void refusesAListAsAConfiguration() {
        assertThatThrownBy(() -> ConfigFiles.load(write("list.yaml", "- http_port: 1\n- path: x\n")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("list.yaml", "keys and their values", "not be a list");
        assertThatThrownBy(() -> ConfigFiles.load(write("word.yaml", "http_port 1")))
                .hasMessageContaining("single value");
    }

    @Test
    void aNameWithoutSuffixMayHoldXmlOrYaml() {
        assertThat(ConfigFiles.load(write("node1", "http_port: 5")).at("http_port")).isEqualTo("5");
        assertThat(ConfigFiles.load(write("node2.conf", "\n<clickhouse><http_port>6</http_port></clickhouse>"))
                .at("http_port")).isEqualTo("6");
        assertThatThrownBy(() -> ConfigFiles.load(dir)).isInstanceOf(ConfigException.class)
                .hasMessageContaining("is a directory");
    }

    @Test
    void refusesUnknownKeysWithTheNearest() {
        refused("<htp_port>1</htp_port>", "Unknown configuration key htp_port; did you mean http_port",
                "Correct or remove it.");
        refused("<logger><levle>debug</levle></logger>", "Unknown configuration key logger.levle; did you mean level?");
        refused("<zookeeper><node><hostname>x</hostname></node></zookeeper>", "zookeeper.node.hostname");
        refused("<users><u><passwd>x</passwd></u></users>", "users.u.passwd");
        refused("<tcp_prot>9000</tcp_prot>", "Unknown configuration key tcp_prot; did you mean tcp_port");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"<http_port>80000</http_port>|http_port is 80000, but must be from 0 to 65535",
        "<http_port>x</http_port>|http_port is 'x', but must be a whole number from 0 to 65535",
        "<rpc_port>-1</rpc_port>|rpc_port is -1, but must be from 0 to 65535",
        "<block_cache_size>1</block_cache_size>|block_cache_size is 1, but must be from 1048576",
        "<logger><level>loud</level></logger>|logger.level is 'loud', but must be one of none, fatal",
        "<timezone>Mars/Base</timezone>|timezone is 'Mars/Base', which is not a known time zone",
        "<display_name>a b</display_name>|display_name is 'a b', but a node's name may only have",
        "<zookeeper></zookeeper>|The zookeeper section names no node",
        "<zookeeper><node><port>1</port></node></zookeeper>|zookeeper.node has no host",
        "<zookeeper><node><host>h</host><port>0</port></node></zookeeper>|zookeeper.node.port is 0",
        "<zookeeper><node><host>h</host></node><root>m/</root></zookeeper>|zookeeper.root is 'm/', but must start with",
        "<distributed_ddl><task_timeout>0</task_timeout></distributed_ddl>|distributed_ddl.task_timeout is 0"})
    void refusesBadValuesWithASentence(String xml, String message) {
        refused(xml, message);
    }

    @Test
    void saysWhichFileCannotBeReadAndWhere() {
        assertThatThrownBy(() -> ConfigFiles.load(dir.resolve("none.xml"))).isInstanceOf(ConfigException.class)
                .hasMessageContaining("none.xml does not exist");
        assertThatThrownBy(() -> ConfigFiles.load(write("broken.xml", "<clickhouse><path></clickhouse>")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("broken.xml cannot be parsed", "path");
        assertThatThrownBy(() -> ConfigFiles.load(write("broken.yaml", "a: [1\nb: 2")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("broken.yaml cannot be parsed");
        assertThatThrownBy(() -> ConfigFiles.load(write("other.xml", "<config/>"))).isInstanceOf(ConfigException.class)
                .hasMessageContaining("must have <clickhouse> as its root, not <config>");
        assertThatThrownBy(() -> ConfigFiles.load(write("xxe.xml",
                "<!DOCTYPE clickhouse [<!ENTITY x SYSTEM \"file:///etc/passwd\">]><clickhouse><path>&x;</path></clickhouse>")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("DOCTYPE");
        assertThat(NodeConfigParser.parse(ConfigFiles.load(write("empty.yaml", "display_name: e"))).nodeName())
                .isEqualTo("e");
    }

    @Test
    void anEmptyYamlFileIsAnEmptyConfiguration() {
        assertThat(ConfigFiles.load(write("empty.yaml", ""))).isEqualTo(ConfigNode.empty("clickhouse"));
    }

    private static ZooKeeperSection zooKeeper(String... servers) {
        return new ZooKeeperSection(List.of(servers), "/m", Duration.ofSeconds(15), Optional.empty(), false, false,
                Optional.empty());
    }
}
