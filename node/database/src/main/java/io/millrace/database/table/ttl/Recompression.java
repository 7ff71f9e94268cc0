package io.millrace.database.table.ttl;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableSetting;
import io.millrace.coordination.log.PartId;
import io.millrace.database.table.mergetree.AddedColumns;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.part.ColumnCodec;
import io.millrace.storage.part.IndexDirectory;
import io.millrace.storage.part.IndexRecipe;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.table.PartIndex;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.type.Block;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * TTL with RECOMPRESS: rewrites a part with another compression once all its rows have expired. Used by one thread at a time.
 */
final class Recompression {

    /** An index without content, by which a part shows the compression that it was given. An ordinary merge drops it. */
    private record Mark(ColumnCodec codec) implements IndexRecipe, IndexRecipe.Summarizer {
        @Override
        public String name() {
            return signature();
        }

        @Override
        public String signature() {
            return IndexDirectory.signatureOf(codec);
        }

        @Override
        public int granularity() {
            return Integer.MAX_VALUE;
        }

        @Override
        public List<TableColumn> columns() {
            return List.of();
        }

        @Override
        public Summarizer newSummarizer() {
            return this;
        }

        @Override
        public void add(Block granule) {
            // says nothing about rows
        }

        @Override
        public byte[] finish() {
            return new byte[1];
        }
    }

    private record Stage(PartBounds bounds, Mark mark) {}

    private final List<Stage> stages;
    private final MergeRecipe plain;
    private final PartIndex index;
    private final long everySeconds;
    private final Map<PartId, Mark> marked = new HashMap<>();
    /** By table partition. */
    private final Map<String, Long> rewrittenSeconds = new HashMap<>();

    Recompression(TableTtl ttl, MergeRecipe plain, AddedColumns added, PartIndex index, TableEntry entry) {
        this.stages = ttl.recompressions()
                .stream()
                .map(rule -> new Stage(new PartBounds(rule.expiry(), added, index),
                        new Mark(rule.codec())))
                .toList();
        this.plain = plain;
        this.index = index;
        this.everySeconds = (long) TableSetting.MERGE_WITH_RECOMPRESSION_TTL_TIMEOUT.numberIn(entry);
    }

    void startRound(long nowSeconds) {
        stages.forEach(stage -> stage.bounds().forgetGoneParts());
        marked.keySet().removeIf(part -> index.find(part).isEmpty());
        rewrittenSeconds.values().removeIf(then -> nowSeconds - then >= everySeconds);
    }

    void rewriteDue(TableMerges merges, String partition, List<PartRecord> parts, long nowSeconds,
            Allowance allowance) {
        if (stages.isEmpty() || rewrittenSeconds.containsKey(partition)) {
            return;
        }
        for (PartRecord part : parts) {
            Mark due = latestDue(part.partId(), nowSeconds, allowance);
            if (due != null && lacks(part.partId(), due)) {
                if (!merges.isExecutorOf(partition)) {
                    return;
                }
                if (merges.rewrite(part.partId(), plain.withLayout(layoutWith(due)), allowance)) {
                    rewrittenSeconds.put(partition, nowSeconds);
                }
            }
        }
    }

    private @Nullable Mark latestDue(PartId part, long nowSeconds, Allowance allowance) {
        Mark latest = null;
        long latestSeconds = Long.MIN_VALUE;
        for (Stage stage : stages) {
            long seconds = stage.bounds()
                    .of(part, nowSeconds, allowance)
                    .map(TableTtl.Bounds::wholeSeconds)
                    .orElse(Long.MAX_VALUE);
            if (seconds <= nowSeconds && seconds >= latestSeconds) {
                latest = stage.mark();
                latestSeconds = seconds;
            }
        }
        return latest;
    }

    private boolean lacks(PartId part, Mark mark) {
        if (mark.equals(marked.get(part))) {
            return false;
        }
        try (PartSnapshot held = index.snapshotOf(List.of(part)).orElse(null)) {
            if (held == null || held.parts().getFirst().stored().readIndexes().find(mark).isEmpty()) {
                return held != null;
            }
            marked.put(part, mark);
            return false;
        }
    }

    /** As in ClickHouse, a column keeps the compression of its own CODEC. */
    private TableLayout layoutWith(Mark mark) {
        TableLayout layout = plain.layout();
        return new TableLayout(layout.schemaVersion(),
                layout.columns()
                        .stream()
                        .map(c -> new TableColumn(c.id(), c.name(), c.type(), c.defaultExpression(),
                                c.codec().orElse(mark.codec()), c.sinceVersion()))
                        .toList(),
                layout.sortingKey(), layout.partitionColumns(),
                Stream.concat(layout.indexes().stream(), Stream.of(mark)).toList(),
                layout.projections());
    }
}
