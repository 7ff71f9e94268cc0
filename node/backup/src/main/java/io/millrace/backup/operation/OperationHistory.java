package io.millrace.backup.operation;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.znode.Watch;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeName;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The operations in ZooKeeper. Stateless; any thread. Without a connection all calls throw {@link RetriableException}. */
public final class OperationHistory {
    /** Of those that have ended. */
    static final int KEPT_OPERATIONS = 200;
    private static final Logger LOG = LoggerFactory.getLogger(OperationHistory.class);
    private static final String ROOT = "/cluster/backups/jobs";
    private static final ValueFormat HEAD = new ValueFormat("backup-jobs", 1);
    private static final int ATTEMPTS = 20;

    private final Znodes znodes;

    public OperationHistory(Znodes znodes) {
        this.znodes = znodes;
    }

    /** The oldest first. */
    List<BackupOperation> all() {
        List<String> paths = znodes.children(ROOT).stream().map(child -> ROOT + "/" + child).toList();
        List<Znode> stored = znodes.readAll(paths).stream().flatMap(Optional::stream).toList();
        // After the operations, so that the node of each is known.
        Set<String> live = Members.live(znodes).stream().map(NodeInfo::instanceId).collect(Collectors.toSet());
        return stored.stream().map(znode -> {
            BackupOperation operation = BackupOperation.CODEC.parse(znode.text(), ROOT);
            return operation.isRunning() && !live.contains(operation.start().instanceId())
                    ? orphaned(operation, znode.writtenAtMs())
                    : operation;
        }).sorted(Comparator.comparingLong(operation -> operation.start().atMs())).toList();
    }

    private static BackupOperation orphaned(BackupOperation operation, long lastSeenMs) {
        String advice = switch (operation.kind()) {
            case BACKUP -> "Run the same BACKUP again to resume it";
            case RESTORE ->
                "A RESTORE takes effect as a whole or not at all: look at the tables, and run it again if they are missing";
        };
        return operation.ended(operation.kind().failed, new UserException(ErrorCode.ABORTED,
                "Node " + operation.start().node() + " has stopped or lost ZooKeeper while it ran this job. " + advice)
                .describe(), lastSeenMs);
    }

    /** When the last good backup began that a user has asked for. */
    public OptionalLong lastGoodAtMs() {
        return znodes.read(ROOT).map(OperationHistory::lastGoodAtMs).orElse(OptionalLong.empty());
    }

    private static OptionalLong lastGoodAtMs(Znode head) {
        return head.text().isEmpty() ? OptionalLong.empty()
                : OptionalLong.of(HEAD.decode(head.text(), ROOT).longValue("lastGoodAtMs"));
    }

    /** Fires when {@link #lastGoodAtMs} may have changed. */
    public Watch watch(Runnable onChange) {
        return znodes.watch(ROOT, onChange);
    }

    /** Steps 1 and 2. @throws UserException as {@link #refuseBeside} */
    void add(BackupOperation operation) {
        znodes.ensurePath(ROOT);
        write(operation, () -> {
            Znode head = head(); // step 1
            List<BackupOperation> others = all();
            if (others.stream().anyMatch(other -> other.start().equals(operation.start()))) {
                return List.of(); // the reply was lost
            }
            refuseBeside(operation, others);
            List<ZnodeOp> ops = new ArrayList<>(
                    List.of(new ZnodeOp.SetData(ROOT, head.text(), head.version()), create(operation))); // step 2
            List<BackupOperation> ended = others.stream()
                    .filter(other -> !other.isRunning())
                    .sorted(Comparator.comparingLong(BackupOperation::endedAtMs))
                    .toList();
            ended.subList(0, Math.max(0, ended.size() - KEPT_OPERATIONS + 1))
                    .forEach(old -> ops.add(new ZnodeOp.Delete(path(old), Znodes.ANY_VERSION)));
            return ops;
        });
    }

    /** @throws UserException BAD_ARGUMENTS (36) if the id is taken; CONCURRENT_ACCESS_NOT_SUPPORTED (587) for a second RESTORE */
    static void refuseBeside(BackupOperation operation, List<BackupOperation> others) {
        for (BackupOperation other : others) {
            if (other.id().equals(operation.id())) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Cannot start " + operation.kind() + " with the id '" + operation.id()
                                + "': system.backups has another job with that id");
            }
            if (operation.kind() == BackupOperation.Kind.RESTORE
                    && other.status() == BackupOperation.Status.RESTORING) {
                String rival = !other.start().user().equals(operation.start().user())
                        ? "another user is running one. Wait for its end; see system.backups"
                        : "node " + other.start().node() + " is running '" + other.id()
                                + "'. Wait for its end, or cancel it with KILL QUERY ON CLUSTER default WHERE query_id = "
                                + SqlText.string(other.start().queryId());
                throw new UserException(ErrorCode.CONCURRENT_ACCESS_NOT_SUPPORTED,
                        "Only one RESTORE can run in a cluster, and " + rival);
            }
        }
    }

    /**
     * Steps 3 and 4. Harmless to repeat, and in any order.
     *
     * @param isGood whether {@link #lastGoodAtMs} counts it
     */
    void save(BackupOperation operation, boolean isGood) {
        write(operation, () -> {
            List<ZnodeOp> ops = new ArrayList<>();
            Optional<Znode> stored = znodes.read(path(operation));
            if (stored.isEmpty()) {
                // It was taken for dead and deleted, or step 2 was not applied.
                znodes.ensurePath(ROOT);
                ops.add(create(operation));
            } else {
                BackupOperation before = BackupOperation.CODEC.parse(stored.get().text(), path(operation));
                if (!before.isRunning() || !before.start().equals(operation.start()) || before.equals(operation)) {
                    return List.of();
                }
                ops.add(new ZnodeOp.SetData(path(operation), BackupOperation.CODEC.text(operation),
                        stored.get().version()));
            }
            if (isGood) {
                Znode head = head();
                long atMs = Math.max(operation.start().atMs(), lastGoodAtMs(head).orElse(0));
                ops.add(new ZnodeOp.SetData(ROOT, HEAD.encode(new Fields().with("lastGoodAtMs", atMs)),
                        head.version()));
            } else if (!operation.isRunning()) { // the journals watch the head; a RESTORE that they take for failed may be run twice
                Znode head = head();
                ops.add(new ZnodeOp.SetData(ROOT, head.text(), head.version()));
            }
            return ops;
        });
    }

    /** @param decide reads the tree, and says what is left to write */
    private void write(BackupOperation operation, Supplier<List<ZnodeOp>> decide) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            List<ZnodeOp> ops = decide.get();
            try {
                if (!ops.isEmpty()) {
                    znodes.multi(ops);
                }
                return;
            } catch (ZnodeConflictException | UnknownOutcomeException e) {
                LOG.debug("Job {} may not be written, and is read again: {}", operation.id(), e.getMessage());
            }
        }
        throw new RetriableException("the history of backups was not written in " + ATTEMPTS + " attempts");
    }

    private Znode head() {
        return znodes.read(ROOT).orElseThrow(() -> new RetriableException(ROOT + " has just been deleted"));
    }

    private static ZnodeOp create(BackupOperation operation) {
        return new ZnodeOp.Create(path(operation), BackupOperation.CODEC.text(operation),
                ZnodeOp.CreateMode.PERSISTENT);
    }

    private static String path(BackupOperation operation) {
        return ROOT + "/" + ZnodeName.escape(operation.id());
    }
}
