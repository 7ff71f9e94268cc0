package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.configfile.ConfigFiles;
import io.millrace.coordination.loop.Loops;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.server.config.ConfigInForce;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.config.NodeConfigParser;
import io.millrace.server.health.ProcessEnd;
import io.millrace.server.http.FakeQueryService;
import io.millrace.server.login.ConfiguredLogins;
import io.millrace.server.tcp.TcpServer;
import io.millrace.server.tcp.TcpServices;
import io.millrace.server.tcp.WireClient;
import io.millrace.server.wire.Admission;
import io.millrace.server.wire.NativeFrames;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The native protocol of a whole node, packet by packet, and what it shares with HTTP. */
final class NativeProtocolIT {
    private static final String ENDLESS = "SELECT sum(sleepEachRow(0.01)) FROM system.numbers SETTINGS max_block_size = 1";

    @TempDir
    private static Path dir;
    private static TestNode node;
    private WireClient client;

    @BeforeAll
    static void start() throws IOException {
        node = TestNode.alone(dir.resolve("data"), """
                max_concurrent_queries: 1
                profiles: {reading: {readonly: 1}}
                users: {default: {password: ''}, reader: {password: s3cret, profile: reading}}
                """);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static WireClient open() throws IOException {
        return new WireClient(new Socket(InetAddress.getLoopbackAddress(), node.tcpPort()));
    }

    @BeforeEach
    void connect() throws Exception {
        client = open();
        assertThat(client.hello("", "", "")).isEqualTo("hello Millrace 26.7 54460 UTC n1 2");
        awaitNoStatement();
    }

    @AfterEach
    void disconnect() throws IOException {
        client.close();
    }

    private static void awaitNoStatement() throws Exception {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, Duration.ofSeconds(60));
        while (!http("", "SELECT 1").equals("1\n")) {
            assertThat(deadline.sleep(Duration.ofMillis(20))).as("the statement ends").isTrue();
        }
    }

    private static String http(String parameters, String body) throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(HttpRequest
                    .newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + "/?" + parameters))
                    .header("Content-Type", body.startsWith("--b") ? "multipart/form-data; boundary=b" : "text/plain")
                    .POST(HttpRequest.BodyPublishers.ofString(body))
                    .build(), HttpResponse.BodyHandlers.ofString(StandardCharsets.ISO_8859_1)).body();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aResultHasAllItsPackets(NativeFrames.Packing packing) throws IOException {
        client.packing = Optional.of(packing);
        assertThat(client.run(
                "SELECT number % 3 AS k, count() AS c FROM numbers(10) GROUP BY k WITH TOTALS ORDER BY k LIMIT 2 SETTINGS extremes = 1, network_compression_method = '"
                        + packing + "'"))
                .containsExactly("[k UInt8, c UInt64]", "(0,4),(1,3)", "totals (0,10)", "extremes (0,3),(1,4)",
                        "profile 2 of 3", "[]", "events", "end");
        assertThat(client.readRows).isEqualTo(10);
        assertThat(client.rowsToRead).isEqualTo(10);
    }

    @Test
    void aQueryTakesSettingsParametersAndExternalTables() throws IOException {
        client.send(WireClient.queryPacket("SELECT a, {p:String} FROM ext WHERE a NOT IN other", false,
                Map.of("offset", "1"), Map.of("p", "'it\\'s'")));
        client.sendData("ext", "a UInt8", "(1)");
        client.sendData("ext", "a UInt8", "(2)");
        client.sendData("other", "b UInt8", "");
        client.sendEndMark();
        assertThat(client.rest()).contains("(2,'it\\'s')", "profile 1 of 0");
        assertThat(client.run("SELECT * FROM ext")).containsExactly("error 60");
    }

    @Test
    void aQueryWithAWrongSettingIsLogged() throws IOException {
        client.send(WireClient.queryPacket("SELECT 1", false, Map.of("extremes", "maybe"), Map.of()));
        client.sendEndMark();
        assertThat(client.rest()).containsExactly("error 467");
        assertThat(client.run("SELECT type, client_name FROM system.query_log WHERE exception_code = 467"))
                .contains("('ExceptionBeforeStart','wire report')");
    }

    @Test
    void theClientNameOfAQueryReplacesThatOfItsConnection() throws IOException {
        assertThat(client.run("SELECT client_name FROM system.processes WHERE query LIKE '%client_name%'"))
                .contains("('wire report')");
    }

    @Test
    void anInsertAnswersEachBlockAndMakesOnePart() throws IOException {
        client.run("CREATE TABLE sent (a UInt32, b String DEFAULT 'x') ORDER BY a");
        client.sendQuery("INSERT INTO sent FORMAT Native");
        assertThat(client.next()).isEqualTo(
                "columns format version: 1\n2 columns:\n`a` UInt32\n`b` String\tDEFAULT\tCAST('x' AS String)\n");
        assertThat(client.next()).isEqualTo("[a UInt32, b String]");
        client.sendData("", "a UInt32, b String", "(1,'a')");
        assertThat(client.next()).isEqualTo("events");
        client.sendData("", "b Nullable(String), a UInt8", "(NULL,2)");
        assertThat(client.next()).isEqualTo("events");
        client.sendEndMark();
        assertThat(List.of(client.next(), client.next())).containsExactly("events", "end");
        assertThat(client.run("SELECT groupArray((a, b)), uniq(_part) FROM sent")).contains("([(1,'a'),(2,'x')],1)");
        assertThat(client.run("INSERT INTO sent VALUES (3, 'inline')")).endsWith("end");
        assertThat(client.writtenRows).isOne();
    }

    @Test
    void theTableFunctionInputAsksForItsOwnColumns() throws IOException {
        client.run("CREATE TABLE doubled (a UInt32) ORDER BY a");
        client.sendQuery("INSERT INTO doubled SELECT n * 2 FROM input('n UInt16') LIMIT 1 FORMAT Native");
        assertThat(client.next()).isEqualTo("[n UInt16]");
        client.sendData("", "n UInt8", "(21)");
        client.sendData("", "n UInt16", "(5)");
        client.sendEndMark();
        assertThat(client.rest()).endsWith("end");
        assertThat(client.run("SELECT groupArray(a) FROM doubled")).contains("([42])");
    }

    @Test
    void anInsertThatIsCancelledWrongOrCutOffLeavesNothing() throws Exception {
        client.run("CREATE TABLE unsent (a UInt8) ORDER BY a");
        beginInsert();
        client.send(3);
        assertThat(client.rest()).containsExactly("error 394");
        beginInsert();
        client.sendData("", "other UInt8", "(2)");
        client.sendData("", "a UInt8", "(3)");
        client.sendEndMark();
        assertThat(client.rest()).endsWith("error 117");
        beginInsert();
        client.close();
        awaitNoStatement();
        assertThat(http("", "SELECT count() FROM unsent")).isEqualTo("0\n");
    }

    private void beginInsert() throws IOException {
        client.sendQuery("INSERT INTO unsent VALUES");
        assertThat(client.next()).isEqualTo("[a UInt8]");
        client.sendData("", "a UInt8", "(1)");
        assertThat(client.next()).isEqualTo("events");
    }

    @Test
    void aRunningQueryReportsProgressCountsForHttpAndCanBeCancelled() throws Exception {
        client.sendQuery(ENDLESS);
        while (client.readRows == 0) {
            assertThat(client.next()).matches("progress|\\[sum.*");
        }
        assertThat(http("", "SELECT 1")).startsWith("Code: 202.");
        client.send(3);
        assertThat(client.rest()).endsWith("end");
        client.send(4);
        assertThat(client.next()).isEqualTo("pong");
        client.sendQuery(ENDLESS);
        client.next();
        client.close();
        awaitNoStatement();
    }

    @Test
    void aClientThatDoesNotReadHoldsItsQueryUpUntilTheTimeout() throws Exception {
        client.sendQuery("SELECT number FROM system.numbers SETTINGS send_timeout = 0.1");
        assertThat(client.next()).isEqualTo("[number UInt64]");
        awaitNoStatement();
    }

    @Test
    void aSessionOutlivesErrorsIsPrivateAndEndsWhenItsClientStalls() throws Exception {
        client.run("CREATE TEMPORARY TABLE mine AS SELECT 7");
        client.run("USE system");
        assertThat(client.run("SELEKT")).containsExactly("error 62");
        assertThat(client.run("SELECT *, currentDatabase() FROM mine")).contains("(7,'system')");
        assertThat(http("session_id=s", "SELECT * FROM mine")).startsWith("Code: 60.");
        client.run("SET receive_timeout = 0.05");
        client.send(1);
        assertThat(List.of(client.next(), client.next())).containsExactly("error 209", "closed");
    }

    @Test
    void theHandshakeChecksUserAndDatabase() throws IOException {
        try (WireClient wrong = open(); WireClient lost = open(); WireClient reader = open()) {
            assertThat(wrong.hello("", "reader", "guess")).isEqualTo("error 516");
            assertThat(wrong.next()).isEqualTo("closed");
            assertThat(lost.hello("nowhere", "", "")).isEqualTo("error 81");
            reader.hello("system", "reader", "s3cret");
            assertThat(reader.run("SELECT currentUser(), currentDatabase()")).contains("('reader','system')");
            assertThat(reader.run("CREATE DATABASE d")).containsExactly("error 164");
        }
    }

    @Test
    void aDamagedPacketEndsTheConnectionAfterItsError() throws IOException {
        client.send(WireClient.queryPacket("SELECT 1", true, Map.of(), Map.of()));
        byte[] data = WireClient.dataPacket("", WireClient.block("", ""), Optional.of(NativeFrames.Packing.LZ4));
        data[data.length - 1]++;
        client.send(data, new byte[4 << 20]);
        assertThat(List.of(client.next(), client.next())).containsExactly("error 40", "closed");
    }

    @Test
    void aTakenPortStaysClosed() throws IOException {
        // If something else has port 9000, both go without it.
        try (TcpServer _ = server("{display_name: a}"); TcpServer second = server("{display_name: b}")) {
            assertThat(second.ports()).isEmpty();
        }
        try (TcpServer named = server("{tcp_port: " + node.httpPort() + "}")) {
            assertThat(named.ports()).isEmpty();
        }
    }

    @Test
    void aMissingCertificateClosesOnlyTheSecurePort() throws Exception {
        String yaml = "{tcp_port: 0, tcp_port_secure: 0, openSSL: {server: {certificateFile: no.crt, privateKeyFile: no.key}}}";
        Path file = Files.writeString(dir.resolve("secure.yaml"), yaml);
        try (NodeCertificates certificates = NodeCertificates.load(new ConfigInForce(() -> ConfigFiles.load(file)),
                new Loops(Threads.PLATFORM, InstantSource.system(), new ProcessEnd()), Meters.NONE);
                TcpServer server = server(yaml)) {
            assertThat(certificates.server()).isEmpty();
            assertThat(server.ports()).containsOnlyKeys("tcp");
        }
    }

    private static TcpServer server(String yaml) throws IOException {
        NodeConfig other = NodeConfigParser.parse(ConfigFiles.load(Files.writeString(dir.resolve("other.yaml"), yaml)));
        return TcpServer
                .start(new TcpServices(() -> other, ConfiguredLogins.ofThisMachine(), new Admission(other.http()),
                        new FakeQueryService()), Optional.empty(), Meters.NONE);
    }

    @Test
    void httpTakesExternalTablesAsFilesOfAForm() throws Exception {
        String file = "--b\r\nContent-Disposition: form-data; name=\"%s\"; filename=\"f\"\r\n\r\n%s\r\n";
        String form = file.formatted("names", "1,a\n2,b\n") + file.formatted("ids", "2") + "--b--\r\n";
        String query = "query=SELECT+name+FROM+names,ids+WHERE+id=_1&names_structure=id+UInt8,name+String&ids_types=UInt8";
        assertThat(http(query + "&names_format=CSV", form)).isEqualTo("b\n");
        assertThat(http(query, form)).startsWith("Code: 27.").contains("in external table names");
    }

    @Test
    void httpGivesNativeBlocksOfTheClientsRevision() throws Exception {
        String info = "\1\0\2\377\377\377\377\0";
        assertThat(http("client_protocol_version=54460&default_format=Native", "SELECT 7 AS a"))
                .isEqualTo(info + "\1\1\1a\5UInt8\0\7");
        assertThat(http("client_protocol_version=54404", "SELECT toLowCardinality('x') AS a FORMAT Native"))
                .isEqualTo(info + "\1\1\1a\6String\1x");
    }
}
