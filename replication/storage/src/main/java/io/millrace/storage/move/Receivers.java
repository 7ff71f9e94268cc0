package io.millrace.storage.move;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.FenceToken;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.storage.call.PeerLostException;
import io.millrace.storage.call.TypedCall;
import io.millrace.storage.store.PartRecord;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The mover's calls to the replicas of the target. The move survives the loss of any but the primary receiver. Owned by the mover. */
final class Receivers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Receivers.class);
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(10);
    private static final long MESSAGE_BYTES = 8 << 20;

    private final MoveContext context;
    private final MoveRoute route;
    private final MoveMessage.Open opening;
    private final Runnable checkpoint;
    private final TypedCall<MoveMessage, MoveMessage> holder;
    private final Map<String, TypedCall<MoveMessage, MoveMessage>> others = new TreeMap<>();
    /** Why one of the others was last lost, or could not be called. */
    private @Nullable RuntimeException lastLoss;

    /** @param checkpoint runs while an answer is awaited */
    Receivers(MoveContext context, MoveRoute route, MoveMessage.Open opening, Runnable checkpoint) {
        this.context = context;
        this.route = route;
        this.opening = opening;
        this.checkpoint = checkpoint;
        List<NodeInfo> live = route.receivers().get();
        if (live.isEmpty()) {
            throw new RetriableException("no replica of shard " + route.toShard() + " is running");
        }
        this.holder = context.service().open(context.calls(), live.getFirst(), opening);
    }

    /** Step 1. Returns the primary receiver's answer. */
    MoveMessage.Agreed open() {
        MoveMessage.Agreed agreed = answerOfPrimary().as(MoveMessage.Agreed.class);
        uncalled().forEach(node -> add(node, opening.neededBytes()));
        if (lastLoss != null) {
            throw notReceiving(lastLoss);
        }
        return agreed;
    }

    private List<NodeInfo> uncalled() {
        return route.receivers()
                .get()
                .stream()
                .filter(node -> !node.name().equals(holder.peer()) && !others.containsKey(node.name()))
                .toList();
    }

    private void add(NodeInfo node, long neededBytes) {
        MoveMessage open = new MoveMessage.Open(opening.table(), opening.token(), opening.schemaVersion(), neededBytes);
        TypedCall<MoveMessage, MoveMessage> call;
        try {
            call = context.service().open(context.calls(), node, open);
        } catch (PeerLostException | RetriableException e) {
            lastLoss = e;
            return;
        }
        others.put(node.name(), call);
        answerOf(call).ifPresent(answer -> answer.as(MoveMessage.Agreed.class));
    }

    private RetriableException notReceiving(RuntimeException cause) {
        return new RetriableException(
                "a live replica of shard " + route.toShard() + " does not take the rows: " + cause.getMessage(), cause);
    }

    void begin(String partition, long neededBytes, Optional<String> coldDisk) {
        holder.send(new MoveMessage.Begin(partition, neededBytes, coldDisk));
    }

    void send(Block rows) {
        int step = (int) Math.max(1, rows.rowCount() / (1 + rows.sizeBytes() / MESSAGE_BYTES));
        for (int from = 0; from < rows.rowCount(); from += step) {
            holder.send(new MoveMessage.Rows(rows.slice(from, Math.min(rows.rowCount(), from + step)).columns()));
        }
    }

    /** Ends the copy. The other receivers fetch it while the mover goes on. */
    PartRecord end() {
        holder.send(new MoveMessage.End());
        PartRecord copy = answerOfPrimary().as(MoveMessage.Written.class).copy();
        tellOthers(new MoveMessage.Fetch(holder.peer(), copy));
        return copy;
    }

    void drop(PartId copy) {
        holder.send(new MoveMessage.Drop(copy));
        tellOthers(new MoveMessage.Drop(copy));
    }

    /** Step 4. Waits until every live replica of the target has these copies. One that has died looks alive for a while. */
    List<FenceToken> hold(List<PartRecord> copies) {
        MoveMessage hold = new MoveMessage.Hold(holder.peer(), copies);
        Retry retry = Retry.doubling(Duration.ofMillis(1), Duration.ofSeconds(1));
        Deadline deadline = null;
        lastLoss = null;
        while (true) {
            holder.send(hold);
            tellOthers(hold);
            List<FenceToken> fenceTokens = Stream
                    .concat(List.copyOf(others.values()).stream().flatMap(call -> answerOf(call).stream()),
                            Stream.of(answerOfPrimary()))
                    .map(answer -> answer.as(MoveMessage.TokenGiven.class).fenceToken())
                    .toList();
            List<NodeInfo> uncalled = uncalled();
            if (uncalled.isEmpty()) {
                return fenceTokens;
            }
            if (lastLoss != null) {
                deadline = deadline == null ? context.maxWait() : deadline;
                if (!retry.pause(deadline)) {
                    throw notReceiving(lastLoss);
                }
            }
            checkpoint.run();
            long neededBytes = copies.stream().mapToLong(copy -> copy.fact().localBytes()).sum();
            uncalled.forEach(node -> add(node, neededBytes));
        }
    }

    /** Step 6. A receiver that does not answer finds the entries in its log. */
    void apply() {
        Deadline deadline = context.deadline(APPLY_TIMEOUT);
        for (var call : Stream.concat(Stream.of(holder), others.values().stream()).toList()) {
            try {
                call.send(new MoveMessage.Apply());
                var _ = call.receive(deadline);
            } catch (PeerLostException | RetriableException | UserException e) {
                LOG.info("Node {} may not show the rows of {} yet: {}", call.peer(), opening.token(), e.getMessage());
            }
        }
    }

    private void tellOthers(MoveMessage message) {
        List.copyOf(others.values()).forEach(call -> tell(call, message));
    }

    private void tell(TypedCall<MoveMessage, MoveMessage> other, MoveMessage message) {
        try {
            other.send(message);
        } catch (PeerLostException | RetriableException e) {
            lose(other, e);
        }
    }

    /** A large copy takes any time to write or fetch. The call ends if the receiver dies. */
    private MoveMessage answerOfPrimary() {
        while (true) {
            Optional<MoveMessage> message = holder.poll(context.deadline(POLL));
            if (message.isPresent()) {
                return message.get();
            }
            checkpoint.run();
        }
    }

    /** Empty if the receiver is lost. */
    private Optional<MoveMessage> answerOf(TypedCall<MoveMessage, MoveMessage> other) {
        while (others.containsKey(other.peer())) {
            try {
                Optional<MoveMessage> message = other.poll(context.deadline(POLL));
                if (message.isPresent()) {
                    return message;
                }
            } catch (PeerLostException | RetriableException e) {
                lose(other, e);
            }
            checkpoint.run();
        }
        return Optional.empty();
    }

    private void lose(TypedCall<MoveMessage, MoveMessage> other, RuntimeException cause) {
        LOG.info("Node {} has left {}, and is called again if it is alive: {}", other.peer(), opening.token(),
                cause.getMessage());
        lastLoss = cause;
        others.remove(other.peer());
        other.close();
    }

    @Override
    public void close() {
        others.values().forEach(TypedCall::close);
        holder.close();
    }
}
