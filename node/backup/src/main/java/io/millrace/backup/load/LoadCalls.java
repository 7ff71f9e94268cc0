package io.millrace.backup.load;

import io.millrace.backup.operation.BackupWatch;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.Shard;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.storage.call.FanOut;
import io.millrace.storage.call.PeerLostException;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;

/** The coordinator's calls of one step, at most one to each node. All nodes work at once. Owned by one thread; closing stops them. */
final class LoadCalls implements AutoCloseable {
    private final StorageServices storage;
    private final BackupWatch watch;
    private final FanOut<LoadMessage, LoadMessage> calls;
    /** By the node's name. */
    private final Map<String, String> shards = new HashMap<>();

    /** @param onLost gets the name of a node that cannot be called or has gone, and may throw */
    LoadCalls(StorageServices storage, BackupWatch watch, BiConsumer<String, RuntimeException> onLost) {
        this.storage = storage;
        this.watch = watch;
        this.calls = new FanOut<>(LoadMessage.SERVICE, storage.calls(), watch::checkCancelled,
                (node, failure) -> onLost.accept(node, asLoss(failure)));
    }

    /** @throws UserException the failure itself, if the fault is in the restore and not in the node */
    private static RuntimeException asLoss(RuntimeException failure) {
        if (!(failure instanceof UserException error) || error.code() == ErrorCode.ABORTED) {
            return failure;
        }
        if (error.code() == ErrorCode.QUERY_WAS_CANCELLED) { // by the end of its calls, not by the user
            return new PeerLostException("it is stopping", error);
        }
        throw error;
    }

    /** Calls to nodes whose loss fails the restore. */
    static LoadCalls needed(StorageServices storage, BackupWatch watch) {
        return new LoadCalls(storage, watch, (node, cause) -> {
            throw new UserException(ErrorCode.ABORTED,
                    "Node " + node + " could not restore the rows of its shard: " + cause.getMessage(), cause);
        });
    }

    /** Calls one live replica of the shard: this node if it can, since it reads the backup without a relay. */
    void begin(Shard shard, LoadMessage first) {
        begin(shard.liveNodes()
                .stream()
                .min(Comparator.comparing(node -> !node.name().equals(storage.nodeName())))
                .orElseThrow(() -> new UserException(ErrorCode.ALL_CONNECTION_TRIES_FAILED,
                        "No node of shard " + shard.name() + " is running, so its rows cannot be restored")),
                shard, first);
    }

    void begin(NodeInfo node, Shard shard, LoadMessage first) {
        shards.put(node.name(), shard.name());
        calls.open(List.of(node), _ -> first);
    }

    /** Sends the next request to all. */
    void send(LoadMessage next) {
        calls.send(next);
    }

    /** Waits for the answer of each node that is not lost. By the node's name. */
    <T extends LoadMessage> Map<String, T> answers(Class<T> type) {
        Map<String, T> answers = new HashMap<>();
        calls.await((_, message) -> takeAsProgress(message))
                .answers()
                .forEach((node, answer) -> answers.put(node, type.cast(answer)));
        return answers;
    }

    /** As {@link #answers}, by shard. */
    Map<String, List<LoadMessage.Outcome>> outcomes() {
        Map<String, List<LoadMessage.Outcome>> outcomes = new HashMap<>();
        answers(LoadMessage.Done.class)
                .forEach((node, done) -> outcomes.put(Objects.requireNonNull(shards.get(node)), done.tables()));
        return outcomes;
    }

    private boolean takeAsProgress(LoadMessage message) {
        switch (message) {
            case LoadMessage.Read(long files, long bytes) -> watch.copied(files, bytes);
            case LoadMessage.Notice(String text) -> watch.notice(text);
            default -> {
                return false;
            }
        }
        return true;
    }

    @Override
    public void close() {
        calls.close();
    }
}
