package io.millrace.clustertests.simulation;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** How often what happened. One thread; batches add up those of their threads. */
final class FaultCounts {
    static final List<FaultKind> AT_JOB_STEPS = List.of(FaultKind.KILL_AT_FAILPOINT, FaultKind.PAUSE_AT_FAILPOINT,
            FaultKind.ZK_OUTAGE);

    private final Map<FaultKind, Long> fired = new EnumMap<>(FaultKind.class);
    private final Map<String, Long> failpoints = new HashMap<>();

    private final Map<StatementKind, Long> statements = new EnumMap<>(StatementKind.class);
    private long partlyShownCount;

    void succeeded(StatementKind kind) {
        statements.merge(kind, 1L, Long::sum);
    }

    /** Queries have shown so many new rows in some of their targets only. */
    void partlyShown(long count) {
        partlyShownCount += count;
    }

    List<StatementKind> neverSucceeded() {
        return Stream.of(StatementKind.values()).filter(kind -> !statements.containsKey(kind)).toList();
    }

    String statementSummary() {
        return "statements that succeeded: " + statements + "; new rows that a query showed in only some targets: "
                + partlyShownCount;
    }

    void fired(FaultKind kind) {
        fired.merge(kind, 1L, Long::sum);
    }

    void reached(String failpoint) {
        failpoints.merge(failpoint, 1L, Long::sum);
    }

    void add(FaultCounts more) {
        more.fired.forEach((kind, count) -> fired.merge(kind, count, Long::sum));
        more.statements.forEach((kind, count) -> statements.merge(kind, count, Long::sum));
        partlyShownCount += more.partlyShownCount;
        more.failpoints.forEach((name, count) -> failpoints.merge(name, count, Long::sum));
    }

    long total() {
        return fired.values().stream().mapToLong(Long::longValue).sum();
    }

    Map<String, Long> failpoints() {
        return failpoints;
    }

    boolean hasFired(Set<FaultKind> kinds) {
        return kinds.stream().anyMatch(fired::containsKey);
    }

    List<FaultKind> never() {
        List<FaultKind> out = new ArrayList<>(List.of(FaultKind.values()));
        out.removeAll(fired.keySet());
        return out;
    }

    @Override
    public String toString() {
        StringBuilder out = new StringBuilder();
        fired.forEach((kind, count) -> out.append(out.isEmpty() ? "" : ", ").append(kind).append(' ').append(count));
        return out.toString();
    }
}
