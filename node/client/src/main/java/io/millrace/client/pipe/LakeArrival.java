package io.millrace.client.pipe;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.terminal.TextTable;
import io.millrace.client.sql.ClientFailure;
import io.millrace.client.sql.NodeSession;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Optional;

/** Follows the first rows of a new Iceberg table through its outbox, since no SELECT can count them. Owned by one thread. */
final class LakeArrival {
    private static final String OUTBOXES = "system.iceberg_outboxes";
    /** The timeout of the flush. The commit goes on after it, and the outbox shows its result. */
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(5);

    private final QualifiedName table;
    private final NodeSession node;
    private final PrintStream progress;
    private final boolean seesAllNodes;
    private boolean isUrged;

    private LakeArrival(QualifiedName table, NodeSession node, PrintStream progress, boolean seesAllNodes) {
        this.table = table;
        this.node = node;
        this.progress = progress;
        this.seesAllNodes = seesAllNodes;
    }

    /** Empty, after saying so, if the user may not see outboxes. */
    static Optional<LakeArrival> of(QualifiedName table, NodeSession node, PrintStream progress)
            throws ClientFailure, InterruptedException {
        if (isGranted(node, "SELECT ON " + OUTBOXES)) {
            return Optional.of(new LakeArrival(table, node, progress, isGranted(node, "REMOTE ON *.*")));
        }
        progress.println("The lake is not waited for, since that needs the grant SELECT ON " + OUTBOXES + ".");
        return Optional.empty();
    }

    private static boolean isGranted(NodeSession node, String privilege) throws ClientFailure, InterruptedException {
        return node.rows("CHECK GRANT " + privilege).getFirst().path("result").asInt() == 1;
    }

    Arrival look() throws ClientFailure, InterruptedException {
        // Any shard may read the topic, and only the node that sends knows of its commits.
        String source = seesAllNodes ? "clusterAllReplicas(default, " + OUTBOXES + ")" : OUTBOXES;
        JsonNode outbox = node
                .rows("SELECT max(unsent_rows) AS waiting, max(reason) AS error, sum(last_commit_rows) AS sent FROM "
                        + source + " WHERE database = " + SqlText.string(String.valueOf(table.database()))
                        + " AND table = "
                        + SqlText.string(table.name()) + " SETTINGS skip_unavailable_shards = 1")
                .getFirst();
        long waiting = outbox.path("waiting").asLong();
        if (outbox.path("sent").asLong() > 0) {
            return new Arrival.Done("The lake has its first rows");
        }
        if (waiting == 0) {
            return new Arrival.NotRead();
        }
        if (!isUrged) {
            isUrged = true;
            progress.println(waiting
                    + " rows are in the outbox. Asking for the first commit now; later ones come by themselves.");
            if (tryFlush()) {
                return new Arrival.Done("The lake has its first rows");
            }
        }
        String error = outbox.path("error").asText();
        return new Arrival.Held(
                waiting + " rows wait for the lake" + (error.isEmpty() ? "'s next commit." : ": " + error));
    }

    /** Flushes the outbox, since the first commit would otherwise take a minute. Returns whether the flush has finished. */
    private boolean tryFlush() throws InterruptedException {
        try {
            node.rowsWithin("SYSTEM FLUSH OUTBOX " + (isGranted(node, "CLUSTER ON *.*") ? "ON CLUSTER default " : "")
                    + SqlText.name(table), FLUSH_TIMEOUT);
            return true;
        } catch (ClientFailure e) {
            progress.println("The commit is not done yet: " + TextTable.oneLine(String.valueOf(e.getMessage())));
            return false;
        }
    }
}
