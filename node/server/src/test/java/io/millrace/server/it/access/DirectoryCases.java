package io.millrace.server.it.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.TestNode;
import io.millrace.server.tcp.WireClient;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.UUID;

/** Users, roles and grants over a cluster. */
record DirectoryCases(RightsRig rig) {

    void changesReachOpenConnectionsOnOtherShards() throws Exception {
        rig.admin("CREATE DATABASE directory", "CREATE TABLE directory.t (a UInt8) ENGINE = Memory",
                "CREATE ROLE directory_reader ON CLUSTER default",
                "GRANT ON CLUSTER default SELECT ON directory.* TO directory_reader");
        String user = rig.newUser("directory_reader");
        String count = "SELECT count() FROM directory.t";
        try (WireClient client = new WireClient(
                new Socket(InetAddress.getLoopbackAddress(), rig.cluster().node("s2r1").tcpPort()))) {
            assertThat(client.hello("", user, "")).startsWith("hello");
            assertThat(client.run(count)).anyMatch(packet -> packet.contains("(0)"));
            rig.admin("DROP ROLE directory_reader");
            assertThat(client.run(count).getLast()).isEqualTo("error 497");
            rig.admin("DROP USER " + user, "CREATE USER " + user, "GRANT SELECT ON directory.* TO " + user);
            assertThat(client.run(count).getLast()).isEqualTo("error 516");
        }
        assertThat(rig.as(user, "s2r1").http(count)).isEqualTo("0");
    }

    void aPolicyIsWrittenOnlyByWhoMayReadWhatItReads() throws Exception {
        rig.admin("CREATE DATABASE policed", "CREATE TABLE policed.secret (a UInt8) ENGINE = Memory");
        RightsRig.Caller author = rig.as(rig.newUser("CREATE ROW POLICY ON policed.t"));
        RightsRig.denied(author.http("CREATE ROW POLICY p ON policed.t USING a IN (SELECT a FROM secret) TO ALL"),
                "SELECT ON policed.secret");
        assertThat(author.http("CREATE ROW POLICY p ON policed.t USING a = {a:UInt8} TO ALL")).contains("Code: 36");
        assertThat(author.http("CREATE ROW POLICY p ON policed.t USING a = 1 TO CURRENT_USER")).isEmpty();
    }

    /** @param data the directory that has those of all nodes and of ZooKeeper */
    void aPasswordIsKeptNowhere(Path data) throws Exception {
        String password = "directory-" + UUID.randomUUID();
        TestNode other = rig.cluster().node("s2r1");
        rig.admin("CREATE USER hashed IDENTIFIED WITH plaintext_password BY '" + password + "'");
        assertThat(other.ask("user=hashed&password=" + password, "SELECT currentUser()")).isEqualTo("hashed");
        assertThat(other.ask("SELECT count() > 0, countIf(value LIKE '%$2a$%') FROM system.zookeeper"
                + " WHERE path = '/ddl/log'")).isEqualTo("1\t0");
        assertThat(isInAFile(data.toFile(), "CREATE USER hashed")).isTrue();
        assertThat(isInAFile(data.toFile(), password)).isFalse();
    }

    private static boolean isInAFile(File place, String text) throws IOException {
        for (File child : Objects.requireNonNullElse(place.listFiles(), new File[0])) {
            if (isInAFile(child, text)) {
                return true;
            }
        }
        try {
            return place.isFile() && Files.readString(place.toPath(), StandardCharsets.ISO_8859_1).contains(text);
        } catch (NoSuchFileException e) {
            return false; // the nodes are running
        }
    }
}
