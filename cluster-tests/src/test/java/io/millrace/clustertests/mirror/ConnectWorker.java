package io.millrace.clustertests.mirror;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.ChildProcess;
import io.millrace.clustertests.process.Testbed;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A Kafka Connect worker with Debezium, and a schema registry for those of its connectors that write Avro. */
final class ConnectWorker {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The settings of a connector's messages, beside those that the manual asks for. */
    enum Encoding {
        JSON_WITH_SCHEMAS, AVRO, JSON_WITHOUT_SCHEMAS, FLAT
    }

    private final Testbed testbed;
    private final ChildProcess process;
    private final String url;
    private final int registryPort;
    /** A worker that runs alone forgets them. */
    private final Map<String, Map<String, String>> connectors = new LinkedHashMap<>();

    /** It is started, and may not answer yet. */
    ConnectWorker(Testbed testbed) throws IOException {
        this(testbed, Programs.require("connect"));
    }

    /** @param libraries the directory of a release of Kafka Connect */
    ConnectWorker(Testbed testbed, Path libraries) throws IOException {
        this.testbed = testbed;
        url = "http://" + Programs.HOST + ":" + testbed.freePort();
        registryPort = testbed.freePort();
        Path properties = Files.writeString(testbed.directory().resolve("connect.properties"), """
                bootstrap.servers=%s
                listeners=%s
                plugin.path=%s
                offset.storage.file.filename=%s
                offset.flush.interval.ms=5000
                key.converter=org.apache.kafka.connect.json.JsonConverter
                value.converter=org.apache.kafka.connect.json.JsonConverter
                """.formatted(testbed.bootstrap(), url, Programs.require("plugins"),
                testbed.directory().resolve("connect.offsets")));
        process = testbed.program("connect", Programs.java(768, "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp",
                libraries + "/*", "org.apache.kafka.connect.cli.ConnectStandalone",
                properties.toString()));
        process.start();
    }

    void startRegistry() throws IOException {
        try (Stream<Path> files = Files.list(Programs.require("registry"))) {
            testbed.program("registry", Programs.java(256, "-Dquarkus.http.host=" + Programs.HOST,
                    "-Dquarkus.http.port=" + registryPort,
                    "-jar",
                    files.map(Path::toString).filter(name -> name.endsWith("-runner.jar")).findFirst().orElseThrow()))
                    .start();
        }
    }

    /** As Millrace asks it. */
    String registry() {
        return "http://" + Programs.HOST + ":" + registryPort + "/apis/ccompat/v6";
    }

    /** @param more further settings */
    void start(String name, SourceDatabase source, Encoding encoding, Map<String, String> more)
            throws InterruptedException {
        Map<String, String> settings = new TreeMap<>(source.connector(name));
        settings.putAll(
                Map.of("topic.prefix", name, "skipped.operations", "none", "topic.creation.default.partitions", "3",
                        "topic.creation.default.replication.factor", "1"));
        Map<String, String> converter = switch (encoding) {
            case JSON_WITH_SCHEMAS, FLAT -> json(true);
            case JSON_WITHOUT_SCHEMAS -> json(false);
            case AVRO -> Map.of("", "io.apicurio.registry.utils.converter.AvroConverter", ".apicurio.registry.url",
                    registry().replace("ccompat/v6", "registry/v2"), ".apicurio.registry.auto-register", "true",
                    ".apicurio.registry.as-confluent", "true", ".apicurio.registry.use-id", "contentId",
                    ".apicurio.registry.headers.enabled", "false");
        };
        converter.forEach((ending, value) -> Stream.of("key", "value")
                .forEach(part -> settings.put(part + ".converter" + ending, value)));
        if (encoding == Encoding.AVRO) {
            settings.putAll(Map.of("schema.name.adjustment.mode", "avro", "field.name.adjustment.mode", "avro"));
            Await.until("the registry answers", Programs.TIMEOUT,
                    () -> send("GET", registry() + "/subjects", "").statusCode() == 200);
        } else if (encoding == Encoding.FLAT) {
            settings.putAll(Map.of("transforms", "unwrap", "transforms.unwrap.type",
                    "io.debezium.transforms.ExtractNewRecordState",
                    "transforms.unwrap.replace.null.with.default", "false"));
        }
        settings.putAll(more);
        start(name, settings);
    }

    /** Starts a connector with exactly these settings. */
    void start(String name, Map<String, String> settings) throws InterruptedException {
        connectors.put(name, settings);
        put(name);
    }

    private static Map<String, String> json(boolean hasSchemas) {
        return Map.of("", "org.apache.kafka.connect.json.JsonConverter", ".schemas.enable",
                Boolean.toString(hasSchemas),
                ".replace.null.with.default", "false");
    }

    private void put(String name) throws InterruptedException {
        request("PUT", name + "/config", JSON.valueToTree(connectors.get(name)).toString());
    }

    private void request(String method, String path, String body) throws InterruptedException {
        Await.nothingWrong("Kafka Connect takes " + method + " " + path, Programs.TIMEOUT, () -> {
            HttpResponse<String> answer = send(method, url + "/connectors/" + path, body);
            return Optional.of(answer.body()).filter(_ -> answer.statusCode() >= 300);
        });
    }

    private static HttpResponse<String> send(String method, String address, String body)
            throws IOException, InterruptedException {
        try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return http.send(HttpRequest.newBuilder(URI.create(address))
                    .timeout(Programs.TIMEOUT)
                    .header("Content-Type", "application/json")
                    .method(method, HttpRequest.BodyPublishers.ofString(body))
                    .build(), HttpResponse.BodyHandlers.ofString());
        }
    }

    /** With SIGKILL, so that it sends again what it has sent since it last stored its offsets. */
    void kill() throws InterruptedException {
        process.kill();
    }

    void restart() throws IOException, InterruptedException {
        process.start();
        for (String name : connectors.keySet()) {
            put(name);
        }
    }

    /** With {@link #resume}, the manual's steps for a new snapshot. */
    void stopAndForgetOffsets() throws InterruptedException {
        for (String name : connectors.keySet()) {
            request("PUT", name + "/stop", "");
            request("DELETE", name + "/offsets", "");
        }
    }

    /** The connectors stay connected to their sources, and send nothing until {@link #resume}. */
    void pause() throws InterruptedException {
        for (String name : connectors.keySet()) {
            request("PUT", name + "/pause", "");
            Await.until(name + " is paused", Programs.TIMEOUT,
                    () -> !send("GET", url + "/connectors/" + name + "/status", "").body().contains("RUNNING"));
        }
    }

    void resume() throws InterruptedException {
        for (String name : connectors.keySet()) {
            request("PUT", name + "/resume", "");
        }
    }
}
