package io.millrace.coordination.ledger;

import io.millrace.coordination.codec.Fields;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The text form of {@link LedgerPosition}s: an object for each topic, and in it a line of numbers for each topic partition. These are the
 * topic partition, version, next offset, leader epoch, epoch, consumed before, inserted, filtered, skipped, dead-lettered and gap. The
 * shard follows if there is one. Topic partitions that have had repeats are named with that counter in the object {@code repeated}.
 */
public final class PositionCodec {
    private static final int NUMBER_COUNT = 11;

    private record Topic(String cluster, String group, String name, String id) {}

    private PositionCodec() {}

    /** Positions of one topic come together; otherwise the order stays. */
    public static List<Fields> encode(Collection<LedgerPosition> positions) {
        Map<Topic, List<LedgerPosition>> byTopic = new LinkedHashMap<>();
        for (LedgerPosition each : positions) {
            LedgerKey key = each.key();
            byTopic.computeIfAbsent(new Topic(key.cluster(), key.group(), key.topic(), each.topicId()),
                    _ -> new ArrayList<>())
                    .add(each);
        }
        List<Fields> topics = new ArrayList<>();
        byTopic.forEach((topic, at) -> {
            Fields fields = topic.cluster().isEmpty() ? new Fields() : new Fields().with("cluster", topic.cluster());
            fields = fields.with("group", topic.group())
                    .with("topic", topic.name())
                    .with("topicId", topic.id())
                    .withStrings("at", at.stream().map(PositionCodec::line).toList());
            topics.add(withRepeats(fields, at));
        });
        return topics;
    }

    private static Fields withRepeats(Fields topic, List<LedgerPosition> positions) {
        List<LedgerPosition> repeating = positions.stream().filter(at -> at.counters().repeated() > 0).toList();
        Fields counts = new Fields();
        for (LedgerPosition at : repeating) {
            counts = counts.with(Integer.toString(at.key().topicPartition()), at.counters().repeated());
        }
        return repeating.isEmpty() ? topic : topic.with("repeated", counts);
    }

    private static String line(LedgerPosition at) {
        Counters counters = at.counters();
        return at.key().topicPartition() + " " + at.version() + " " + at.nextOffset() + " " + at.leaderEpoch() + " "
                + at.epoch() + " "
                + at.consumedBefore() + " " + counters.inserted() + " " + counters.filtered() + " " + counters.skipped()
                + " "
                + counters.deadLettered() + " " + counters.gap() + (at.shard().isEmpty() ? "" : " " + at.shard());
    }

    /** @throws IllegalArgumentException a line is not a position */
    public static List<LedgerPosition> decode(List<Fields> topics) {
        List<LedgerPosition> positions = new ArrayList<>();
        for (Fields fields : topics) {
            Topic topic = new Topic(fields.optionalString("cluster").orElse(""), fields.string("group"),
                    fields.string("topic"),
                    fields.string("topicId"));
            Fields repeats = fields.has("repeated") ? fields.object("repeated") : new Fields();
            fields.strings("at").forEach(line -> positions.add(position(topic, line, repeats)));
        }
        return positions;
    }

    private static LedgerPosition position(Topic topic, String line, Fields repeats) {
        String[] words = line.split(" ", NUMBER_COUNT + 1);
        if (words.length < NUMBER_COUNT) {
            throw new IllegalArgumentException("not the position of a ledger: '" + line + "'");
        }
        long[] counts = Arrays.stream(words, 6, NUMBER_COUNT).mapToLong(Long::parseLong).toArray();
        long repeated = repeats.has(words[0]) ? repeats.longValue(words[0]) : 0;
        return new LedgerPosition(
                new LedgerKey(topic.cluster(), topic.group(), topic.name(), Integer.parseInt(words[0])),
                Integer.parseInt(words[1]), topic.id(), Long.parseLong(words[2]), Integer.parseInt(words[3]),
                Long.parseLong(words[4]),
                new Counters(Arrays.stream(counts).sum() + repeated, counts[0], counts[1], counts[2], counts[3],
                        counts[4], repeated),
                words.length > NUMBER_COUNT ? words[NUMBER_COUNT] : "", Long.parseLong(words[5]));
    }
}
