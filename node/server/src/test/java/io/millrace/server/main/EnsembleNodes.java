package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Up to three node processes, numbered from 1, whose ports stay the same over restarts. Owned by the test's thread. */
final class EnsembleNodes implements AutoCloseable {
    private static final int MAX_NODE_COUNT = 3;
    /** Three for the ZooKeeper server, then one for part transfer and one for the admin RPC. */
    private static final int PORTS_PER_NODE = 5;

    private final Path directory;
    private final int firstPort = freeRange();
    private final Map<Integer, NodeProcess> running = new HashMap<>();
    private final HttpClient http = HttpClient.newHttpClient();

    EnsembleNodes(Path directory) {
        this.directory = directory;
    }

    /** The range is below the ports that the system gives to outgoing connections, so it stays free while a node is down. */
    private static int freeRange() {
        while (true) {
            int first = ThreadLocalRandom.current().nextInt(10_000, 30_000);
            if (IntStream.range(first, first + MAX_NODE_COUNT * PORTS_PER_NODE).allMatch(EnsembleNodes::isFree)) {
                return first;
            }
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return true;
        } catch (BindException taken) {
            return false;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    int clientPort(int node) {
        return firstPort + (node - 1) * PORTS_PER_NODE;
    }

    /** The value of {@code zookeeper.node}. */
    String list(int serverCount) {
        return IntStream.rangeClosed(1, serverCount)
                .mapToObj(node -> "{host: localhost, port: " + clientPort(node) + "}")
                .collect(Collectors.joining(", ", "[", "]"));
    }

    Path data(int node) {
        return directory.resolve("n" + node).resolve("data");
    }

    /** Writes the keys that the node reads at its next start or reload. */
    void configure(int node, String yaml) throws IOException {
        Files.writeString(Files.createDirectories(directory.resolve("n" + node).resolve("conf.d")).resolve("node.yaml"),
                "display_name: n%d\ninterserver_http_port: %d\nrpc_port: %d\n%s\n".formatted(node, clientPort(node) + 3,
                        clientPort(node) + 4, yaml));
    }

    void start(int... nodes) throws IOException, InterruptedException {
        for (int node : nodes) {
            running.put(node, new NodeProcess(directory.resolve("n" + node), 256, ""));
        }
    }

    NodeProcess node(int node) {
        return Objects.requireNonNull(running.get(node));
    }

    ProcessHandle server(int node) {
        return node(node).process().children().findFirst().orElseThrow();
    }

    /** Kills the nodes alone, and fails unless their servers end by themselves. */
    void kill(int... nodes) throws Exception {
        List<ProcessHandle> servers = new ArrayList<>();
        try {
            for (int node : nodes) {
                servers.addAll(node(node).process().children().toList());
                running.remove(node).close();
            }
            for (ProcessHandle server : servers) {
                await(() -> hasEnded(server) ? "ended" : "running", "ended");
            }
        } finally {
            servers.forEach(ProcessHandle::destroyForcibly);
        }
    }

    /** In a container that has no init process, an orphan stays as a zombie, which counts as alive and has no command. */
    private static boolean hasEnded(ProcessHandle process) {
        return !process.isAlive() || process.info().command().isEmpty();
    }

    String page(int node, String path) throws IOException, InterruptedException {
        return http.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node(node).port() + path))
                .timeout(NodeProcess.TIMEOUT)
                .build(), BodyHandlers.ofString()).body();
    }

    void awaitReady(int... nodes) throws Exception {
        for (int node : nodes) {
            awaitPage(node, "/ready", "Ok.");
        }
    }

    void awaitPage(int node, String path, String piece) throws Exception {
        await(() -> page(node, path), piece);
    }

    /** Repeats the statement until its answer has the piece. */
    void awaitAnswer(int node, String statement, String piece) throws Exception {
        await(() -> "<" + node(node).ask(statement) + ">", piece);
    }

    AdminRun admin(int node, String... arguments) {
        return AdminRun.at(clientPort(node) + 4, arguments);
    }

    static void await(Callable<String> text, String piece) throws Exception {
        long endNs = System.nanoTime() + NodeProcess.TIMEOUT.toNanos();
        String seen = text.call();
        while (!seen.contains(piece) && System.nanoTime() < endNs) {
            TimeUnit.MILLISECONDS.sleep(100);
            seen = text.call();
        }
        assertThat(seen).contains(piece);
    }

    @Override
    public void close() {
        http.close();
        try {
            kill(running.keySet().stream().mapToInt(Integer::intValue).toArray());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
