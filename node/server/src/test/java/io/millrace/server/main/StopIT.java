package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that is told to end, behind a load balancer. */
final class StopIT {
    @TempDir
    private Path dir;

    @Test
    void isNotReadyFirstAndServesOn() throws Exception {
        try (NodeProcess node = new NodeProcess(dir, 256, "shutdown_handover: 3\n");
                HttpClient client = HttpClient.newHttpClient()) {
            assertThat(node.ask("SELECT 1")).isEqualTo("1");
            assertThat(ready(client, node).statusCode()).isEqualTo(200);

            node.process().destroy();
            node.awaitLogged("shutdown_handover");
            assertThat(ready(client, node).statusCode()).isEqualTo(503);
            assertThat(ready(client, node).body()).contains("the node is stopping");
            assertThat(node.ask("SELECT 2")).isEqualTo("2");
            assertThat(node.process().waitFor(NodeProcess.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void makesItsFirstCommitToIcebergWhileItStops() throws Exception {
        try (NodeProcess node = new NodeProcess(dir, 256, "shutdown_handover: 3600\n")) {
            assertThat(node.ask("CREATE TABLE lake (id Int64) ENGINE = IcebergLocal('lake')")).isEmpty();

            node.process().destroy();
            node.awaitLogged("shutdown_handover");
            assertThat(node.ask("INSERT INTO lake VALUES (1)")).isEmpty();
            assertThat(node.ask("SYSTEM FLUSH OUTBOX lake")).isEmpty();
            assertThat(node.log()).content().doesNotContain("<ERROR>");
        }
    }

    @Test
    void hasNobodyToServeWhenItCannotRun() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Files.writeString(Files.createDirectory(dir.resolve("conf.d")).resolve("port.yaml"),
                    "rpc_port: " + taken.getLocalPort());
            try (NodeProcess node = new NodeProcess(dir, 256, "shutdown_handover: 3600\n")) {
                assertThat(node.process().waitFor(NodeProcess.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
                assertThat(node.process().exitValue()).isEqualTo(1);
                assertThat(node.log()).content().contains("cannot start", "Stopped");
            }
        }
    }

    private static HttpResponse<String> ready(HttpClient client, NodeProcess node) throws Exception {
        return client.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.port() + "/ready")).build(),
                BodyHandlers.ofString());
    }
}
