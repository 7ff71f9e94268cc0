package io.millrace.storage.table;

import io.millrace.coordination.log.MutationList;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import io.millrace.storage.store.StoredPart;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The committed parts of one table, for any thread. The monitor guards memory only. A change costs as much as it changes: the list
 * of visible parts is made when a query asks for it.
 */
public final class PartIndex {
    /** A record, and what queries read if its bytes are here. */
    record Member(PartRecord record, @Nullable VisiblePart visible) {
        static Member of(PartRecord record, @Nullable StoredPart stored) {
            return new Member(record, stored == null ? null
                    : new VisiblePart(stored, record.fact(), record.origin(), record.changedAtMs()));
        }
    }

    /** The totals of the parts of the set, local or known. */
    public record Totals(int partCount, long rowCount, long sizeBytes) {}

    private final Map<PartId, Member> members = new HashMap<>();
    private final NavigableMap<PartPosition, PartRecord> partSet = new TreeMap<>();
    private final NavigableMap<PartPosition, VisiblePart> visible = new TreeMap<>();
    private final NavigableMap<PartPosition, PartRecord> standIns = new TreeMap<>();
    private final Map<PartId, PartFact> missing = new HashMap<>();
    /** The parts that left holes. */
    private final Map<PartId, PartRecord> holes = new HashMap<>();
    private final Map<String, Integer> partsByPartition = new TreeMap<>();
    private final PartitionCounts hotParts = new PartitionCounts();
    /** Those of them that no merge has made. */
    private final PartitionCounts unmergedParts = new PartitionCounts();
    /** Counts stand-ins too. */
    private final Map<String, Integer> coldPartsByPartition = new HashMap<>();
    private @Nullable PartSet shown;
    /** The bounds that queries have used in the last list of parts. The next takes over those of the parts that stay in front. */
    private PartSet.KnownBounds earlier = PartSet.KnownBounds.NONE;
    private MutationList mutations = MutationList.NONE;
    private long rowCount;
    private long setRowCount;
    private long setSizeBytes;
    private long changeCount;
    /** At some time, every part that begins at or below this block was local. */
    private long wasLocalUpTo = Long.MIN_VALUE;
    private boolean isClosed;

    PartIndex() {}

    /** Removes, then adds, in one step. The caller holds references to all these parts. */
    void change(Collection<PartId> removed, Collection<Member> added) {
        change(removed, added, mutations());
    }

    void change(Collection<PartId> removed, Collection<Member> added, MutationList nextMutations) {
        PartSet outdated;
        synchronized (this) {
            removed.forEach(this::remove);
            added.forEach(this::add);
            mutations = nextMutations;
            changeCount++;
            outdated = shown;
            shown = null;
            earlier = outdated == null ? earlier : outdated.knownBounds();
        }
        if (outdated != null) {
            outdated.release();
        }
    }

    private void add(Member member) {
        PartRecord record = member.record();
        PartPosition position = PartPosition.of(record.fact());
        members.put(record.partId(), member);
        if (record.state() == PartState.STAND_IN) {
            standIns.put(position, record);
        } else {
            partSet.put(position, record);
            count(record.fact(), 1);
            setRowCount += record.fact().rowCount();
            setSizeBytes += record.fact().sizeBytes();
        }
        if (record.fact().isCold()) {
            PartitionCounts.addTo(coldPartsByPartition, position.partition(), 1);
        }
        if (member.visible() != null) {
            visible.put(position, member.visible());
            rowCount += record.fact().rowCount();
        } else {
            missing.put(record.partId(), record.fact());
        }
    }

    private void remove(PartId part) {
        Member member = members.remove(part);
        if (member == null) {
            return;
        }
        PartPosition position = PartPosition.of(member.record().fact());
        missing.remove(part);
        standIns.remove(position);
        if (partSet.remove(position) != null) {
            count(member.record().fact(), -1);
            setRowCount -= member.record().fact().rowCount();
            setSizeBytes -= member.record().fact().sizeBytes();
        }
        if (member.record().fact().isCold()) {
            PartitionCounts.addTo(coldPartsByPartition, position.partition(), -1);
        }
        if (visible.remove(position) != null) {
            rowCount -= member.record().fact().rowCount();
        }
    }

    private void count(PartFact part, int step) {
        PartitionCounts.addTo(partsByPartition, part.tablePartition(), step);
        if (part.isCold()) {
            return;
        }
        hotParts.add(part.tablePartition(), step);
        if (part.level() == 0) {
            unmergedParts.add(part.tablePartition(), step);
        }
    }

    /** Empty when the table is closed. */
    synchronized Optional<PartSnapshot> snapshot() {
        if (isClosed) {
            return Optional.empty();
        }
        if (shown == null) {
            shown = new PartSet(visible.values(), earlier);
            earlier = PartSet.KnownBounds.NONE;
        }
        shown.retain();
        return Optional.of(new PartSnapshot(shown, absent(), mutations));
    }

    /** A snapshot of only these parts, in this order; close it. Empty unless all are visible. */
    public synchronized Optional<PartSnapshot> snapshotOf(List<PartId> parts) {
        List<VisiblePart> found = new ArrayList<>();
        for (PartId part : parts) {
            Member member = members.get(part);
            if (member == null || member.visible() == null) {
                return Optional.empty();
            }
            found.add(member.visible());
        }
        return Optional.of(new PartSnapshot(new PartSet(found), List.of(), mutations));
    }

    synchronized @Nullable StoredPart stored(PartId part) {
        Member member = members.get(part);
        return member == null || member.visible() == null ? null : member.visible().stored();
    }

    /** A visible part, for its fact and sizes. To read its manifest or rows, take a snapshot. */
    public synchronized Optional<VisiblePart> describe(PartId part) {
        return Optional.ofNullable(members.get(part)).map(Member::visible);
    }

    /** A part of the set, local or known. */
    public synchronized Optional<PartRecord> find(PartId part) {
        return Optional.ofNullable(members.get(part))
                .map(Member::record)
                .filter(record -> record.state() != PartState.STAND_IN);
    }

    public synchronized List<PartRecord> standIns() {
        return List.copyOf(standIns.values());
    }

    synchronized List<PartRecord> partSet() {
        return List.copyOf(partSet.values());
    }

    /** The table partitions that have parts in the set, in order. */
    public synchronized List<String> partitions() {
        return List.copyOf(partsByPartition.keySet());
    }

    /** Those that have several parts or a stand-in. No other has anything to merge. */
    public synchronized Set<String> mergeablePartitions() {
        Set<String> found = new TreeSet<>();
        partsByPartition.forEach((partition, count) -> {
            if (count > 1) {
                found.add(partition);
            }
        });
        standIns.keySet().forEach(position -> found.add(position.partition()));
        return found;
    }

    /** The parts of the set in one table partition, in block order. */
    public List<PartRecord> inPartition(String partition) {
        return between(partition, 0, Long.MAX_VALUE);
    }

    /** The parts of the set that begin in these blocks, in block order. */
    public synchronized List<PartRecord> between(String partition, long fromBlock, long endBlockExclusive) {
        return List.copyOf(PartPosition.between(partSet, partition, fromBlock, endBlockExclusive));
    }

    /** The first parts of the set in one table partition, in block order. It costs as much as it returns. */
    public synchronized List<PartRecord> first(String partition, int most) {
        List<PartRecord> first = new ArrayList<>();
        Iterator<PartRecord> parts = PartPosition.between(partSet, partition, 0, Long.MAX_VALUE).iterator();
        while (first.size() < most && parts.hasNext()) { // a stream would count them all first
            first.add(parts.next());
        }
        return first;
    }

    /** The last part of the set that begins before this block of the table partition. */
    public synchronized Optional<PartRecord> lastBefore(String partition, long endBlockExclusive) {
        return Optional.ofNullable(partSet.lowerEntry(new PartPosition(partition, endBlockExclusive, null)))
                .filter(entry -> entry.getKey().partition().equals(partition))
                .map(Map.Entry::getValue);
    }

    /** Cheap enough to ask before each insert. */
    public synchronized Totals totals() {
        return new Totals(partSet.size(), setRowCount, setSizeBytes);
    }

    /** The stand-ins of a known part in block order, if they cover it wholly. Empty otherwise. */
    public synchronized List<PartRecord> wholeCover(PartId id) {
        PartRecord part = find(id).orElse(null);
        if (part == null) {
            return List.of();
        }
        Collection<PartRecord> cover = PartPosition.within(standIns, part.fact());
        return PartCover.isWhole(part, cover) ? List.copyOf(cover) : List.of();
    }

    /** Whether this part has rows of an overwrite for which the old parts still stand in. */
    public synchronized boolean isOfOverwrite(PartFact part) {
        return part.minBlock() <= PartCover.overwrittenUpTo(standIns, part.tablePartition()).orElse(-1);
    }

    /** This missing part, and those without which it cannot become local. */
    public synchronized List<PartFact> arrivingWith(PartFact part) {
        return !isOfOverwrite(part) ? List.of(part)
                : missing.values()
                        .stream()
                        .filter(other -> other.tablePartition().equals(part.tablePartition()) && isOfOverwrite(other))
                        .toList();
    }

    /** Those of these fetched parts that must wait, because the parts of an overwrite become local together. */
    public synchronized Set<PartId> awaitingOthers(Set<PartId> fetched) {
        List<PartFact> overwriting = fetched.stream()
                .flatMap(part -> Stream.ofNullable(missing.get(part)))
                .filter(this::isOfOverwrite)
                .toList();
        Set<String> incomplete = overwriting.isEmpty() ? Set.of()
                : missing.values()
                        .stream()
                        .filter(part -> !fetched.contains(part.partId()) && isOfOverwrite(part))
                        .map(PartFact::tablePartition)
                        .collect(Collectors.toSet());
        return overwriting.stream()
                .filter(part -> incomplete.contains(part.tablePartition()))
                .map(PartFact::partId)
                .collect(Collectors.toSet());
    }

    /** Whether queries see rows that a missing part has overwritten. After a clone, only the lineage of an unmerged part tells. */
    public synchronized boolean showsOverwrittenRows() {
        return missing.keySet()
                .stream()
                .flatMap(id -> find(id).stream())
                .anyMatch(part -> isOfOverwrite(part.fact()) || (part.lineage() == PartRecord.lineageOf(part.partId())
                        && !PartPosition.within(standIns, part.fact()).isEmpty()));
    }

    /** Whether a part of the set or a stand-in is cold. */
    public synchronized boolean hasColdParts() {
        return !coldPartsByPartition.isEmpty();
    }

    public synchronized boolean hasColdParts(String partition) {
        return coldPartsByPartition.containsKey(partition);
    }

    /** The parts that are neither local nor wholly covered, and are cold or have a hole. No query may leave them out in silence. */
    public synchronized List<PartFact> absent() {
        return holes.isEmpty() && !hasColdParts() ? List.of()
                : missing.values()
                        .stream()
                        .filter(part -> ((part.isCold() && !isOfOverwrite(part)) || hasHole(part))
                                && wholeCover(part.partId()).isEmpty())
                        .toList();
    }

    public List<PartFact> absentColdParts() {
        return absent().stream().filter(PartFact::isCold).toList();
    }

    /** Whether this replica has shown rows of this missing part and lost them, or has no old rows to show until its overwrite is here. */
    public synchronized boolean hasHole(PartFact part) {
        return holes.containsKey(part.partId()) || holes.values().stream().anyMatch(hole -> overlaps(hole, part));
    }

    /** The rows of an overwritten part may be in any part of the overwrite. */
    private static boolean overlaps(PartRecord hole, PartFact part) {
        PartFact lost = hole.fact();
        return lost.minBlock() <= part.maxBlock() && part.minBlock() <= hole.overwrittenUpTo().orElse(lost.maxBlock())
                && lost.tablePartition().equals(part.tablePartition());
    }

    /** Call it before the change that takes the part's bytes away. */
    synchronized void addHole(PartRecord part) {
        holes.put(part.partId(), part);
    }

    synchronized void removeHole(PartId part) {
        holes.remove(part);
    }

    synchronized List<PartRecord> holes() {
        return List.copyOf(holes.values());
    }

    /** The holes whose rows are here again, or have left the set. */
    synchronized List<PartRecord> filledHoles() {
        return holes.values()
                .stream()
                .filter(hole -> !missing.containsKey(hole.partId())
                        && missing.values().stream().noneMatch(part -> overlaps(hole, part)))
                .toList();
    }

    /** The parts of the set that are not local. */
    synchronized List<PartFact> missing() {
        return List.copyOf(missing.values());
    }

    /** The number of parts of the set in the table partition that has most, without cold ones. Cheap enough to ask before each insert. */
    public synchronized int mostPartsInPartition() {
        return hotParts.highest();
    }

    /** The same for the parts that no merge has made. */
    public synchronized int mostUnmergedInPartition() {
        return unmergedParts.highest();
    }

    /** The mutations change in one step with the parts. A snapshot has those of its moment. */
    public synchronized MutationList mutations() {
        return mutations;
    }

    /** The parts of the set, then the stand-ins. */
    public synchronized List<PartFact> partsAndStandIns() {
        return Stream.concat(partSet.values().stream(), standIns.values().stream()).map(PartRecord::fact).toList();
    }

    /** The parts of the set that are neither local nor wholly covered. */
    public synchronized List<PartFact> uncovered() {
        return missing.values().stream().filter(part -> wholeCover(part.partId()).isEmpty()).toList();
    }

    /** Whether each part that spans one of these blocks is local or wholly covered. Both bounds are included. */
    public synchronized boolean holds(long firstBlock, long lastBlock) {
        return !isClosed && missing.values()
                .stream()
                .noneMatch(part -> part.minBlock() <= lastBlock && part.maxBlock() >= firstBlock
                        && wholeCover(part.partId()).isEmpty());
    }

    /**
    * Whether all parts up to this block have been local at one time, so that no stand-in is older than they are. A stand-in for a part that a
    * mutation has written still has the former rows. Ask only after the log is applied up to that block.
    */
    public synchronized boolean hasBeenLocalUpTo(long block) {
        if (wasLocalUpTo < block && missing.values().stream().noneMatch(part -> part.minBlock() <= block)) {
            wasLocalUpTo = block;
        }
        return wasLocalUpTo >= block;
    }

    /** Rises with every change. */
    public synchronized long changeCount() {
        return changeCount;
    }

    /** Queries see other parts now, although the set is the same. */
    synchronized void countChange() {
        changeCount++;
    }

    synchronized int knownPartCount() {
        return members.size() - visible.size();
    }

    synchronized Optional<Long> wholeRowCount() {
        return absent().isEmpty() ? Optional.of(rowCount) : Optional.empty();
    }

    synchronized long rowCount() {
        return rowCount;
    }

    /** Forgets all parts and releases the table's references to them. */
    void close() {
        List<PartId> all;
        List<VisiblePart> held;
        synchronized (this) {
            if (isClosed) {
                return;
            }
            isClosed = true;
            all = List.copyOf(members.keySet());
            held = List.copyOf(visible.values());
        }
        change(all, List.of());
        held.forEach(part -> part.stored().release());
    }
}
