package io.millrace.storage.partrepair;

import io.millrace.coordination.log.IndexedEntry;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.LogReader;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.TableLog;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** How parts were made, as far as the log tells. Owned by one thread. */
final class PartHistory {
    private static final int BATCH = 200;

    /** @param sources empty for an insert and an overwrite */
    record Step(PartFact fact, List<PartId> sources, long loggedAtMs) {
        Step {
            sources = List.copyOf(sources);
        }
    }

    private final Map<PartId, Step> steps = new HashMap<>();
    private final Set<PartId> declaredLost = new HashSet<>();
    private long readIndex = TableLog.START;

    /** Reads the entries that came since the last call. */
    void read(TableLog log) {
        readIndex = Math.max(readIndex, log.firstKeptIndex() - 1);
        LogReader reader = log.newReader();
        List<IndexedEntry> entries;
        do {
            entries = reader.read(readIndex, BATCH);
            entries.forEach(this::add);
        } while (!entries.isEmpty() && !reader.isAtEnd());
    }

    private void add(IndexedEntry indexed) {
        LogEntry entry = indexed.entry().at(indexed.index());
        if (entry instanceof LogEntry.PartsAdded added) {
            added.parts().forEach(part -> add(new Step(part, List.of(), indexed.loggedAtMs())));
        } else if (entry instanceof LogEntry.PartsReplaced replaced) {
            List<PartId> sources = replaced.isOverwrite() ? List.of() : replaced.sources();
            replaced.results().forEach(part -> add(new Step(part, sources, indexed.loggedAtMs())));
        } else if (entry instanceof LogEntry.PartLost lost) {
            declaredLost.add(lost.part());
        }
        readIndex = indexed.index();
    }

    void add(Step step) {
        steps.put(step.fact().partId(), step);
    }

    /** A copy with only the steps that led to this part. */
    PartHistory copyFor(PartId part) {
        PartHistory copy = new PartHistory();
        copy.readIndex = readIndex;
        Deque<PartId> open = new ArrayDeque<>(List.of(part));
        while (!open.isEmpty()) {
            PartId next = open.remove();
            if (isDeclaredLost(next)) {
                copy.declaredLost.add(next);
            }
            find(next).ifPresent(step -> { copy.add(step); open.addAll(step.sources()); });
        }
        return copy;
    }

    /** The parts of inserts and overwrites that went into this part. */
    List<PartFact> originsOf(PartId part) {
        return copyFor(part).steps.values().stream().filter(step -> step.sources().isEmpty()).map(Step::fact).toList();
    }

    Optional<Step> find(PartId part) {
        return Optional.ofNullable(steps.get(part));
    }

    boolean isDeclaredLost(PartId part) {
        return declaredLost.contains(part);
    }
}
