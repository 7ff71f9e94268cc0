package io.millrace.server.it.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.server.main.AdminRun;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import io.millrace.server.tcp.WireClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A cluster that cases on rights share: the shards 01 and 02, of the nodes s1r1 and s2r1. Owned by the test's thread. */
final class RightsRig implements AutoCloseable {
    private final ShardedCluster cluster;
    private @Nullable EmbeddedBroker broker;
    private int userCount;

    /** @param keys more configuration of both nodes, in YAML */
    RightsRig(Path directory, String keys) throws IOException, InterruptedException {
        cluster = ShardedCluster.of(directory, "tcp_port: 0\ntest: {failpoints: true}\n" + keys, 1, 1);
    }

    ShardedCluster cluster() {
        return cluster;
    }

    /** Starts with the first case that needs it. */
    EmbeddedBroker broker() throws Exception {
        if (broker == null) {
            broker = new EmbeddedBroker(Map.of());
        }
        return broker;
    }

    /** As {@code default}. Each statement must succeed and answer nothing. */
    void admin(String... statements) throws IOException, InterruptedException {
        cluster.node("s1r1").run(statements);
    }

    /**
     * @param grants such as {@code SELECT(a) ON d.t}, or names of roles
     * @return the name of a new user without a password
     */
    String newUser(String... grants) throws IOException, InterruptedException {
        userCount++;
        String user = "user" + userCount;
        admin("CREATE USER " + user + " IDENTIFIED WITH no_password");
        for (String grant : grants) {
            admin("GRANT " + grant + " TO " + user);
        }
        return user;
    }

    Caller as(String user) {
        return as(user, "s1r1");
    }

    Caller as(String user, String node) {
        return new Caller(user, cluster.node(node));
    }

    /** The answer must be a denial that names this grant. */
    static void denied(String answer, String grant) {
        assertThat(answer).contains("Code: 497", "it's necessary to have the grant " + grant);
    }

    /** A user without a password at the doors of one node. */
    record Caller(String user, TestNode node) {
        /** The rows or the error. */
        String http(String statement) throws IOException, InterruptedException {
            return node.ask("user=" + URLEncoder.encode(user, StandardCharsets.UTF_8), statement);
        }

        /** The packets of the answer, a line each, or the error as HTTP words it. On a connection of its own. */
        String tcp(String statement) throws IOException {
            try (WireClient client = new WireClient(new Socket(InetAddress.getLoopbackAddress(), node.tcpPort()))) {
                assertThat(client.hello("", user, "")).startsWith("hello");
                List<String> packets = client.run(statement);
                return packets.getLast().startsWith("error ")
                        ? packets.getLast().replace("error", "Code:") + ". " + client.errorText
                        : String.join("\n", packets);
            }
        }

        /** @param arguments of {@code millrace admin} */
        AdminRun rpc(String... arguments) {
            return AdminRun.of(node,
                    Stream.concat(Stream.of(arguments), Stream.of("--user", user)).toArray(String[]::new));
        }
    }

    @Override
    public void close() {
        try {
            cluster.close();
        } finally {
            if (broker != null) {
                broker.close();
            }
        }
    }
}
