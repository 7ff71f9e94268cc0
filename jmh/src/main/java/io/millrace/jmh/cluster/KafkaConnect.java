package io.millrace.jmh.cluster;

import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.produce.Topics;
import io.millrace.jmh.measure.JsonObject;
import io.millrace.jmh.measure.MeasuredProcess;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.Wait;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A worker of Kafka Connect with Apache Iceberg's sink, which writes to tables in a directory. Owned by one thread. */
final class KafkaConnect {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
    /** The default of five minutes would be spent waiting. */
    private static final Duration COMMIT_INTERVAL = Duration.ofSeconds(15);

    private final MeasuredProcess process;
    private final HttpClient http;
    private final URI address;
    private final Path lakes;

    private KafkaConnect(MeasuredProcess process, HttpClient http, URI address, Path lakes) {
        this.process = process;
        this.http = http;
        this.address = address;
        this.lakes = lakes;
    }

    /** With the heap and the collector that Kafka's own script gives it. */
    static KafkaConnect start(String bootstrap, Path lakes, Path scratch, Teardown teardown)
            throws IOException, InterruptedException {
        String classPath = PeerLibraries.fetch("jmh/connect/pom.xml", scratch, teardown);
        var _ = Topics.ensure(bootstrap, "control-iceberg", 1);
        URI address = URI.create("http://127.0.0.1:" + freePort());
        Path settings = Files.write(scratch.resolve("worker.properties"), List.of(
                "bootstrap.servers=" + bootstrap,
                "listeners=" + address,
                "offset.storage.file.filename=" + scratch.resolve("offsets"),
                // An idle task looks for the request to commit only so often.
                "offset.flush.interval.ms=5000",
                "key.converter=org.apache.kafka.connect.converters.ByteArrayConverter",
                "value.converter=org.apache.kafka.connect.json.JsonConverter",
                "value.converter.schemas.enable=false"));
        MeasuredProcess process = teardown.add(MeasuredProcess.startSilent("Kafka Connect",
                List.of(MeasuredProcess.java(), "-Xms256M", "-Xmx2G", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20",
                        "-XX:InitiatingHeapOccupancyPercent=35", "-cp", classPath,
                        "org.apache.kafka.connect.cli.ConnectStandalone", settings.toString()),
                Map.of(), scratch.resolve("connect.log")));
        KafkaConnect connect = new KafkaConnect(process, teardown.add(HttpClient.newHttpClient()), address, lakes);
        Wait.until("Kafka Connect has started", START_TIMEOUT, Duration.ofMillis(500), connect::isReady);
        return connect;
    }

    static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    private boolean isReady() throws IOException, InterruptedException {
        demandAlive();
        try {
            return send(request("/health").GET()).statusCode() == 200;
        } catch (ConnectException notListening) {
            return false;
        }
    }

    /** Starts a connector with one task. The table exists. */
    void startSink(String topic, String table) throws IOException, InterruptedException {
        JsonObject settings = new JsonObject()
                .text("connector.class", "org.apache.iceberg.connect.IcebergSinkConnector")
                .text("topics", topic)
                .text("iceberg.tables", table)
                .text("iceberg.catalog.type", "hadoop")
                .text("iceberg.catalog.warehouse", lakes.toString())
                .text("iceberg.control.commit.interval-ms", Long.toString(COMMIT_INTERVAL.toMillis()));
        demand(request("/connectors/" + table + "/config").header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(settings.toString())));
    }

    /** Fails if the worker has ended, or the connector has failed. */
    void demandRunning(String table) throws IOException, InterruptedException {
        demandAlive();
        String status = send(request("/connectors/" + table + "/status").GET()).body();
        if (status.contains("\"FAILED\"")) {
            throw new CommandException("Iceberg's sink has failed: " + status);
        }
    }

    void stopSink(String table) throws IOException, InterruptedException {
        demand(request("/connectors/" + table).DELETE());
    }

    double cpuSeconds() throws IOException {
        return process.usage().cpuSeconds();
    }

    private void demandAlive() throws IOException {
        if (!process.isAlive()) {
            throw new CommandException("Kafka Connect has ended; the end of its log:\n" + process.explain());
        }
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(address.resolve(path)).timeout(START_TIMEOUT);
    }

    private void demand(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = send(request);
        if (response.statusCode() >= 300) {
            throw new CommandException("Kafka Connect refused " + response.request() + ": " + response.body());
        }
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
