package io.millrace.deploy.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.configfile.ConfigFiles;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.config.NodeConfigParser;
import io.millrace.server.config.ZooKeeperSection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalLayoutTest {
    @TempDir
    Path directory;

    @Test
    void aNodeUnderstandsTheConfigurationWrittenForIt() throws IOException {
        Path home = directory.resolve("a \"quoted\" \\ directory");
        LocalLayout layout = new LocalLayout(home, Path.of("java"), "x.jar");
        Path file = layout.writeConfig("node2", "03", 8124, 9101, 9010, 2181, 6_000,
                "kafka:\n  session_timeout_ms: 6000\n");
        NodeConfig config = NodeConfigParser.parse(ConfigFiles.load(file));
        assertThat(config.nodeName()).isEqualTo("node2");
        assertThat(config.path()).isEqualTo(home.resolve("node2").resolve("data"));
        assertThat(config.listenHost()).isEqualTo("127.0.0.1");
        assertThat(config.advertisedHost()).isEqualTo("127.0.0.1");
        assertThat(List.of(config.httpPort(), config.rpcPort(), config.transferPort())).containsExactly(8124, 9101,
                9010);
        assertThat(config.zooKeeper())
                .isEqualTo(new ZooKeeperSection(List.of("127.0.0.1:2181"), "/millrace", Duration.ofSeconds(6),
                        Optional.empty(), false, false, Optional.empty()));
        assertThat(config.macros()).containsEntry("shard", "03").containsEntry("replica", "node2");
        assertThat(config.kafka().value("session_timeout_ms")).contains("6000");
        assertThat(config.logger().file()).isEqualTo(home.resolve("logs").resolve("node2.log"));
    }

    @Test
    void aNodeUnderstandsTheDistributionsConfiguration() {
        NodeConfig config = NodeConfigParser
                .parse(ConfigFiles.load(Path.of("src", "main", "conf", "config.yaml").toAbsolutePath()));
        assertThat(config.httpPort()).isEqualTo(8123);
        assertThat(config.zooKeeper()).isNull();
    }

    @Test
    void aNodeRunsWithTheStartScriptsOptions() throws IOException {
        String script = Files.readString(Path.of("..", "millrace"));
        int from = script.indexOf("\nserver)\n");
        String ofServers = script.substring(from, script.indexOf("\n    ;;", from))
                .replaceAll("(?m)^ *\\*.*;;$", ""); // without the collectors that it looks for in MILLRACE_JAVA_OPTS
        List<String> expected = Pattern.compile("-XX:[\\w+:=]+")
                .matcher(ofServers)
                .results()
                .map(MatchResult::group)
                .filter(option -> !option.matches(".*(G1|Parallel)GC")) // for larger heaps
                .toList();
        assertThat(expected).contains("-XX:+UseSerialGC", "-XX:+UseTransparentHugePages").hasSizeGreaterThan(6);
        // Without it a statement's loop over a large array stops the whole JVM for as long as it takes.
        assertThat(expected).contains("-XX:+UseCountedLoopSafepoints");
        List<String> command = new LocalLayout(directory, Path.of("java"), "x.jar")
                .command(512, List.of(), LocalLayout.NODE_MAIN, List.of());
        assertThat(command).containsAll(HugePages.options().isEmpty()
                ? expected.stream().filter(option -> !option.equals("-XX:+UseTransparentHugePages")).toList()
                : expected);
    }

    @Test
    void smallHeapsGetTheSerialCollector() {
        LocalLayout layout = new LocalLayout(directory, Path.of("java"), "x.jar");
        assertThat(layout.command(512, List.of("-Da=b"), "Main", List.of("server")))
                .contains("-Xmx512m", "-XX:+UseSerialGC", "-Da=b")
                .endsWith("-cp", "x.jar", "io.millrace.deploy.local.Supervised", "Main", "server");
        assertThat(layout.command(4096, List.of(), "Main", List.of())).contains("-XX:+UseParallelGC");
        assertThat(layout.command(16384, List.of(), "Main", List.of())).contains("-XX:+UseG1GC");
    }
}
