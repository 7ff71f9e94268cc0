package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.server.health.ProcessEnd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A write that really fails: the node's process gets a limit on the size of its files. */
final class FailedWriteIT {
    private static final Path PRLIMIT = Path.of("/usr/bin/prlimit");
    private static final int ACKNOWLEDGED = 30;

    @TempDir
    private Path dir;

    @Test
    void aFailedWriteEndsTheNodeAndTheNextStartHasEachAcknowledgedRowOnce() throws Exception {
        assumeTrue(Files.isExecutable(PRLIMIT), "needs prlimit");
        try (NodeProcess node = new NodeProcess(dir, 256, "")) {
            node.awaitLogged("Ready");
            // The comment makes RocksDB's write-ahead log longer than the node's log and the files of new parts.
            assertThat(node.ask("CREATE TABLE t (n UInt32) ENGINE = MergeTree ORDER BY n COMMENT '"
                    + "x".repeat(100_000) + "'")).isEmpty();
            // ZooKeeper's log has that comment twice, and must stay shorter. The store gets the whole definition with each ALTER.
            for (int i = 0; i < 4; i++) {
                assertThat(node.ask("ALTER TABLE t COMMENT COLUMN n 'number " + i + "'")).isEmpty();
            }
            assertThat(node.ask("SYSTEM STOP MERGES t")).isEmpty();
            for (int n = 0; n < ACKNOWLEDGED; n++) {
                assertThat(node.ask("INSERT INTO t VALUES (" + n + ")")).isEmpty();
            }

            limitFiles(node, Long.toString(Files.size(writeAheadLog()) + 20)); // tears the next record
            String answer = node.ask("INSERT INTO t VALUES (1000)");
            assertThat(answer).contains("Code: 555", "ROCKSDB_ERROR", "File too large");

            assertThat(node.process().waitFor(NodeProcess.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(node.process().exitValue()).isEqualTo(ProcessEnd.DISK_FAILED);
            assertThat(Files.readString(node.log()))
                    .contains("This node stops, because its store takes no more writes");
        }
        Files.delete(dir.resolve("millrace.log"));
        try (NodeProcess node = new NodeProcess(dir, 256, "")) {
            node.awaitLogged("Ready");
            assertThat(node.ask("SELECT count(), uniqExact(n) FROM t")).isEqualTo("30\t30");
            assertThat(node.ask("INSERT INTO t VALUES (1000)")).isEmpty();
            assertThat(node.ask("SELECT count(), uniqExact(n) FROM t")).isEqualTo("31\t31");
        }
    }

    private Path writeAheadLog() throws IOException {
        try (Stream<Path> files = Files.list(dir.resolve("data/store/db"))) {
            return files.filter(file -> file.toString().endsWith(".log")).max(Comparator.naturalOrder()).orElseThrow();
        }
    }

    private static void limitFiles(NodeProcess node, String bytes) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder(PRLIMIT.toString(), "--pid", Long.toString(node.process().pid()),
                "--fsize=" + bytes + ":").start().waitFor()).isZero();
    }
}
