package io.millrace.storage.table;

import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The rules for a table's part set and its stand-ins, on records only. Every stand-in lies in the block range of one known part.
 * Changes are tentative until they are accepted or rolled back. Owned by the thread that applies the log.
 */
final class PartCover {
    /** A record that was added, changed or removed. Null means absent. */
    record Difference(PartId part, @Nullable PartRecord before, @Nullable PartRecord after) {}

    private final Map<PartId, PartRecord> records = new HashMap<>();
    private final NavigableMap<PartPosition, PartRecord> standIns = new TreeMap<>();
    private Map<PartId, Difference> tentative = new LinkedHashMap<>();
    /** The last block of each overwrite that the tentative changes begin to show, by table partition. */
    private final Map<String, Long> begunOverwrites = new HashMap<>();

    /** Whether these stand-ins hold exactly the inserts that went into the part. */
    static boolean isWhole(PartRecord part, Collection<PartRecord> standIns) {
        return !standIns.isEmpty() && standIns.stream().mapToLong(PartRecord::lineage).sum() == part.lineage();
    }

    /** The last block of the overwrite that these stand-ins still wait for. It has replaced the first parts of its table partition. */
    static OptionalLong overwrittenUpTo(NavigableMap<PartPosition, PartRecord> standIns, String partition) {
        Iterator<PartRecord> parts = PartPosition.between(standIns, partition, 0, Long.MAX_VALUE).iterator();
        return parts.hasNext() ? parts.next().overwrittenUpTo() : OptionalLong.empty();
    }

    /** Adds an inserted part, or a stored record at startup. A part that is here already stays as it is. */
    void add(PartRecord part) {
        if (!records.containsKey(part.partId())) {
            set(part.partId(), part);
        }
    }

    /** Replaces parts of the set. Local sources stand in for a result that is not local. */
    void replace(List<PartId> sources, PartRecord result) {
        long lineage = 0;
        for (PartId id : sources) {
            PartRecord source = Objects.requireNonNull(records.get(id), "source of a replacement");
            lineage += source.lineage();
            set(id, source.state().hasBytes() ? asStandIn(source) : null);
        }
        set(result.partId(), result.withLineage(lineage));
        if (result.state() == PartState.LOCAL) {
            removeStandIns(result);
        }
    }

    /**
     * As {@link #replace}, but the results keep their own lineages, so the stand-ins never cover them wholly.
     *
     * @return a hole over several results, if no stand-in makes them wait for each other
     */
    Optional<PartRecord> overwrite(List<PartId> sources, List<PartRecord> results) {
        PartRecord source = Objects.requireNonNull(records.get(sources.getFirst()), "source of an overwrite");
        PartFact first = results.getFirst().fact();
        long lastBlock = results.getLast().fact().maxBlock();
        replace(sources, results.getFirst());
        results.forEach(result -> set(result.partId(), result));
        List<PartRecord> old = List.copyOf(PartPosition.within(standIns, first));
        old.forEach(standIn -> set(standIn.partId(), standIn.overwritten(lastBlock)));
        if (results.size() > 1 && results.stream().anyMatch(result -> result.state() == PartState.LOCAL)) {
            begunOverwrites.put(first.tablePartition(), lastBlock);
            return Optional.empty();
        }
        return results.size() > 1 && old.isEmpty() ? Optional.of(source.overwritten(lastBlock)) : Optional.empty();
    }

    /** The last block of the overwrites that the tentative changes would show in part, with rows twice or not at all. */
    OptionalLong partlyShownUpTo() {
        return begunOverwrites.isEmpty() ? OptionalLong.empty()
                : records.values()
                        .stream()
                        .filter(part -> part.state() == PartState.KNOWN && part.fact().minBlock() <= begunUpTo(part))
                        .mapToLong(this::begunUpTo)
                        .max();
    }

    private long begunUpTo(PartRecord part) {
        return begunOverwrites.getOrDefault(part.fact().tablePartition(), -1L);
    }

    private static PartRecord asStandIn(PartRecord part) {
        return part.withState(PartState.STAND_IN, part.changedAtMs());
    }

    /** Raises the data version of a part that mutations leave as it is. */
    void advance(PartId id, long dataVersion) {
        PartRecord part = records.get(id);
        if (part != null && part.fact().mutatedUpTo() < dataVersion) {
            set(id, part.advancedTo(dataVersion));
        }
    }

    /** Makes a known part local. @return false if the part is not wanted */
    boolean arrive(PartId id, long nowMs) {
        PartRecord part = records.get(id);
        if (part == null || part.state() != PartState.KNOWN) {
            return false;
        }
        set(id, part.withState(PartState.LOCAL, nowMs));
        removeStandIns(part);
        return true;
    }

    /** The bytes are damaged: a local part becomes known, and a stand-in is removed. Returns its record from before. */
    Optional<PartRecord> lose(PartId id, long nowMs) {
        Optional<PartRecord> lost = Optional.ofNullable(records.get(id)).filter(part -> part.state().hasBytes());
        lost.ifPresent(
                part -> set(id, part.state() == PartState.LOCAL ? part.withState(PartState.KNOWN, nowMs) : null));
        return lost;
    }

    /** Drops a part of the set with its stand-ins. Other parts are ignored. */
    void remove(PartId id) {
        PartRecord part = records.get(id);
        if (part != null && part.state() != PartState.STAND_IN) {
            set(id, null);
            if (!PartPosition.within(standIns, part.fact()).isEmpty()) {
                removeStandIns(part);
            }
        }
    }

    /** Takes a later part set. What is here and lies in the block range of a part that is not here stands in for it. */
    void reset(List<PartRecord> partSet) {
        Map<PartId, PartRecord> outdated = new HashMap<>(records);
        partSet.forEach(part -> outdated.remove(part.partId()));
        NavigableMap<PartPosition, PartRecord> spare = new TreeMap<>();
        for (PartRecord part : outdated.values()) {
            set(part.partId(), null);
            if (part.state().hasBytes()) {
                spare.put(PartPosition.of(part.fact()), part);
            }
        }
        for (PartRecord part : partSet) {
            add(part);
            advance(part.partId(), part.fact().dataVersion());
            if (part.state() == PartState.KNOWN) {
                PartPosition.within(spare, part.fact()).forEach(each -> set(each.partId(), asStandIn(each)));
            }
        }
    }

    /** The part has become local, or has left the set with its stand-ins. */
    private void removeStandIns(PartRecord part) {
        String partition = part.fact().tablePartition();
        long lastBlock = overwrittenUpTo(standIns, partition).orElse(-1);
        if (part.fact().minBlock() <= lastBlock) {
            begunOverwrites.put(partition, lastBlock);
        }
        List.copyOf(PartPosition.within(standIns, part.fact())).forEach(standIn -> set(standIn.partId(), null));
    }

    private void set(PartId id, @Nullable PartRecord next) {
        Difference earlier = tentative.get(id);
        tentative.put(id, new Difference(id, earlier == null ? records.get(id) : earlier.before(), next));
        write(id, next);
    }

    private void write(PartId id, @Nullable PartRecord next) {
        PartRecord before = next == null ? records.remove(id) : records.put(id, next);
        if (before != null && before.state() == PartState.STAND_IN) {
            standIns.remove(PartPosition.of(before.fact()));
        }
        if (next != null && next.state() == PartState.STAND_IN) {
            standIns.put(PartPosition.of(next.fact()), next);
        }
    }

    /** The tentative changes, one for each part that was touched. */
    List<Difference> differences() {
        return List.copyOf(tentative.values());
    }

    void accept() {
        tentative = new LinkedHashMap<>(); // clear() would cost as much as the largest change so far
        begunOverwrites.clear();
    }

    void rollBack() {
        tentative.values().forEach(each -> write(each.part(), each.before()));
        accept();
    }
}
