package io.millrace.ingest.consume;

import io.millrace.coordination.commit.LedgerAdvance;
import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.SourceRange;
import io.millrace.formats.unknown.UnknownField;
import io.millrace.ingest.block.BlockTrace;
import io.millrace.ingest.block.ErrorPolicy;
import io.millrace.ingest.block.KeptMessage;
import io.millrace.ingest.block.Rejection;
import io.millrace.ingest.block.SourceBlock;
import io.millrace.ingest.block.SpareArrays;
import io.millrace.ingest.block.Withholding;
import io.millrace.ingest.pin.ShardRule;
import io.millrace.values.type.Block;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * A block that takes no more messages and is ready to be handed to the commit thread. The commit thread does not use {@code partitions};
 * the consumer's thread compares them with its assignment when the result is back.
 *
 * @param block the rows, sorted by topic, topic partition and offset. They share no memory with the builders of the open block
 * @param memory the arrays that hold the rows, which a later block may reuse
 * @param ranges the offsets taken from each topic partition, sorted by topic and partition. {@code partitions}, {@code advances} and
 *     {@code firstMessagesMs} have the same order
 * @param firstMessagesMs the Unix time of each topic partition's first message; negative if there is none
 */
record ClosedBlock(Block block, SpareArrays memory, List<OwnedPartition> partitions, List<SourceRange> ranges,
        List<LedgerAdvance> advances, List<Long> firstMessagesMs, String token, String group, Counts counts,
        BlockTrace trace, List<UnknownField> unknownFields, Withholding withholding) {

    /** Counts of the block's messages, by what became of them. {@code rejected} counts the messages that a view failed on and skipped. */
    record Counts(long messages, long payloadBytes, long skipped, long filtered, long errorRows, long rejected) {}

    SourceBlock toSource(LongConsumer made) {
        return new SourceBlock(block, ranges, advances, token, group, counts.messages(), trace, made, unknownFields,
                withholding);
    }

    /**
     * Returns a copy without the rows, so that their memory can be freed. It keeps all that the commit needs once the parts are written.
     */
    ClosedBlock withoutRows() {
        return new ClosedBlock(block.gather(new int[0], 0), new SpareArrays(), partitions, ranges, advances,
                firstMessagesMs,
                token, group, counts, new BlockTrace(0), List.of(), withholding);
    }

    /**
     * Returns the block with the ledger states that the shard rule requires: for a pinned table, they record the shard that stores the
     * rows.
     */
    ClosedBlock under(ShardRule rule) {
        return !rule.isPinned() ? this
                : new ClosedBlock(block, memory, partitions, ranges, advances.stream()
                        .map(each -> each.to(rule.stamp(each.next())))
                        .toList(), firstMessagesMs, token, group, counts, trace, unknownFields, withholding);
    }

    boolean holds(TopicPartition partition) {
        return partitions.stream().anyMatch(p -> p.topicPartition().equals(partition));
    }

    /**
     * Returns the block with corrected ledger counters for messages that a view rejected. Such a message no longer counts as inserted, but
     * as dead-lettered if it has a dead letter, and otherwise as skipped.
     */
    ClosedBlock withRejections(List<Rejection> rejections) {
        Map<KeptMessage, Boolean> hasLetter = new TreeMap<>(KeptMessage.ORDER);
        rejections.forEach(
                r -> hasLetter.merge(r.message(), r.policy() == ErrorPolicy.DEAD_LETTER_QUEUE, Boolean::logicalOr));
        List<LedgerAdvance> recounted = new ArrayList<>();
        for (int i = 0; i < ranges.size(); i++) {
            SourceRange range = ranges.get(i);
            List<Boolean> own = hasLetter.entrySet()
                    .stream()
                    .filter(e -> e.getKey().isOf(range))
                    .map(Map.Entry::getValue)
                    .toList();
            recounted.add(
                    recounted(advances.get(i), Collections.frequency(own, false), Collections.frequency(own, true), 0));
        }
        return new ClosedBlock(block, memory, partitions, ranges, recounted, firstMessagesMs, token, group,
                new Counts(counts.messages(), counts.payloadBytes(),
                        counts.skipped() + Collections.frequency(hasLetter.values(), false), counts.filtered(),
                        counts.errorRows(), hasLetter.size()),
                trace, unknownFields, withholding);
    }

    /**
     * Returns the block with corrected ledger counters: the given number of messages of each range counts as repeated instead of inserted.
     */
    ClosedBlock withRepeats(Map<SourceRange, Long> repeats) {
        List<LedgerAdvance> recounted = IntStream.range(0, ranges.size())
                .mapToObj(i -> recounted(advances.get(i), 0, 0, repeats.getOrDefault(ranges.get(i), 0L)))
                .toList();
        return new ClosedBlock(block, memory, partitions, ranges, recounted, firstMessagesMs, token, group, counts,
                trace, unknownFields, withholding);
    }

    private static LedgerAdvance recounted(LedgerAdvance advance, long skipped, long deadLettered, long repeated) {
        LedgerState next = advance.next();
        Counters old = next.counters();
        Counters counters = new Counters(old.consumed(), old.inserted() - skipped - deadLettered - repeated,
                old.filtered(), old.skipped() + skipped, old.deadLettered() + deadLettered, old.gap(),
                old.repeated() + repeated);
        return advance.to(
                new LedgerState(next.topicId(), next.nextOffset(), next.leaderEpoch(), next.owner(), next.epoch(),
                        counters, next.gaps(), next.token(), next.formerTopicIds(), next.shard()));
    }
}
