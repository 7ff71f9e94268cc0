package io.millrace.jmh.workload;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.sun.net.httpserver.HttpServer;
import io.millrace.values.text.ExternalSchemas;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.RegisteredSchema;
import io.millrace.values.text.SchemaId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Takes one schema from this process, and serves it to others on the loopback interface. Any thread. */
final class OneSchemaRegistry implements ExternalSchemas, ExternalSchemas.Registry, AutoCloseable {
    private static final int ID = 1;

    private final HttpServer server;
    private volatile @Nullable RegisteredSchema schema;

    OneSchemaRegistry() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/schemas/ids/" + ID, exchange -> {
            try (exchange) {
                String text = new String(JsonStringEncoder.getInstance().quoteAsString(written().text()));
                byte[] body = ("{\"schemaType\":\"" + written().type() + "\",\"schema\":\"" + text + "\"}")
                        .getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
            }
        });
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @Override
    public Registry registry(FormatSettings settings) {
        return this;
    }

    @Override
    public String readFile(String path) {
        return NONE.readFile(path);
    }

    @Override
    public RegisteredSchema fetch(SchemaId id) {
        return written();
    }

    private RegisteredSchema written() {
        return Objects.requireNonNull(schema, "no message was written yet");
    }

    @Override
    public int register(String subject, String type, String text) {
        schema = new RegisteredSchema(type, text, Map.of());
        return ID;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
