package io.millrace.server.main;

import io.millrace.coordination.tls.KeyStoreFiles;
import io.millrace.coordination.tls.TlsSettings;
import io.millrace.coordination.tls.TlsSettings.Check;
import io.millrace.coordination.tls.TlsSettings.Names;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.server.ZooKeeperServerMain;

/** A ZooKeeper server that speaks TLS alone, in a process of its own, and asks its clients for a certificate. */
final class SecureZooKeeper implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

    private final Process process;
    private final int port;

    private SecureZooKeeper(Process process, int port) {
        this.process = process;
        this.port = port;
    }

    /** @param port 0 for a free one */
    static SecureZooKeeper start(Path directory, int port, TestAuthority authority, String certificate)
            throws IOException, InterruptedException {
        int free = port == 0 ? freePort() : port;
        KeyStoreFiles stores = KeyStoreFiles.in(Files.createDirectories(directory.resolve("stores")),
                new TlsSettings(new Names("certificate", "key", "authorities"), authority.file(certificate + ".crt"),
                        authority.file(certificate + ".key"), null, authority.file("authority.crt"), Check.STRICT,
                        List.of()),
                InstantSource.system());
        Path config = Files.writeString(directory.resolve("zoo.cfg"), """
                dataDir=%s
                secureClientPort=%d
                secureClientPortAddress=127.0.0.1
                serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
                ssl.keyStore.location=%s
                ssl.keyStore.password=%s
                ssl.trustStore.location=%s
                ssl.trustStore.password=%s
                tickTime=500
                forceSync=no
                """.formatted(directory.resolve("data"), free, Objects.requireNonNull(stores.ownCertificate()),
                stores.password(), Objects.requireNonNull(stores.authorities()), stores.password()));
        Path log = directory.resolve("server.log");
        Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
                "-Dzookeeper.admin.enableServer=false", "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow", "-cp", System.getProperty("java.class.path"),
                ZooKeeperServerMain.class.getName(), config.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        SecureZooKeeper server = new SecureZooKeeper(process, free);
        long endNs = System.nanoTime() + START_TIMEOUT.toNanos();
        while (!server.takesConnections()) {
            if (!process.isAlive() || System.nanoTime() > endNs) {
                server.close();
                throw new IllegalStateException("ZooKeeper does not start: " + Files.readString(log));
            }
            process.waitFor(50, TimeUnit.MILLISECONDS);
        }
        return server;
    }

    private static int freePort() throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return free.getLocalPort();
        }
    }

    private boolean takesConnections() {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1000);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    int port() {
        return port;
    }

    @Override
    public void close() {
        process.destroyForcibly();
        process.onExit().join();
    }
}
