package io.millrace.storage.zkrecovery;

import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.log.TableLog;
import io.millrace.storage.journal.LedgerStates;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The positions of ledgers according to the source ranges of parts, where no known step of a ledger is later. Read by one thread. */
final class StoredOffsets {

    /** By the ledger's path: its last messages. */
    private final Map<String, SourceRange> newest = new HashMap<>();
    private final Set<String> unaccounted = new HashSet<>();
    private final Set<String> feeding = new HashSet<>();
    private final Set<PartId> gone;
    /** By the path that the names alone lead to: the known ledgers of all Kafka clusters, each with its topic's id. */
    private final Map<String, Map<String, String>> namesakes = new HashMap<>();
    private final PlanLines lines;

    StoredOffsets(CommitSelection fates, Map<String, List<LedgerState>> copiedLedgers, PlanLines lines) {
        this.lines = lines;
        this.gone = fates.takenBack()
                .stream()
                .flatMap(KnownCommit::entries)
                .flatMap(each -> each.newParts().stream())
                .map(PartFact::partId)
                .collect(Collectors.toSet());
        copiedLedgers.forEach((path, states) -> namesakes
                .computeIfAbsent(LedgerKey.ofPath(path).shared().path(), _ -> new TreeMap<>())
                .put(path, Collections.max(states, LedgerStates.ORDER).topicId()));
    }

    /** @param groups whose messages reach the table */
    void add(LogBase log, Set<String> groups) {
        feeding.addAll(groups);
        Map<String, Long> lastSteps = new HashMap<>();
        log.known()
                .entries()
                .forEach((index, entry) -> LedgerStep.of(entry).forEach(step -> lastSteps.put(step.ledger(), index)));
        SortedMap<String, SourceRange> found = new TreeMap<>();
        // In the order of the log, since a topic may have been created again.
        List<PartFact> parts = log.partSet()
                .values()
                .stream()
                .filter(part -> !gone.contains(part.partId()) && !part.sourceRanges().isEmpty())
                .sorted(Comparator.comparingLong(PartFact::maxBlock))
                .toList();
        for (PartFact part : parts) {
            for (SourceRange range : part.sourceRanges()) {
                groups.stream()
                        .map(group -> ledgerOf(group, range))
                        .filter(path -> lastSteps.getOrDefault(path, TableLog.START) < part.maxBlock())
                        .forEach(path -> found.merge(path, range, StoredOffsets::later));
            }
        }
        found.forEach((path, range) -> {
            if (groups.size() == 1 || namesakes.containsKey(LedgerKey.ofPath(path).shared().path())) {
                newest.merge(path, range, StoredOffsets::later);
                if (!log.isAccountedFor()) {
                    unaccounted.add(path);
                }
            } else if (!log.isAccountedFor()) {
                lines.warnOfDoubles("Table " + lines.table(log) + " has the messages of " + range.topic() + "-"
                        + range.topicPartition() + " up to offset "
                        + (range.endOffsetExclusive() - 1) + ", but it is not known for which of the groups "
                        + new TreeSet<>(groups)
                        + ". Set the offset with SYSTEM SEEK");
            }
        });
    }

    private String ledgerOf(String group, SourceRange range) {
        String shared = new LedgerKey(group, range.topic(), range.topicPartition()).path();
        return namesakes.getOrDefault(shared, Map.of())
                .entrySet()
                .stream()
                .filter(each -> each.getValue().equals(range.topicId()))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(shared);
    }

    private static SourceRange later(SourceRange old, SourceRange next) {
        return old.topicId().equals(next.topicId()) && old.endOffsetExclusive() > next.endOffsetExclusive() ? old
                : next;
    }

    /** The ledgers with messages in a table whose journal is incomplete, as that of format level 6 is. */
    Set<String> unaccounted() {
        return unaccounted;
    }

    /** Whether the ledger's messages are meant for some table. */
    boolean feedsTables(String ledger) {
        return feeding.contains(LedgerKey.ofPath(ledger).group());
    }

    /** The ledger's last messages in a table. */
    Optional<SourceRange> newest(String ledger) {
        return Optional.ofNullable(newest.get(ledger));
    }
}
