package io.millrace.storage.s3;

import static org.junit.jupiter.api.Assumptions.abort;

import io.millrace.values.error.UserException;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** A real S3 server on free ports of this machine, with one bucket. Without the program, the test is skipped. */
public final class SeaweedFs implements AutoCloseable {
    public static final String BUCKET = "backups";
    public static final String KEY = "test-key";
    public static final String SECRET = "test-secret";
    private static final List<String> PORTS = List.of("s3.port", "s3.port.grpc", "master.port", "master.port.grpc",
            "volume.port",
            "volume.port.grpc", "filer.port", "filer.port.grpc");

    private final Process process;
    private final int port;

    public SeaweedFs(Path directory) throws IOException, InterruptedException {
        Path program = program()
                .orElseGet(() -> abort("SeaweedFS is missing: run cluster-tests/run install-seaweedfs"));
        Files.createDirectories(directory);
        Files.writeString(directory.resolve("s3.json"), """
                {"identities": [{"name": "test", "credentials": [{"accessKey": "%s", "secretKey": "%s"}],
                                 "actions": ["Admin", "Read", "Write", "List"]}]}""".formatted(KEY, SECRET));
        // Without these it listens on the machine's outer address, reports its use, and leaves sockets in /tmp.
        List<String> command = new ArrayList<>(
                List.of(program.toString(), "server", "-dir=.", "-ip=127.0.0.1", "-ip.bind=127.0.0.1",
                        "-master.telemetry=false", "-master.peers=none", "-filer.localSocket=filer.sock",
                        "-s3.localSocket=s3.sock",
                        "-master.volumeSizeLimitMB=256", "-volume.max=100", "-volume.preStopSeconds=0", "-s3",
                        "-s3.config=s3.json",
                        "-s3.port.iceberg=0"));
        List<Integer> ports = freePorts();
        for (int i = 0; i < PORTS.size(); i++) {
            command.add("-" + PORTS.get(i) + "=" + ports.get(i));
        }
        port = ports.getFirst();
        Path log = directory.resolve("weed.log");
        process = new ProcessBuilder(command).directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        // A test that is stopped must not leave the server behind.
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        boolean isUp = false;
        try {
            makeBucket(log);
            isUp = true;
        } finally {
            if (!isUp) {
                close();
            }
        }
    }

    private static Optional<Path> program() {
        Stream<Path> installed = Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
                .map(folder -> folder.resolve("target/seaweedfs/bin"));
        return Stream.concat(installed, Stream.of(System.getenv("PATH").split(File.pathSeparator)).map(Path::of))
                .map(folder -> folder.resolve("weed"))
                .filter(Files::isExecutable)
                .findFirst();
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

    private Bucket bucket() {
        return new Bucket(S3Address.parse(url("")), new S3Login.Keys(KEY, SECRET, ""), Optional.empty(),
                S3Options.USUAL,
                S3Limits.USUAL);
    }

    private void makeBucket(Path log) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        try (Bucket bucket = bucket()) {
            while (true) {
                try {
                    bucket.callUnless(409, "create", "", s3 -> s3.createBucket(named -> named.bucket(bucket.name())));
                    return;
                } catch (UserException e) {
                    if (!process.isAlive() || System.nanoTime() - deadline > 0) {
                        throw new IOException("SeaweedFS has not started: " + Files.readString(log), e);
                    }
                    Thread.sleep(100);
                }
            }
        }
    }

    public int port() {
        return port;
    }

    /** Of a folder in the bucket. */
    public String url(String folder) {
        return "http://127.0.0.1:" + port + "/" + BUCKET + "/" + folder;
    }

    public List<String> keys(String prefix) {
        try (Bucket bucket = bucket()) {
            return bucket.call("list", prefix,
                    s3 -> s3.listObjectsV2Paginator(of -> of.bucket(BUCKET).prefix(prefix))
                            .contents()
                            .stream()
                            .map(object -> object.key())
                            .toList());
        }
    }

    public void delete(String key) {
        try (Bucket bucket = bucket()) {
            bucket.call("delete", key, s3 -> s3.deleteObject(of -> of.bucket(BUCKET).key(key)));
        }
    }

    /** The keys of the multipart uploads that were neither completed nor aborted. */
    public List<String> openUploads(String prefix) {
        try (Bucket bucket = bucket()) {
            return bucket.call("list", prefix, s3 -> s3.listMultipartUploads(of -> of.bucket(bucket.name())))
                    .uploads()
                    .stream()
                    .map(upload -> upload.key())
                    .filter(key -> key.startsWith(prefix))
                    .toList();
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
