package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.connection.AnswerLimit;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.network.Selector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node runs only with Millrace's {@code NetworkReceive}, which has the name of a class in Kafka's library. */
final class ClassPathOrderIT {
    @Test
    void aNodeRefusesToStartIfKafkasJarComesFirst(@TempDir Path dir) throws Exception {
        assertThat(AnswerLimit.whyNotEnforced()).as("with the class path of the build").isEmpty();
        Path kafka = Path.of(Selector.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        Path config = Files.writeString(dir.resolve("config.yaml"),
                "{path: data, http_port: 0, interserver_http_port: 0, rpc_port: 0}");
        Path output = dir.resolve("output");
        Process node = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1", "-cp", kafka + File.pathSeparator + System.getProperty("java.class.path"),
                Main.class.getName(), "server", "--config", config.toString())
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(node.waitFor(NodeProcess.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).as("the node has ended")
                    .isTrue();
        } finally {
            node.destroyForcibly().waitFor();
        }
        assertThat(node.exitValue()).isEqualTo(1);
        assertThat(output).content()
                .contains("NetworkReceive was loaded from", kafka.getFileName().toString(),
                        "put the jar millrace-ingest before kafka-clients");
        assertThat(dir.resolve("data")).doesNotExist();
    }
}
