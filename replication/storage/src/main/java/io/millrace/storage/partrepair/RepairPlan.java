package io.millrace.storage.partrepair;

import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.store.PartRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The ancestors of a missing part. Pure. */
final class RepairPlan {
    /**
     * A part of the history that no replica has.
     *
     * @param fact     empty if the log no longer has its entry
     * @param isInsert whether it is known not to be made of other parts
     */
    record Gap(PartId part, Optional<PartFact> fact, long loggedAtMs, boolean isInsert) {}

    private static final Comparator<PartFact> WIDEST_FIRST = Comparator.comparingLong(PartFact::minBlock)
            .thenComparingLong(part -> -part.maxBlock())
            .thenComparingInt(part -> -part.level());

    private final PartRecord missing;
    private final PartHistory history;
    private final Map<PartId, PartRecord> available = new TreeMap<>();
    private final List<PartRecord> copies = new ArrayList<>();
    private final List<Gap> gaps = new ArrayList<>();
    private final List<PartRecord> doubtful = new ArrayList<>();

    /** @param holdings the records of all replicas */
    RepairPlan(PartRecord missing, PartHistory history, List<PartRecord> holdings) {
        this.missing = missing;
        this.history = history;
        holdings.stream()
                .filter(part -> part.state().hasBytes() && contains(missing, part))
                .forEach(part -> available.put(part.partId(), part));
        if (history.find(missing.partId()).isPresent()) {
            choose(missing.partId());
        } else {
            gaps.add(new Gap(missing.partId(), Optional.of(missing.fact()), missing.changedAtMs(),
                    missing.lineage() == PartRecord.lineageOf(missing.partId())));
        }
        if (!gaps.stream().allMatch(Gap::isInsert)) {
            chooseByLineage();
        }
    }

    private void choose(PartId part) {
        PartRecord copy = available.get(part);
        PartHistory.Step step = history.find(part).orElse(null);
        if (copy != null && !history.isDeclaredLost(part)) {
            copies.add(copy);
        } else if (step == null) {
            gaps.add(new Gap(part, Optional.empty(), 0, false));
        } else if (!history.isDeclaredLost(part)
                && step.sources()
                        .stream()
                        .anyMatch(source -> available.containsKey(source) || history.find(source).isPresent())) {
            step.sources().forEach(this::choose);
        } else {
            gaps.add(new Gap(part, Optional.of(step.fact()), step.loggedAtMs(), step.sources().isEmpty()));
        }
    }

    /** Where the history ends, a part inside the block range may be a source, or may have been dropped. Only the lineage sum decides. */
    private void chooseByLineage() {
        for (PartRecord part : available.values()
                .stream()
                .sorted(Comparator.comparing(PartRecord::fact, WIDEST_FIRST))
                .toList()) {
            if (Stream.concat(copies.stream(), doubtful.stream()).noneMatch(chosen -> contains(chosen, part))) {
                doubtful.add(part);
            }
        }
        long lineage = Stream.concat(copies.stream(), doubtful.stream()).mapToLong(PartRecord::lineage).sum()
                + gaps.stream().filter(Gap::isInsert).mapToLong(gap -> PartRecord.lineageOf(gap.part())).sum();
        if (lineage == missing.lineage()) {
            copies.addAll(doubtful);
            doubtful.clear();
            gaps.removeIf(gap -> !gap.isInsert());
        }
    }

    private static boolean contains(PartRecord outer, PartRecord inner) {
        return outer.fact().tablePartition().equals(inner.fact().tablePartition())
                && outer.fact().minBlock() <= inner.fact().minBlock()
                && inner.fact().maxBlock() <= outer.fact().maxBlock();
    }

    List<PartFact> copies() {
        return copies.stream().map(PartRecord::fact).toList();
    }

    /** Without those that were declared lost. */
    List<Gap> gaps() {
        return gaps.stream().filter(gap -> !history.isDeclaredLost(gap.part())).toList();
    }

    /** Parts on some disk that may or may not belong to the missing part. */
    List<PartFact> doubtful() {
        return doubtful.stream().map(PartRecord::fact).toList();
    }

    /** Whether the part has as many rows as all its ancestors together, and the schema of the gaps. */
    boolean hasKeptAllRows() {
        return gaps.stream()
                .allMatch(gap -> gap.fact()
                        .filter(fact -> fact.schemaVersion() == missing.fact().schemaVersion())
                        .isPresent())
                && missing.fact().rowCount() == Stream
                        .concat(copies().stream(), gaps.stream().flatMap(gap -> gap.fact().stream()))
                        .mapToLong(PartFact::rowCount)
                        .sum();
    }
}
