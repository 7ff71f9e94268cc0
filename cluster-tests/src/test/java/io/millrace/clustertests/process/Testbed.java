package io.millrace.clustertests.process;

import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Running nodes with their brokers, beside which a test starts other programs. Those end with the nodes. */
public interface Testbed {
    Path directory();

    String bootstrap();

    /** Returns the address at which the nodes reach the programs of the test. */
    String address();

    int freePort();

    /** Returns the HTTP address of each node. */
    List<URI> nodeAddresses();

    /** Returns any program, not started. */
    ChildProcess program(String name, List<String> command);

    /** Returns a command of the start script, not started. */
    ChildProcess tool(String... arguments);

    /** Returns a client for each node. */
    default List<SqlClient> clients(String database) {
        return nodeAddresses().stream().map(node -> new SqlClient(node, database)).toList();
    }

    /** Runs a command of the start script to its end and returns what it printed. */
    default String run(Duration timeout, String... arguments) throws IOException, InterruptedException {
        ChildProcess tool = tool(arguments);
        tool.start();
        int status = tool.awaitExit(timeout);
        if (status != 0) {
            throw new AssertionError("millrace " + String.join(" ", arguments) + " ended with status " + status + ":\n"
                    + tool.tail(30));
        }
        return Files.readString(tool.output(), StandardCharsets.UTF_8);
    }

    /** Returns the arguments of a command with the options that send it to the node with this index. */
    default String[] atNode(int index, String... arguments) {
        URI node = nodeAddresses().get(index);
        return Stream
                .concat(Stream.of(arguments),
                        Stream.of("--host", node.getHost(), "--port", Integer.toString(node.getPort())))
                .toArray(String[]::new);
    }
}
