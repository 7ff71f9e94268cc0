package io.millrace.client.load;

import io.millrace.api.terminal.TextTable;
import io.millrace.client.sql.ClientFailure;
import io.millrace.client.sql.NodeSession;
import io.millrace.client.sql.ProgressLine;
import io.millrace.sql.syntax.SqlText;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Shows how much of a file is sent, and then how many rows are written. The thread {@code load-progress} draws. */
final class LoadProgress implements AutoCloseable {
    private final ProgressLine line;
    private final String file;
    private final long sizeBytes;
    private final long startNs = System.nanoTime();
    private final AtomicLong sentBytes = new AtomicLong();

    LoadProgress(PrintStream screen, String file, long sizeBytes) {
        this.line = new ProgressLine(screen);
        this.file = file;
        this.sizeBytes = sizeBytes;
    }

    InputStream counted(InputStream content) {
        sentBytes.set(0);
        return new FilterInputStream(content) {
            @Override
            public int read(byte[] target, int from, int length) throws IOException {
                int count = super.read(target, from, length);
                sentBytes.addAndGet(Math.max(0, count));
                return count;
            }
        };
    }

    void follow(NodeSession node, String queryId) {
        line.follow("load-progress", () -> {
            String state = state(node, queryId);
            line.draw(file + ": " + state + " (" + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs) + " s)");
        });
    }

    private String state(NodeSession node, String queryId) throws InterruptedException {
        if (sentBytes.get() < sizeBytes) {
            return String.format(Locale.ROOT, "sent %d%% of %,.1f MB", 100 * sentBytes.get() / sizeBytes,
                    sizeBytes / 1e6);
        }
        try {
            return node.lookUp("SELECT written_rows FROM system.processes WHERE written_rows > 0 AND query_id = "
                    + SqlText.string(queryId))
                    .stream()
                    .map(row -> "loaded " + LoadAnswer.rows(Long.parseLong(row.getFirst())))
                    .findFirst()
                    .orElse("checking");
        } catch (ClientFailure e) {
            return "sent; the node does not tell how far it is: " + TextTable.oneLine(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void close() {
        line.close();
    }
}
