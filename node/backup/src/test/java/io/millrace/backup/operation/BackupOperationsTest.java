package io.millrace.backup.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.backup.operation.BackupOperation.Kind;
import io.millrace.backup.operation.BackupOperation.Status;
import io.millrace.coordination.ephemeral.Ephemerals;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.memory.MultiFault;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.zkrecovery.RescueMode;
import io.millrace.sql.access.Principal;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.part.GoldenFile;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class BackupOperationsTest {
    private final AtomicLong nowMs = new AtomicLong(1_000);
    private final InstantSource clock = () -> Instant.ofEpochMilli(nowMs.incrementAndGet());
    private final MemoryZooKeeper zooKeeper = new MemoryZooKeeper(clock);
    private final List<Node> nodes = new ArrayList<>();
    private final Node a = new Node("a");
    private final Node b = new Node("b");

    private final class Node {
        final MemoryZnodes znodes = zooKeeper.connect();
        final OperationHistory history = new OperationHistory(znodes);
        final WriterFence fence;
        final BackupOperations operations;

        Node(String name) {
            fence = new WriterFence(znodes, Ticker.SYSTEM, name, name, name + "-1", Failpoints.NONE, new RescueMode());
            var _ = new Members(znodes, new Ephemerals(znodes, Duration.ofSeconds(1)))
                    .register(NodeInfo.of(name, name, name + "-1", "1", 0, Map.of(), Map.of()));
            operations = new BackupOperations(history, fence, Threads.PLATFORM, clock);
            nodes.add(this);
        }

        BackupOperations.Run begin(Kind kind, String id) {
            return operations.begin(new BackupOperation.Request(id, kind, "File('x')", "", Map.of()),
                    QueryContext.builder(Principal.of("u")).queryId("q-" + id).build(), kind == Kind.BACKUP);
        }

        BackupOperation operation(String id) {
            return operations.all().stream().filter(operation -> operation.id().equals(id)).findAny().orElseThrow();
        }

        void await(String id, Predicate<BackupOperation> condition) {
            Deadline deadline = Deadline.after(Ticker.SYSTEM, Duration.ofSeconds(30));
            while (!condition.test(operation(id))) {
                assertThat(deadline.sleep(Duration.ofMillis(5)) && !deadline.isPassed()).as("%s", operation(id))
                        .isTrue();
            }
        }
    }

    @AfterEach
    void close() {
        nodes.forEach(node -> node.operations.close());
    }

    @Test
    void otherNodesSeeProgressAndOutcome() {
        a.begin(Kind.BACKUP, "../x").run(watch -> {
            watch.phase("copying");
            watch.expect(3, 30);
            watch.copied(1, 10);
            watch.notice("n");
            watch.notice("n");
            b.await("../x",
                    operation -> operation.phase().equals("copying") && operation.counts().copied().bytes() == 10);
            assertThat(b.history.lastGoodAtMs()).isEmpty();
            watch.skipped(2, 20);
        });
        BackupOperation operation = b.operation("../x");
        assertThat(operation.status()).isEqualTo(Status.BACKUP_CREATED);
        assertThat(operation.counts().skipped().files()).isEqualTo(2);
        assertThat(operation.notices()).containsExactly("n");
        assertThat(b.history.lastGoodAtMs()).hasValue(operation.start().atMs());
        assertThatThrownBy(() -> b.begin(Kind.RESTORE, "../x")).hasMessageContaining("another job with that id");
        assertThat(b.operations.all()).containsExactly(operation);
    }

    @Test
    void oneRestoreRunsAtATimeUntilItsNodeDies() {
        BackupOperations.Run first = a.begin(Kind.RESTORE, "1");
        assertThatThrownBy(() -> b.begin(Kind.RESTORE, "2")).hasMessageContainingAll("Only one RESTORE", "'q-1'");
        assertThatThrownBy(
                () -> b.operations.begin(new BackupOperation.Request("2", Kind.RESTORE, "File('x')", "", Map.of()),
                        QueryContext.builder(Principal.of("other")).build(), false))
                .hasMessageContaining("another user")
                .hasMessageNotContaining("q-1");
        b.begin(Kind.BACKUP, "beside").run(_ -> {});

        a.znodes.expire();
        assertThat(b.operation("1").status()).isEqualTo(Status.RESTORE_FAILED);
        assertThat(b.operation("1").error()).contains("Node a has stopped");
        b.begin(Kind.RESTORE, "2").run(_ -> {});
        first.run(_ -> {});
    }

    @Test
    void aRestoreThatIsCancelledAfterItTookEffectIsRestored() {
        assertThatThrownBy(() -> a.begin(Kind.RESTORE, "1").run(watch -> {
            watch.tookEffect();
            throw new UserException(ErrorCode.QUERY_WAS_CANCELLED, "not waited for");
        })).hasMessage("not waited for");
        assertThat(b.operation("1").status()).isEqualTo(Status.RESTORED);
        assertThat(b.operation("1").error()).contains("not waited for");
    }

    @Test
    void aLostReplyIsNoSecondOperation() {
        a.begin(Kind.BACKUP, "0").run(_ -> {});
        a.znodes.failNextMulti(MultiFault.LOST_AFTER_APPLY);
        a.begin(Kind.RESTORE, "1").run(_ -> {});
        assertThat(b.operation("1").status()).isEqualTo(Status.RESTORED);
    }

    @Test
    void anOutcomeIsWrittenWhenZooKeeperIsBack() {
        assertThatThrownBy(() -> a.begin(Kind.BACKUP, "1").run(_ -> {
            a.znodes.disconnect();
            throw new UserException(ErrorCode.NOT_ENOUGH_SPACE, "full");
        })).hasMessage("full");
        assertThat(b.operation("1").status()).isEqualTo(Status.CREATING_BACKUP);
        a.znodes.reconnect();
        b.await("1",
                operation -> operation.status() == Status.BACKUP_FAILED && operation.error().contains("Code: 243"));
        assertThat(b.history.lastGoodAtMs()).isEmpty();
    }

    @Test
    void closingCancelsWhatRuns() {
        a.begin(Kind.BACKUP, "1").start(watch -> {
            while (true) {
                watch.checkCancelled();
                Thread.onSpinWait();
            }
        }, _ -> {});
        a.operations.close();
        assertThat(b.operation("1").status()).isEqualTo(Status.BACKUP_CANCELLED);
        assertThat(b.operation("1").error()).contains("Node a is stopping");
        assertThatThrownBy(() -> a.begin(Kind.BACKUP, "2")).hasMessageContaining("is stopping");
    }

    @Test
    void theHistoryIsBoundedButKeepsWhatRuns() {
        BackupOperations.Run slow = b.begin(Kind.RESTORE, "slow");
        for (int i = 0; i < OperationHistory.KEPT_OPERATIONS + 2; i++) {
            a.begin(Kind.BACKUP, "" + i).run(_ -> {});
        }
        assertThat(a.operations.all()).hasSize(OperationHistory.KEPT_OPERATIONS + 1)
                .extracting(BackupOperation::id)
                .startsWith("slow", "2");
        slow.run(_ -> {});
    }

    @Test
    void rescueModeKeepsOperationsInMemory() {
        var _ = a.fence.rescue().enter("of a test");
        a.begin(Kind.BACKUP, "1").run(_ -> {});
        assertThat(a.operation("1").status()).isEqualTo(Status.BACKUP_CREATED);
        assertThat(b.operations.all()).isEmpty();
    }

    @Test
    void theFormatsStay() throws IOException {
        BackupOperation.Request wanted = new BackupOperation.Request("1", Kind.BACKUP, "File('b')", "File('a')",
                Map.of("async", "1"));
        BackupOperation operation = new BackupOperation(new BackupOperation.Start(wanted, "q", "u", "a", "a-1", 5),
                Status.BACKUP_CREATED, "p",
                new BackupOperation.Counts(new BackupOperation.Amount(3, 30), new BackupOperation.Amount(1, 10),
                        new BackupOperation.Amount(2, 20)),
                List.of("n"), "e", 6);
        String text = BackupOperation.CODEC.text(operation);
        assertThat(BackupOperation.CODEC.parse(text, "")).isEqualTo(operation);
        a.history.save(operation, true);
        GoldenFile.check("backup-jobs-v1.txt",
                (zooKeeper.read("/cluster/backups/jobs").orElseThrow().text() + "\n" + text + "\n")
                        .getBytes(StandardCharsets.UTF_8));
    }
}
