package io.millrace.pipelines.mirror;

import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.znode.Versioned;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.engine.KafkaEngine;
import io.millrace.ingest.consume.HistoryReader;
import io.millrace.ingest.source.TopicIds;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Finds what a mirror's Kafka table has not committed of its topic. Thread-safe. */
public record TopicLedgers(KafkaEngine queue, TableServices services) {

    /** Returns the offsets that each topic partition has now, by its ledger. */
    public Map<LedgerKey, SourceRange> holdings(HistoryReader topics) {
        String cluster = topics.cluster();
        Map<LedgerKey, SourceRange> holdings = new LinkedHashMap<>();
        topics.holdings()
                .forEach(
                        held -> holdings.put(
                                services.kafka()
                                        .ledgers()
                                        .names()
                                        .find(cluster, queue.settings().group(), held.topic(), held.topicPartition()),
                                held));
        return holdings;
    }

    /** Returns the ends of those ranges that the ledgers have not passed. */
    public List<SourceRange> unread(Map<LedgerKey, SourceRange> holdings) {
        List<SourceRange> unread = new ArrayList<>();
        holdings.forEach((key, held) -> {
            long next = services.kafka()
                    .ledgers()
                    .read(key)
                    .map(Versioned::value)
                    .filter(ledger -> !TopicIds.areOfTwo(ledger.topicId(), held.topicId()))
                    .map(ledger -> Math.max(ledger.nextOffset(), held.firstOffset()))
                    .orElse(held.firstOffset());
            if (next < held.endOffsetExclusive()) {
                unread.add(new SourceRange(held.topicId(), held.topic(), held.topicPartition(), next,
                        held.endOffsetExclusive()));
            }
        });
        return unread;
    }
}
