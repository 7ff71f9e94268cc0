package io.millrace.storage.sweep;

import io.millrace.coordination.log.PartId;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.ConfirmedRead;
import io.millrace.storage.call.PeerCalls;
import io.millrace.storage.call.Service;
import io.millrace.storage.detached.DetachedParts;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.ReplicaPhase;
import io.millrace.storage.replica.Replicas;
import io.millrace.storage.replica.TableReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** This node's answers to sweepers. For any thread. */
record NodeNeeds(ReplicaContext context, Replicas replicas, SweptTables tables) {
    static final String SERVICE = "sweep-2";
    /** The timeout for all logs together. A replica that takes longer is asked again in the next round. */
    private static final Duration CATCH_UP = Duration.ofSeconds(10);
    private static final Duration QUESTION_TIMEOUT = Duration.ofMinutes(1);

    void serve(PeerCalls calls) {
        new Service<>(SERVICE, NeedsQuestion.CODEC, NeedsAnswer.CODEC, QUESTION_TIMEOUT).serve(calls, this::answer);
    }

    private NeedsAnswer answer(NeedsQuestion question) {
        Map<UUID, String> vouched = new HashMap<>();
        Map<UUID, String> doubts = new HashMap<>();
        List<TableReplica> open = new ArrayList<>();
        if (question.asksToVouch()) {
            Set<UUID> stored = tables.stored();
            for (UUID table : question.parts().keySet()) {
                if (stored.contains(table)) {
                    replicas.find(table)
                            .ifPresentOrElse(open::add,
                                    () -> doubts.put(table, "it is detached, kept for UNDROP, or not open"));
                } else {
                    vouched.put(table, "");
                }
            }
        }
        Set<TableReplica> caughtUp = catchUp(open.stream().filter(NodeNeeds::follows).toList());
        Set<PartId> needed = neededOf(question);
        for (TableReplica replica : open) {
            if (caughtUp.contains(replica) && follows(replica)) { // again, as the records of a closed table may be gone
                vouched.put(replica.tableId(), replica.path().path());
            } else {
                doubts.put(replica.tableId(), "its replica is not at the end of the log; see system.replicas");
            }
        }
        return new NeedsAnswer(context.fence().node(), needed, vouched, doubts);
    }

    private static boolean follows(TableReplica replica) {
        return replica.view().phase() == ReplicaPhase.FOLLOWING && replica.standing().foreignLog().isEmpty();
    }

    private Set<TableReplica> catchUp(List<TableReplica> following) {
        if (following.isEmpty()) {
            return Set.of();
        }
        Map<TableReplica, Long> ends = context.fence().readSettled(() -> {
            ConfirmedRead.passThroughLeader(context.znodes());
            return following.stream().collect(Collectors.toMap(each -> each, each -> each.changes().endOfLog()));
        });
        Deadline deadline = Deadline.after(context.ticker(), CATCH_UP);
        return following.stream()
                .filter(each -> each.awaitApplied(ends.getOrDefault(each, Long.MAX_VALUE), deadline))
                .collect(Collectors.toSet());
    }

    private Set<PartId> neededOf(NeedsQuestion question) {
        // In this order, because the store has a part before its fetch ends.
        Set<PartId> all = new HashSet<>(replicas.beingFetched());
        all.addAll(context.store().coldParts().needed());
        context.store()
                .looseFiles()
                .ifPresent(files -> question.parts()
                        .keySet()
                        .forEach(table -> all.addAll(new DetachedParts(files, table).keptCold())));
        return question.parts()
                .values()
                .stream()
                .flatMap(List::stream)
                .filter(all::contains)
                .collect(Collectors.toSet());
    }
}
