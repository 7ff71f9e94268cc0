package io.millrace.database.table;

import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.SourceRange;
import io.millrace.ingest.source.TopicIds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The ends of a Kafka table's topic partitions, and which of them the ledgers have not reached yet. Pure; owned by one thread. */
final class LedgerGoal {
    private record Place(String group, String topic, int topicPartition) {}

    private final List<SourceRange> open;
    private final Set<String> groups;
    private final boolean isShared;
    /** Several Kafka clusters may have a ledger for one place. */
    private final Map<Place, Map<LedgerKey, LedgerState>> known = new HashMap<>();

    /**
     * @param groups   one, or one for each shard
     * @param isShared only one of the groups reads each topic partition
     */
    LedgerGoal(List<SourceRange> ranges, Set<String> groups, boolean isShared) {
        this.open = new ArrayList<>(ranges);
        this.groups = groups;
        this.isShared = isShared;
    }

    void update(Map<LedgerKey, LedgerState> read) {
        read.forEach((key, state) -> known
                .computeIfAbsent(new Place(key.group(), key.topic(), key.topicPartition()), _ -> new HashMap<>())
                .put(key, state));
        open.removeIf(range -> isShared ? groups.stream().anyMatch(group -> isReached(range, group))
                : !groups.isEmpty() && groups.stream().allMatch(group -> isReached(range, group)));
    }

    /** Without ids, a ledger of another cluster cannot be told from the right one, so all must be there. */
    private boolean isReached(SourceRange range, String group) {
        Predicate<LedgerState> isThere = ledger -> ledger.nextOffset() >= range.endOffsetExclusive()
                && !ledger.owner().equals(LedgerState.UNSTARTED);
        Collection<LedgerState> ledgers = ledgersOf(range, group).values();
        List<LedgerState> certain = ledgers.stream()
                .filter(ledger -> !range.topicId().equals(TopicIds.UNTOLD) && ledger.topicId().equals(range.topicId()))
                .toList();
        return certain.isEmpty() ? !ledgers.isEmpty() && ledgers.stream().allMatch(isThere)
                : certain.stream().anyMatch(isThere);
    }

    /** Not those of an earlier topic with that name. */
    private Map<LedgerKey, LedgerState> ledgersOf(SourceRange range, String group) {
        Map<LedgerKey, LedgerState> found = new HashMap<>(
                known.getOrDefault(new Place(group, range.topic(), range.topicPartition()), Map.of()));
        found.values().removeIf(ledger -> TopicIds.areOfTwo(ledger.topicId(), range.topicId()));
        return found;
    }

    private Stream<Map<LedgerKey, LedgerState>> ledgersOfOpen() {
        return open.stream().flatMap(range -> groups.stream().map(group -> ledgersOf(range, group)));
    }

    boolean isReached() {
        return open.isEmpty();
    }

    List<SourceRange> open() {
        return List.copyOf(open);
    }

    Set<String> topics() {
        return open.stream().map(SourceRange::topic).collect(Collectors.toSet());
    }

    /** The known ledgers of the open ranges. */
    List<LedgerKey> behind() {
        return ledgersOfOpen().flatMap(ledgers -> ledgers.keySet().stream()).toList();
    }

    /** Whether a node has one of those ledgers. Any may be about to take one that has no consumer as its owner. */
    boolean mayBeOwner(String node) {
        return ledgersOfOpen().anyMatch(ledgers -> ledgers.isEmpty() || ledgers.values()
                .stream()
                .anyMatch(ledger -> ledger.owner().startsWith(node + "/") || !ledger.owner().contains("/")));
    }
}
