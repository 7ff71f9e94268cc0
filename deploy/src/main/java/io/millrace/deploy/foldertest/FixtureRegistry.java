package io.millrace.deploy.foldertest;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.millrace.client.folder.LocalFolder;
import io.millrace.deploy.cli.CommandException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;

/** Stands in for a schema registry. It serves the Avro schemas of a test's fixtures by their ids, and encodes messages with them. */
final class FixtureRegistry implements AutoCloseable {
    private static final Pattern BY_ID = Pattern.compile("/schemas/ids/(\\d{1,9})");

    private final HttpServer server;
    /** A schema's id is its index plus one. */
    private final List<String> schemas = new CopyOnWriteArrayList<>();

    FixtureRegistry() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", this::answer);
        server.start();
    }

    String address() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    /** Returns what turns a line in Avro's JSON encoding into a message with Confluent's framing. It throws {@link IllegalArgumentException}. */
    Function<String, byte[]> encoderOf(Path file) throws IOException {
        Schema schema;
        try {
            schema = new Schema.Parser().parse(LocalFolder.textOf(file));
        } catch (AvroRuntimeException e) {
            throw new CommandException(file + " is no Avro schema: " + e.getMessage(), e);
        }
        schemas.add(schema.toString());
        byte[] frame = ByteBuffer.allocate(5).put((byte) 0).putInt(schemas.size()).array();
        return line -> {
            ByteArrayOutputStream message = new ByteArrayOutputStream();
            message.writeBytes(frame);
            try {
                new GenericDatumWriter<>(schema).write(
                        new GenericDatumReader<>(schema).read(null, DecoderFactory.get().jsonDecoder(schema, line)),
                        EncoderFactory.get().directBinaryEncoder(message, null));
            } catch (IOException | AvroRuntimeException e) {
                throw new IllegalArgumentException(
                        "The message does not fit " + file.getFileName() + ": " + e.getMessage(), e);
            }
            return message.toByteArray();
        };
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            Matcher path = BY_ID.matcher(exchange.getRequestURI().getPath());
            int id = path.matches() ? Integer.parseInt(path.group(1)) : 0;
            boolean isKnown = id >= 1 && id <= schemas.size();
            byte[] body = new ObjectMapper().writeValueAsBytes(isKnown ? Map.of("schema", schemas.get(id - 1))
                    : Map.of("error_code", 40_403, "message", "No .avsc in the fixtures has this schema"));
            exchange.sendResponseHeaders(isKnown ? 200 : 404, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
