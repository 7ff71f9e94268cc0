package io.millrace.storage.cut;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.time.Deadline;
import io.millrace.storage.call.PeerCalls;
import io.millrace.storage.call.PeerLostException;
import io.millrace.storage.call.TypedCall;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.Replicas;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import io.millrace.storage.transfer.ServedFile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's side of cuts: it arms its replicas, and holds their files while the coordinator's call lasts. For any thread. */
public final class NodeCuts implements HeldCuts {
    private static final Logger LOG = LoggerFactory.getLogger(NodeCuts.class);
    /** How long to wait for replicas that lag. The cut then goes on without them. */
    static final Duration CAPTURE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LOOK_EVERY = Duration.ofMillis(500);
    private static final int PARTS_PER_PIECE = 2000;

    private final ReplicaContext context;
    private final Replicas replicas;
    private final Map<String, CapturedFiles> held = new ConcurrentHashMap<>();

    public NodeCuts(ReplicaContext context, Replicas replicas) {
        this.context = context;
        this.replicas = replicas;
    }

    public void serve(PeerCalls calls) {
        CutMessage.SERVICE.serve(calls, (first, call) -> {
            try {
                takePart(first, call);
            } catch (PeerLostException e) {
                LOG.debug("A cut of node {} has ended: {}", call.peer(), e.getMessage());
            }
        });
    }

    @Override
    public ServedFile open(String cutId, PartId part) {
        return Optional.ofNullable(held.get(cutId))
                .flatMap(files -> files.retain(part))
                .map(Replicas::served)
                .orElseThrow(() -> new RetriableException(
                        "node " + context.fence().node() + " does not hold part " + part + " for the cut"));
    }

    private void takePart(CutMessage first, TypedCall<CutMessage, CutMessage> call) {
        if (!(first instanceof CutMessage.Arm(String cutId, List<UUID> tables))) {
            throw new RetriableException("a cut must begin with its tables");
        }
        MarkerWatch marker = new MarkerWatch(context.znodes(), cutId);
        CapturedFiles files = new CapturedFiles(context.store());
        Signal ends = context.threads().newSignal();
        List<ArmedReplica> armed = tables.stream()
                .flatMap(table -> replicas.find(table).stream())
                .map(replica -> new ArmedReplica(replica, marker, files, ends))
                .toList();
        try {
            held.put(cutId, files);
            armed.forEach(each -> each.replica().addStop(each)); // step 1
            call.send(new CutMessage.Done(new LedgerHistory()));
            if (next(call, () -> {}) instanceof CutMessage.Collect) {
                context.failpoints().reach(CutFailpoints.BEFORE_CAPTURES);
                awaitCaptures(armed, ends); // step 4
                report(armed, call);
                context.failpoints().reach(CutFailpoints.AFTER_CAPTURES);
                Set<TableReplica> known = new HashSet<>(armed.stream().map(ArmedReplica::replica).toList());
                var _ = next(call, () -> files.renew(reopened(tables, known)));
            }
        } finally {
            armed.forEach(ArmedReplica::disarm);
            release(cutId);
        }
    }

    /** The tables whose replicas were not known yet, and are now. */
    private Set<UUID> reopened(List<UUID> tables, Set<TableReplica> known) {
        return tables.stream()
                .filter(table -> replicas.find(table).filter(known::add).isPresent())
                .collect(Collectors.toSet());
    }

    /**
     * For a node without ZooKeeper: holds what queries see of a table here, until {@link #release}. The parts come in their order.
     *
     * @throws RetriableException a file has just been found damaged
     */
    public List<CutPart> holdVisible(String cutId, PartSnapshot snapshot) {
        CapturedFiles files = held.computeIfAbsent(cutId, _ -> new CapturedFiles(context.store()));
        List<CutPart> parts = new ArrayList<>();
        for (VisiblePart part : snapshot.parts()) {
            if (!files.hold(part.partId())) {
                throw new RetriableException("part " + part.name() + " is damaged on this node");
            }
            parts.add(new CutPart(part.fact(), List.of(context.fence().node()), List.of()));
        }
        return parts;
    }

    /** Releases the files of a cut. Harmless to repeat. */
    public void release(String cutId) {
        Optional.ofNullable(held.remove(cutId)).ifPresent(CapturedFiles::close);
    }

    /** Waits as long as the call lasts. */
    private CutMessage next(TypedCall<CutMessage, CutMessage> call, Runnable meanwhile) {
        while (true) {
            Optional<CutMessage> message = call.poll(Deadline.after(context.ticker(), LOOK_EVERY));
            if (message.isPresent()) {
                return message.get();
            }
            meanwhile.run();
        }
    }

    private void awaitCaptures(List<ArmedReplica> armed, Signal ends) {
        Deadline deadline = Deadline.after(context.ticker(), CAPTURE_TIMEOUT);
        armed.forEach(each -> each.replica().lookSoon());
        try {
            for (ArmedReplica each : armed) {
                for (long seen = ends.count(); each.mayStillCapture() && !deadline.isPassed(); seen = ends.count()) {
                    ends.awaitBeyond(seen, LOOK_EVERY);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RetriableException("the node is stopping", e);
        }
    }

    private static void report(List<ArmedReplica> armed, TypedCall<CutMessage, CutMessage> call) {
        LedgerHistory history = new LedgerHistory();
        for (ArmedReplica each : armed) {
            each.capture().ifPresentOrElse(capture -> {
                history.addAll(each.history());
                send(capture, call);
            }, () -> {
                each.disarm();
                call.send(new CutMessage.Missed(each.replica().tableId(), each.whyNot()));
            });
        }
        call.send(new CutMessage.Done(history));
    }

    private static void send(Capture capture, TypedCall<CutMessage, CutMessage> call) {
        List<Capture.Part> parts = capture.parts();
        int from = 0;
        do {
            int end = Math.min(parts.size(), from + PARTS_PER_PIECE);
            call.send(new CutMessage.Piece(capture.with(parts.subList(from, end)), end == parts.size()));
            from = end;
        } while (from < parts.size());
    }
}
