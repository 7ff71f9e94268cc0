package io.millrace.clustertests.cold;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.util.List;

/** A part that is due at once, and too large for one piece of an upload. */
final class BulkPart {
    /** Less than its file has, because its values do not compress. */
    static final long BYTES = 10_000_000;
    private static final int ROWS = 10_000;
    private static final String BODY = "arrayStringConcat(arrayMap(i -> SHA256(toString(number * 32 + i)), range(32)))";

    private BulkPart() {}

    static void insert(SqlClient sql) throws IOException, InterruptedException {
        sql.run("INSERT INTO events (shelf, sequence, body) SELECT 'bulk', number, " + BODY + " FROM numbers(" + ROWS
                + ")");
    }

    /** Waits until the node has it as a cold part, and returns the name of its object. */
    static String awaitCold(Node node) throws IOException, InterruptedException {
        String from = " FROM system.parts WHERE active AND partition = 'bulk' AND disk_name != 'default'";
        Await.until("the bulk is cold on " + node, ColdRig.TIMEOUT,
                () -> node.sql().number("SELECT count()" + from + " AND bytes_on_disk > " + BYTES) == 1);
        String url = node.sql().value("SELECT path" + from);
        return url.substring(url.lastIndexOf('/') + 1);
    }

    static void checkAndDrop(List<Node> nodes) throws IOException, InterruptedException {
        String expected = nodes.getFirst()
                .sql()
                .run("SELECT count(), sum(CRC32(" + BODY + ") * number) FROM numbers(" + ROWS + ")");
        for (Node node : nodes) {
            awaitCold(node);
            assertThat(node.sql().run("SELECT count(), sum(CRC32(body) * sequence) FROM events WHERE shelf = 'bulk'"))
                    .as("the bulk on " + node)
                    .isEqualTo(expected);
        }
        nodes.getFirst().sql().run("ALTER TABLE events DROP PARTITION 'bulk'");
    }
}
