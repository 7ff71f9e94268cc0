package io.millrace.ingest.consume;

import io.millrace.ingest.pin.OtherShardException;
import io.millrace.ingest.pin.Pins;
import io.millrace.ingest.pin.ShardRule;
import io.millrace.ingest.source.RecordSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** Makes one consumer follow its {@link ShardRule}, and keeps the topic partitions that it may not read. Owned by the consumer's thread. */
final class Parking {
    private final Pins pins;
    private final Timing timing;
    private final RecordSource source;
    private final Assignment assignment;
    private final ConsumerLog log;
    private ShardRule seen;
    /** The topic partitions for which a rebalance was requested. Another one helps only after something has changed. */
    private final Set<TopicPartition> complained = new HashSet<>();

    Parking(Pins pins, Timing timing, RecordSource source, Assignment assignment, ConsumerLog log) {
        this.pins = pins;
        this.timing = timing;
        this.source = source;
        this.assignment = assignment;
        this.log = log;
        this.seen = pins.rule();
    }

    /** Once in each round. Returns the topic partitions whose ledgers must be taken again, because the terms have changed. */
    List<TopicPartition> follow() {
        ShardRule before = seen;
        seen = pins.rule();
        if (seen.equals(before)) {
            return List.of();
        }
        complained.clear();
        assignment.inPhase(PartitionPhase.ACQUIRING).forEach(each -> each.sleepUntil(timing.nowNs()));
        if (seen.terms().equals(before.terms())) {
            return List.of();
        }
        source.rejoin();
        return assignment.all().stream().map(OwnedPartition::topicPartition).toList();
    }

    void park(OwnedPartition partition, OtherShardException refusal) {
        TopicPartition name = partition.topicPartition();
        String why = name + " waits: " + refusal.getMessage();
        boolean isNews = !why.equals(partition.parkedFor()) && !seen.ignores(name.partition());
        partition.park(why);
        partition.sleepUntil(timing.inNs(timing.tuning().longestPause()));
        if (isNews) {
            log.record(why);
        }
        if (isNews && refusal.mayOthersRead() && complained.add(name)) {
            source.rejoin();
        }
    }

    /** Its ledger was taken. What was parked here did not count as load, so the group may be uneven now. */
    void taken(OwnedPartition partition) {
        if (!partition.parkedFor().isEmpty()) {
            source.rejoin();
        }
        release(partition);
    }

    /** Also when its ledger could not be read: then the group's leader may not have read it either. */
    void release(OwnedPartition partition) {
        complained.remove(partition.topicPartition());
        partition.park("");
    }

    /** What waits and why; empty for nothing. */
    String reason() {
        List<String> all = assignment.all()
                .stream()
                .filter(each -> !each.parkedFor().isEmpty() && !seen.ignores(each.topicPartition().partition()))
                .map(OwnedPartition::parkedFor)
                .toList();
        return all.isEmpty() ? seen.notice()
                : all.getFirst() + (all.size() > 1 ? ". " + (all.size() - 1) + " more topic partitions wait" : "");
    }
}
