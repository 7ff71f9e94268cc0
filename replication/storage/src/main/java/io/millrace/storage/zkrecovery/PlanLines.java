package io.millrace.storage.zkrecovery;

import io.millrace.coordination.ledger.LedgerKey;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The plan's lines for people, and the names in them. Owned by the planner's thread. */
final class PlanLines {

    private final Map<UUID, ZkRecoveryPlanner.Table> tables;
    private final List<ZkRecoveryPlan.Line> notes = new ArrayList<>();
    private final Set<ZkRecoveryPlan.Line> warnings = new LinkedHashSet<>();
    private final SortedMap<String, String> statementsInDoubt = new TreeMap<>();
    private boolean mayDoubleRows;

    PlanLines(Map<UUID, ZkRecoveryPlanner.Table> tables) {
        this.tables = tables;
    }

    void tell(String sentence) {
        notes.add(new ZkRecoveryPlan.Line(false, sentence + "."));
    }

    void warn(String sentence) {
        warnings.add(new ZkRecoveryPlan.Line(true, sentence + "."));
    }

    void warnOfDoubles(String sentence) {
        mayDoubleRows = true;
        warn(sentence);
    }

    /** @param name {@code number@shard} */
    void warnOfStatement(String name, String sql, String sentence) {
        statementsInDoubt.put(name, sql);
        warn(sentence);
    }

    ZkRecoveryPlan.Doubts doubts() {
        return new ZkRecoveryPlan.Doubts(statementsInDoubt, mayDoubleRows);
    }

    /** The warnings come last. */
    List<ZkRecoveryPlan.Line> all() {
        return Stream.concat(notes.stream(), warnings.stream()).toList();
    }

    String table(UUID id) {
        ZkRecoveryPlanner.Table table = tables.get(id);
        return table == null ? id.toString() : table.name();
    }

    String table(LogBase log) {
        return table(log.replica().tableId()) + " (" + log.id().path() + ")";
    }

    String tables(List<KnownCommit.Entry> entries) {
        return entries.stream().map(each -> table(each.log())).distinct().collect(Collectors.joining(", "));
    }

    /** Names the block, as the plural subject of a sentence. */
    String block(KnownCommit commit) {
        if (commit.steps().isEmpty()) {
            return "The rows of insert " + commit.token();
        }
        return "The messages " + commit.steps().stream().map(step -> {
            OptionalLong first = PlannedLedgers.firstOffset(commit, step);
            return (first.isPresent() ? first.getAsLong() + " to " : "up to ") + (step.after().nextOffset() - 1)
                    + " of " + ledger(step.ledger());
        }).collect(Collectors.joining(" and "));
    }

    static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    static String ledger(String path) {
        LedgerKey key = LedgerKey.ofPath(path);
        return key.topic() + "-" + key.topicPartition() + " (group " + key.group() + ")";
    }
}
