package io.millrace.jmh.measure;

import io.millrace.deploy.cli.CommandException;
import io.millrace.storage.s3.S3Address;
import io.millrace.storage.s3.S3Limits;
import io.millrace.storage.s3.S3Login;
import io.millrace.storage.s3.S3Options;
import io.millrace.storage.s3.S3Store;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * An empty bucket in a SeaweedFS of its own, on loopback. It takes requests without a signature.
 *
 * @param url without a slash at the end
 */
public record LocalBucket(String url) {
    private static final List<String> PORTS = List.of("s3.port", "s3.port.grpc", "master.port", "master.port.grpc",
            "volume.port", "volume.port.grpc", "filer.port", "filer.port.grpc");

    /** Returns when it serves; {@code teardown} ends it. */
    public static LocalBucket start(Path directory, Teardown teardown) throws IOException, InterruptedException {
        Files.writeString(directory.resolve("s3.json"), """
                {"identities": [{"name": "anonymous", "actions": ["Admin", "Read", "Write", "List"]}]}""");
        // It runs in its directory, since the path of a socket must be short. By default it listens on the outer address and reports its use.
        List<String> command = new ArrayList<>(List.of("sh", "-c", "cd \"$0\" && exec \"$@\"", directory.toString(),
                program().toString(), "server", "-dir=.", "-ip=127.0.0.1", "-ip.bind=127.0.0.1",
                "-master.telemetry=false", "-master.peers=none", "-filer.localSocket=filer.sock",
                "-s3.localSocket=s3.sock", "-master.volumeSizeLimitMB=1024", "-volume.max=100",
                "-volume.preStopSeconds=0", "-s3", "-s3.config=s3.json", "-s3.port.iceberg=0"));
        List<Integer> ports = freePorts();
        for (int i = 0; i < PORTS.size(); i++) {
            command.add("-" + PORTS.get(i) + "=" + ports.get(i));
        }
        MeasuredProcess process = MeasuredProcess.startSilent("SeaweedFS", command, Map.of(),
                directory.resolve("weed.log"));
        var _ = teardown.<AutoCloseable> add(process::kill);
        LocalBucket bucket = new LocalBucket("http://127.0.0.1:" + ports.getFirst() + "/bucket");
        try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            FreshNode.await("SeaweedFS", () -> {
                if (!process.isAlive()) {
                    throw new CommandException("SeaweedFS ended while starting:\n" + process.explain());
                }
                return bucket.create(http);
            });
        }
        return bucket;
    }

    private static Path program() {
        return Stream
                .concat(Stream.of("target/seaweedfs/bin"), Stream.of(System.getenv("PATH").split(File.pathSeparator)))
                .map(folder -> Path.of(folder, "weed").toAbsolutePath())
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(
                        () -> new CommandException("SeaweedFS is missing: run cluster-tests/run install-seaweedfs"));
    }

    private static List<Integer> freePorts() throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        try {
            while (sockets.size() < PORTS.size()) {
                sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
            }
            return sockets.stream().map(ServerSocket::getLocalPort).toList();
        } finally {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
        }
    }

    private boolean create(HttpClient http) throws InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .timeout(Duration.ofSeconds(10))
                .PUT(HttpRequest.BodyPublishers.noBody())
                .build();
        try {
            int status = http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
            return status == 200 || status == 409; // 409 if an earlier answer was lost
        } catch (IOException notYet) {
            return false;
        }
    }

    /** A node's configuration with the storage policy {@code tiers}, whose volume {@code cold} is here. */
    public String storageYaml() {
        return """
                storage_configuration:
                  disks:
                    s3: {type: s3, endpoint: '%s/cold/', no_sign_request: 1}
                    cached: {type: cache, disk: s3, max_size: 100Gi}
                  policies:
                    tiers: {move_factor: 0, volumes: {hot: {disk: default}, cold: {disk: cached}}}
                """.formatted(url);
    }

    /** Of all its objects, by a listing. */
    public long sizeBytes() {
        LongAdder bytes = new LongAdder();
        try (S3Store objects = new S3Store(S3Address.parse(url + "/"), new S3Login.Anonymous(), Optional.empty(),
                S3Options.USUAL,
                S3Limits.USUAL)) {
            objects.list("", object -> bytes.add(object.sizeBytes()));
        }
        return bytes.sum();
    }
}
