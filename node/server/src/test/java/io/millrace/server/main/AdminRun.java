package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.admin.AdminCli;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/** What {@code millrace admin} has answered, on both of its streams. */
public record AdminRun(int status, String text) {
    public static AdminRun of(TestNode node, String... arguments) {
        return at(node.innerPort("rpc_port"), arguments);
    }

    static AdminRun at(int port, String... arguments) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        int status = AdminCli
                .run(Stream.concat(Stream.of(arguments), Stream.of("--port", "" + port))
                        .toArray(String[]::new), out, out);
        return new AdminRun(status, bytes.toString(StandardCharsets.UTF_8));
    }

    public void expect(int expectedStatus, String... pieces) {
        assertThat(status).as(text).isEqualTo(expectedStatus);
        Stream.of(pieces).forEach(piece -> assertThat(text).contains(piece));
    }
}
