package io.millrace.server.it.table;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.GZIPOutputStream;

/** A web server on 127.0.0.1 with the rows of a dictionary. The path says how it misbehaves. */
final class DictionarySite implements AutoCloseable {
    private static final byte[] ROWS = "1,one\n2,two\n".getBytes(StandardCharsets.UTF_8);

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    /** The path, Authorization and X-Token of each request. */
    final List<String> requests = new CopyOnWriteArrayList<>();

    DictionarySite() throws IOException {
        server.createContext("/", this::answer);
        server.start();
    }

    String address() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    private void answer(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        requests.add(path + " " + exchange.getRequestHeaders().getFirst("Authorization") + " "
                + exchange.getRequestHeaders().getFirst("X-Token"));
        if (path.equals("/silent")) {
            return;
        }
        try (exchange) {
            switch (path) {
                case "/rows", "/cut" -> {
                    exchange.sendResponseHeaders(200, path.equals("/cut") ? ROWS.length + 6 : ROWS.length);
                    exchange.getResponseBody().write(ROWS);
                    exchange.getResponseBody().flush();
                }
                case "/packed" -> {
                    exchange.getResponseHeaders().add("Content-Encoding", "gzip");
                    exchange.sendResponseHeaders(200, 0);
                    try (OutputStream out = new GZIPOutputStream(exchange.getResponseBody())) {
                        out.write(ROWS);
                    }
                }
                case "/moved" -> {
                    exchange.getResponseHeaders().add("Location", exchange.getRequestURI().getQuery());
                    exchange.sendResponseHeaders(302, -1);
                }
                default -> exchange.sendResponseHeaders(404, -1);
            }
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
