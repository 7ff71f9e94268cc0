package io.millrace.database.table;

import io.millrace.coordination.log.SourceRange;
import io.millrace.database.table.deduplication.Deduplicator;
import io.millrace.database.table.insert.InsertPlan;
import io.millrace.database.table.insert.ViewSink;
import io.millrace.ingest.block.ForwardingInsert;
import io.millrace.ingest.block.ForwardingSink;
import io.millrace.ingest.block.KeptMessage;
import io.millrace.ingest.block.PreparedInsert;
import io.millrace.ingest.block.SourceBlock;
import io.millrace.values.type.Block;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Drops the rows whose deduplication key was seen before from a Kafka table's blocks, before the table's materialized views get them. The
 * keys of the other rows are stored in the same commit as the block. Thread-safe.
 *
 * @param current gives the deduplication as the table is defined now; empty for a table without {@code kafka_deduplicate_by}
 */
record DeduplicatingSink(ViewSink views, Supplier<Optional<Deduplication>> current) implements ForwardingSink {
    /** What finds the duplicate rows of a Kafka table, and the plan for inserting into the table that stores the keys seen so far. */
    record Deduplication(Deduplicator rows, InsertPlan keyPlan) {}

    private record WithRepeats(PreparedInsert insert, Map<SourceRange, Long> repeats) implements ForwardingInsert {}

    @Override
    public Set<String> requiredColumns() {
        Set<String> names = new HashSet<>(views.requiredColumns());
        current.get().ifPresent(each -> names.addAll(each.rows().requiredColumns()));
        return names;
    }

    @Override
    public PreparedInsert prepare(SourceBlock source) {
        Deduplication deduplication = current.get().orElse(null);
        if (deduplication == null) {
            return views.prepare(source);
        }
        var _ = views.requirePlanFor(source);
        source.requireColumns(deduplication.rows().requiredColumns());
        Deduplicator.Decided decided = deduplication.rows().decide(source);
        return new WithRepeats(views.prepare(decided.passed(), new ViewSink.SideRows(deduplication.keyPlan(),
                decided.keyRows(), deduplication.rows().table().flushDelay(), decided.onVisible())),
                decided.repeatedMessages());
    }

    @Override
    public void check(KeptMessage message, Block rows) {
        current.get().ifPresent(each -> each.rows().check(rows, List.of(message)));
        views.check(message, rows);
    }
}
