package io.millrace.pipelines.proposal;

import io.millrace.formats.infer.ColumnRules;
import io.millrace.ingest.block.VirtualColumn;
import io.millrace.ingest.peek.TopicSample;
import io.millrace.ingest.settings.DeduplicationSettings;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.regex.Pattern;

/**
 * Offers {@code kafka_deduplicate_by} for a field that looks like the id of an event, or checks the key that the user has given. It is never
 * set unasked, since it drops rows. Pure.
 *
 * @param queue the columns of the Kafka table
 */
record RepeatNote(TopicSample sample, SampleParser parser, Schema queue) {
    private static final String NAME = "repeats";
    private static final Pattern ID_OF_EVENT = Pattern
            .compile("((event|message|msg|request|idempotency) )(id|uuid|key)|id|uuid|guid");
    /** An id has at most one repeat in so many rows. */
    private static final int REPEATED_ONE_IN = 10;

    Optional<Proposal.Line> line() {
        Optional<String> given = parser.table().reading().deduplication().map(DeduplicationSettings::key);
        List<String> names = given.map(List::of)
                .orElseGet(() -> queue.names()
                        .stream()
                        .filter(name -> ID_OF_EVENT.matcher(String.join(" ", ColumnRules.words(name))).matches())
                        .sorted(Comparator.comparingInt(String::length).reversed())
                        .toList());
        if (names.isEmpty()) {
            return Optional.empty();
        }
        Block rows = parser
                .parse(sample.messages().stream().filter(message -> message.content().hasValue()).toList(), queue, "")
                .rows();
        if (given.isPresent()) {
            return Optional.of(Proposal.Line.note(NAME, "", "Repeats are dropped only within a topic partition. "
                    + partitionsByKey(rows, given.get()).map(this::finding)
                            .orElse("The sample is not checked for this key.")));
        }
        return names.stream()
                .flatMap(name -> partitionsByKey(rows, name).filter(keys -> areIds(keys, rows.rowCount()))
                        .map(keys -> offer(name, keys))
                        .stream())
                .findFirst();
    }

    /** For each value but an empty one, the topic partitions of its rows. Empty if the key is no column. */
    private static Optional<Map<String, List<String>>> partitionsByKey(Block rows, String key) {
        Optional<FieldSample> partitions = field(rows, VirtualColumn.PARTITION.columnName());
        return field(rows, key).filter(_ -> partitions.isPresent()).map(values -> {
            IntFunction<Optional<String>> keyOf = values.textByRow();
            IntFunction<Optional<String>> partitionOf = partitions.orElseThrow().textByRow();
            Map<String, List<String>> found = new HashMap<>();
            for (int row = 0; row < rows.rowCount(); row++) {
                found.computeIfAbsent(keyOf.apply(row).orElse(""), _ -> new ArrayList<>())
                        .add(partitionOf.apply(row).orElse(""));
            }
            found.remove("");
            return found;
        });
    }

    private static Optional<FieldSample> field(Block rows, String name) {
        return FieldSample.find(FieldSample.of(rows.schema(), rows), name);
    }

    private static boolean areIds(Map<String, List<String>> keys, int rowCount) {
        return rowCount > 1 && (rowCount - keys.size()) * REPEATED_ONE_IN <= rowCount;
    }

    private Proposal.Line offer(String name, Map<String, List<String>> keys) {
        String setting = DeduplicationSettings.KEY + " = " + SqlText.string(SqlText.identifier(name));
        return spreadCount(keys) > 0
                ? Proposal.Line.note(NAME, "", "The setting " + setting + " would miss repeats. " + finding(keys))
                : Proposal.Line.note(NAME, setting,
                        "If " + name + " is the id of an event, the Kafka table's setting " + setting + " drops"
                                + " events that a producer sends twice. " + finding(keys));
    }

    private static long spreadCount(Map<String, List<String>> keys) {
        return keys.values().stream().filter(partitions -> Set.copyOf(partitions).size() > 1).count();
    }

    private String finding(Map<String, List<String>> keys) {
        String remedy = " Let the producer use the id as the message's key.";
        if (spreadCount(keys) > 0) {
            return "Values that the sample has in several topic partitions: " + spreadCount(keys) + "." + remedy;
        }
        long repeatCount = keys.values().stream().mapToLong(partitions -> partitions.size() - 1).sum();
        boolean mayMove = sample.topic().partitionCount() > 1
                && sample.messages().stream().anyMatch(message -> message.content().keyLength() == 0);
        return (repeatCount == 0 ? "The sample has no repeat."
                : "Repeats in the sample: " + repeatCount + ", each in the topic partition of its first.")
                + (mayMove
                        ? " But messages without a key may go to any topic partition, where a repeat is missed."
                                + remedy
                        : "");
    }
}
