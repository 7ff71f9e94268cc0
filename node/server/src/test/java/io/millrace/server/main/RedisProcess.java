package io.millrace.server.main;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import redis.clients.jedis.Jedis;

/** A redis-server on a free port. It keeps nothing on disk. Without the program, the test is skipped. */
public final class RedisProcess implements AutoCloseable {
    public static final String PASSWORD = "sesame";

    private final int port;
    private Process process;

    /** Does not start it. */
    public RedisProcess() throws IOException {
        assumeTrue(NativeClientsIT.isInstalled("redis-server"), "redis-server is not installed");
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
    }

    public String engine(int database, String password) {
        return " ENGINE = Redis('127.0.0.1:%d', %d, '%s', 1) PRIMARY KEY k".formatted(port, database, password);
    }

    public void restart() throws IOException {
        close();
        process = new ProcessBuilder("redis-server", "--bind", "127.0.0.1", "--port", Integer.toString(port), "--save",
                "", "--requirepass", PASSWORD).start();
        if (process.inputReader(StandardCharsets.UTF_8)
                .lines()
                .noneMatch(line -> line.contains("Ready to accept connections"))) {
            throw new IOException("redis-server did not start on port " + port);
        }
    }

    public Jedis connect() {
        Jedis client = new Jedis("127.0.0.1", port);
        client.auth(PASSWORD);
        return client;
    }

    @Override
    public void close() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }
}
