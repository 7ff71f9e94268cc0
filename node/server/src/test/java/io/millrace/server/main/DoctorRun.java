package io.millrace.server.main;

import io.millrace.client.doctor.DoctorCommand;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/** Runs {@code millrace doctor} against a node. */
public final class DoctorRun {
    private DoctorRun() {}

    /** What it has printed on both of its streams, and then "status" and its exit status. */
    public static String report(TestNode node, String user, String... options) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        String[] words = Stream
                .concat(Stream.of("--port", Integer.toString(node.httpPort()), "--user", user), Stream.of(options))
                .toArray(String[]::new);
        int status = DoctorCommand.run(words, out, out, ServerCommand::check);
        return printed.toString(StandardCharsets.UTF_8) + "status " + status;
    }
}
