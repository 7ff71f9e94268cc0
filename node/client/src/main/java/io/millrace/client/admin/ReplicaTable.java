package io.millrace.client.admin;

import io.millrace.api.rpc.proto.ListReplicasResponse;
import io.millrace.api.rpc.proto.Replica;
import io.millrace.api.rpc.proto.ReplicaDetail;
import io.millrace.api.terminal.TextTable;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The replicas of one table. Each node reports all replicas, but details only of its own, so a replica's own node is preferred. */
record ReplicaTable(PrintStream out) {
    void print(List<ListReplicasResponse> answers) {
        Map<String, Replica> byName = new TreeMap<>();
        for (ListReplicasResponse answer : answers) {
            for (Replica replica : answer.getReplicasList()) {
                byName.merge(replica.getName(), replica, (old, now) -> now.hasDetail() ? now : old);
            }
        }
        TextTable table = TextTable.plain(List.of("replica", "node", "alive", ">applied", ">log end", "state hash",
                ">queue", "phase", "read-only", "last exception"));
        for (Replica each : byName.values()) {
            ReplicaDetail detail = each.getDetail();
            boolean isKnown = each.hasDetail();
            table.row(List.of(each.getName(), each.getNode(), Figures.yesNo(each.getAlive()),
                    Long.toString(each.getAppliedIndex()),
                    Figures.number(each.hasLogEndIndex(), each.getLogEndIndex()), Figures.hash(each.getStateHash()),
                    Figures.number(isKnown, detail.getQueueSize()),
                    isKnown ? Figures.text(detail.getPhase()) : Figures.UNKNOWN,
                    isKnown ? readOnly(detail) : Figures.UNKNOWN, Figures.text(detail.getLastException())));
        }
        if (byName.isEmpty()) {
            out.println("no replicas");
            return;
        }
        table.print(out);
        List<String> alarms = alarms(byName.values());
        if (!alarms.isEmpty()) {
            out.println();
            alarms.forEach(out::println);
        }
        if (byName.values().stream().anyMatch(each -> !each.hasDetail())) {
            out.println();
            out.println("- is known only to the replica's own node; use --all to ask all nodes");
        }
    }

    private static String readOnly(ReplicaDetail detail) {
        return detail.getReadOnly() ? Figures.text(detail.getReadOnlyReason()) : "no";
    }

    /** An alarm for each replica whose state hash differs from another's at the same log index. */
    private static List<String> alarms(Collection<Replica> replicas) {
        List<String> lines = new ArrayList<>();
        Map<Long, Replica> firstAt = new TreeMap<>();
        for (Replica replica : replicas) {
            Replica first = firstAt.putIfAbsent(replica.getAppliedIndex(), replica);
            if (first != null && !first.getStateHash().equals(replica.getStateHash())) {
                lines.add("ALARM: replicas " + first.getName() + " and " + replica.getName()
                        + " differ at log index " + replica.getAppliedIndex() + ": state hash " + first.getStateHash()
                        + " and " + replica.getStateHash());
            }
        }
        return lines;
    }
}
