package io.millrace.backup.load;

import io.millrace.backup.job.BackupWatch;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.storage.call.PeerCall;
import io.millrace.storage.call.PeerLostException;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;

/** The coordinator's calls of one step, at most one to each node. All nodes work at once. Owned by one thread; closing stops them. */
final class LoadCalls implements AutoCloseable {
    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(50);

    private final StorageServices storage;
    private final BackupWatch watch;
    private final BiConsumer<String, RuntimeException> onLost;
    private final Map<String, PeerCall> calls = new LinkedHashMap<>();
    /** By the node's name. */
    private final Map<String, String> shards = new HashMap<>();

    /** @param onLost gets the name of a node that cannot be called or has gone, and may throw */
    LoadCalls(StorageServices storage, BackupWatch watch, BiConsumer<String, RuntimeException> onLost) {
        this.storage = storage;
        this.watch = watch;
        this.onLost = onLost;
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
        attempt(node.name(), () -> {
            PeerCall call = storage.calls().open(node, LoadMessage.SERVICE, after(OPEN_TIMEOUT));
            calls.put(node.name(), call);
            call.send(first.encode());
        });
    }

    /** Sends the next request to all. */
    void send(LoadMessage next) {
        Map.copyOf(calls).forEach((node, call) -> attempt(node, () -> call.send(next.encode())));
    }

    /** Waits for the answer of each node that is not lost. By the node's name. */
    <T extends LoadMessage> Map<String, T> answers(Class<T> type) {
        Map<String, T> answers = new HashMap<>();
        while (true) {
            List<String> waiting = calls.keySet().stream().filter(node -> !answers.containsKey(node)).toList();
            if (waiting.isEmpty()) {
                return answers;
            }
            watch.checkCancelled();
            Deadline deadline = after(POLL);
            for (String node : waiting) {
                attempt(node, () -> answerOf(Objects.requireNonNull(calls.get(node)), deadline)
                        .ifPresent(answer -> answers.put(node, type.cast(answer))));
            }
        }
    }

    /** As {@link #answers}, by shard. */
    Map<String, List<LoadMessage.Outcome>> outcomes() {
        Map<String, List<LoadMessage.Outcome>> outcomes = new HashMap<>();
        answers(LoadMessage.Done.class)
                .forEach((node, done) -> outcomes.put(Objects.requireNonNull(shards.get(node)), done.tables()));
        return outcomes;
    }

    private Optional<LoadMessage> answerOf(PeerCall call, Deadline deadline) {
        while (true) {
            Optional<LoadMessage> message = call.poll(deadline).map(LoadMessage::decode);
            if (message.orElse(null) instanceof LoadMessage.Read(long files, long bytes)) {
                watch.copied(files, bytes);
            } else if (message.orElse(null) instanceof LoadMessage.Notice(String text)) {
                watch.notice(text);
            } else {
                return message;
            }
        }
    }

    private void attempt(String node, Runnable action) {
        try {
            action.run();
        } catch (PeerLostException | RetriableException e) {
            lose(node, e);
        } catch (UserException e) {
            if (e.code() == ErrorCode.QUERY_WAS_CANCELLED) { // by the end of its calls, not by the user
                lose(node, new PeerLostException("it is stopping", e));
            } else if (e.code() == ErrorCode.ABORTED) {
                lose(node, e);
            } else {
                throw e;
            }
        }
    }

    private void lose(String node, RuntimeException cause) {
        onLost.accept(node, cause);
        Optional.ofNullable(calls.remove(node)).ifPresent(PeerCall::close);
    }

    private Deadline after(Duration timeout) {
        return Deadline.after(storage.ticker(), timeout);
    }

    @Override
    public void close() {
        calls.values().forEach(PeerCall::close);
    }
}
