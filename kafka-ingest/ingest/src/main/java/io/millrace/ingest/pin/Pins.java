package io.millrace.ingest.pin;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.time.Ticker;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** Applies the rule of one table to the ledgers of its group. For any thread. */
public record Pins(ShardRules rules, Ledgers ledgers, String group, Ticker ticker) {
    public ShardRule rule() {
        return rules.current();
    }

    /**
     * Step 2, for a topic partition without a ledger.
     *
     * @throws OtherShardException this node may not read it
     */
    public void admit(int topicPartition) {
        rule().require(topicPartition, Optional.empty());
    }

    /**
     * Step 2. Returns the state to take.
     *
     * @throws OtherShardException this node may not read it
     */
    public LedgerState admit(int topicPartition, LedgerState found) {
        if (!rules.isCatalogCurrent()) {
            // Taking the ledger would replace its owner, which may be the only record of its home shard, or of the table that has read it.
            throw new RetriableException("this node has not reached the end of the DDL log");
        }
        ShardRule rule = rule();
        if (rule.isPinned() && rule.isStrange(found)) {
            rule = rules.fresh();
        }
        rule.require(topicPartition, rule.homeOf(found));
        return rule.stamp(found);
    }

    /**
     * Step 1. A topic partition without a home is absent.
     *
     * @param cluster the id of the Kafka cluster; empty if its brokers report none
     */
    Map<TopicPartition, String> homes(String cluster, String topic, List<Integer> topicPartitions) {
        List<LedgerKey> own = topicPartitions.stream().map(each -> new LedgerKey(cluster, group, topic, each)).toList();
        Map<LedgerKey, LedgerState> found = new HashMap<>(ledgers.readAll(own));
        List<LedgerKey> shared = own.stream().filter(key -> !found.containsKey(key)).map(LedgerKey::shared).toList();
        if (!shared.isEmpty()
                && ledgers.names()
                        .find(cluster, group, topic, shared.getFirst().topicPartition())
                        .cluster()
                        .isEmpty()) {
            found.putAll(ledgers.readAll(shared));
        }
        ShardRule known = rule();
        ShardRule rule = found.values().stream().anyMatch(known::isStrange) ? rules.fresh() : known;
        Map<TopicPartition, String> homes = new HashMap<>();
        found.forEach((key, ledger) -> rule.homeOf(ledger)
                .ifPresent(home -> homes.put(new TopicPartition(topic, key.topicPartition()), home)));
        return homes;
    }
}
