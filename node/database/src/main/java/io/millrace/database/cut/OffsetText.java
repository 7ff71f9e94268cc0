package io.millrace.database.cut;

import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The file of offsets beside frozen parts: SYSTEM SEEK statements, and comments. Pure.
 *
 * @param shard   empty if the parts have the rows of all shards
 * @param ledgers by Kafka table
 * @param doubts  why the offsets are missing or may not be exact
 */
record OffsetText(QualifiedName table, Optional<String> shard, Map<QualifiedName, List<CutLedger>> ledgers,
        List<String> doubts) {
    private static final Comparator<CutLedger> ORDER = Comparator
            .<CutLedger, String> comparing(each -> each.key().topic())
            .thenComparingInt(each -> each.key().topicPartition())
            .thenComparing(each -> each.key().path());

    String text() {
        StringBuilder out = new StringBuilder();
        comment(out, "Kafka offsets of the frozen parts of " + table + shard.map(name -> " in shard " + name).orElse("")
                + " (offsets/1)");
        if (doubts.isEmpty()) {
            comment(out, "The parts have the rows of exactly the messages before these offsets.");
        }
        doubts.forEach(doubt -> comment(out, "WARNING: " + doubt + "."));
        if (shard.isPresent()
                && ledgers.values().stream().flatMap(List::stream).anyMatch(each -> each.state().shard().isEmpty())) {
            comment(out,
                    "WARNING: Each shard is frozen at an instant of its own. If a topic partition has rows in several shards, its offset differs");
            comment(out, "between their files, and none fits all. Pause the consumers before FREEZE, or use BACKUP.");
        }
        ledgers.forEach((kafkaTable, all) -> seeks(out.append('\n'), kafkaTable, all.stream()
                .filter(each -> shard.isEmpty() || each.state().shard().isEmpty()
                        || each.state().shard().equals(shard.get()))
                .sorted(ORDER)
                .toList()));
        return out.toString();
    }

    private static void seeks(StringBuilder out, QualifiedName kafkaTable, List<CutLedger> ledgers) {
        comment(out, kafkaTable + ". Topic partitions that are not listed are not known to have rows in the parts.");
        Map<List<Object>, Long> counts = ledgers.stream()
                .collect(Collectors.groupingBy(OffsetText::topicPartition, Collectors.counting()));
        for (CutLedger each : ledgers) {
            String seek = "SYSTEM SEEK " + kafkaTable + " TOPIC " + SqlText.string(each.key().topic()) + " PARTITION "
                    + each.key().topicPartition()
                    + " TO OFFSET " + each.state().nextOffset() + ";";
            if (counts.getOrDefault(topicPartition(each), 0L) > 1) {
                comment(out, "Only for " + each.key() + " with the topic id " + each.state().topicId() + ": " + seek);
            } else {
                out.append(seek).append('\n');
            }
        }
    }

    /** A topic partition has several ledgers if Kafka clusters share their names. */
    private static List<Object> topicPartition(CutLedger ledger) {
        return List.of(ledger.key().topic(), ledger.key().topicPartition());
    }

    /** A name with a line break must not become a statement. */
    private static void comment(StringBuilder out, String text) {
        out.append("-- ").append(text.replaceAll("\\R", " ")).append('\n');
    }
}
