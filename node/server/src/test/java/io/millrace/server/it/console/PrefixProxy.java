package io.millrace.server.it.console;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.millrace.server.main.TestNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** A reverse proxy that has a node below a path, and can lose it. Thread-safe. */
final class PrefixProxy implements AutoCloseable {
    private static final String PREFIX = "/tools/millrace/";
    private static final Set<String> OF_ONE_HOP = Set.of("host", "connection", "content-length", "transfer-encoding",
            "accept-encoding");

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0),
            0);
    private final TestNode node;
    private final AtomicInteger statements = new AtomicInteger();
    private volatile boolean isAway;

    PrefixProxy(TestNode node) throws IOException {
        this.node = node;
        server.setExecutor(Thread::startVirtualThread);
        server.createContext(PREFIX, exchange -> {
            try (exchange) {
                if (!isAway) {
                    pass(exchange);
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
        server.start();
    }

    /** Of the node's {@code /}. */
    String address() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + PREFIX;
    }

    /** While it is away, connections are closed without an answer. */
    void away(boolean away) {
        isAway = away;
    }

    int statementCount() {
        return statements.get();
    }

    private void pass(HttpExchange exchange) throws IOException, InterruptedException {
        if (exchange.getRequestMethod().equals("POST")) {
            statements.incrementAndGet();
        }
        HttpRequest.Builder request = HttpRequest
                .newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + "/"
                        + exchange.getRequestURI().toString().substring(PREFIX.length())))
                .method(exchange.getRequestMethod(),
                        HttpRequest.BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes()));
        exchange.getRequestHeaders().forEach((name, values) -> {
            if (isPassed(name)) {
                request.header(name, values.getFirst());
            }
        });
        HttpResponse<byte[]> answer = node.client().send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
        answer.headers().map().forEach((name, values) -> {
            if (isPassed(name)) {
                exchange.getResponseHeaders().put(name, values);
            }
        });
        exchange.sendResponseHeaders(answer.statusCode(), answer.body().length == 0 ? -1 : answer.body().length);
        exchange.getResponseBody().write(answer.body());
    }

    private static boolean isPassed(String header) {
        return !OF_ONE_HOP.contains(header.toLowerCase(Locale.ROOT));
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
