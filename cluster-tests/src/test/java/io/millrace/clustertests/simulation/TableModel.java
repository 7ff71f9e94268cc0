package io.millrace.clustertests.simulation;

import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What one table's log has said since its beginning, replayed by a few lines of another hand. One thread. */
final class TableModel {
    /** A part, the rows that must be in it, and the inserted parts that they came with. */
    record Part(PartFact fact, String origin, List<Message> rows, List<PartId> inserts) {
        Part {
            inserts = List.copyOf(inserts);
            rows = List.copyOf(rows);
        }
    }

    private final String path;
    private final Map<PartId, Part> parts = new HashMap<>();
    private final Map<PartId, Part> everParts = new HashMap<>();
    private final Map<String, Long> tokens = new HashMap<>();
    /** Live block hashes, and the token that made each. */
    private final Map<String, String> hashes = new java.util.LinkedHashMap<>();
    /** All that ever was in the log: token of the entry by block hash, newest. */
    private final Map<String, String> hashesOfEntries = new HashMap<>();
    private final TreeMap<Long, String> stateHashes = new TreeMap<>();
    private final Map<String, Long> published = new HashMap<>();
    /** As ZooKeeper has it. A replica that starts anew and comes to the same index writes nothing. */
    private final Map<String, Long> inZooKeeper = new HashMap<>();
    private final Set<String> forked = new HashSet<>();
    private final Set<PartId> droppedInserts = new HashSet<>();
    private final MutationModel mutations = new MutationModel(this);
    private BiConsumer<Part, Part> lossJudge = (_, _) -> {};
    private final Set<String> wipedHashes = new HashSet<>();
    private long lastIndex = -1;
    private long high;
    private long low;
    private int entryCount;
    private @Nullable TtlWork ttl;

    TableModel(String path) {
        this.path = path;
        stateHashes.put(-1L, stateHash());
    }

    /** Lets the TTL judge which rows a merge may leave out. */
    void expireBy(TtlWork work) {
        ttl = work;
    }

    String path() {
        return path;
    }

    Map<PartId, Part> parts() {
        return parts;
    }

    @Nullable
    Part ever(PartId part) {
        return everParts.get(part);
    }

    MutationModel mutations() {
        return mutations;
    }

    long lastIndex() {
        return lastIndex;
    }

    int entryCount() {
        return entryCount;
    }

    @Nullable
    Long indexOf(String token) {
        return tokens.get(token);
    }

    Map<String, String> hashes() {
        return hashes;
    }

    @Nullable
    String tokenOfHash(String hash) {
        return hashesOfEntries.get(hash);
    }

    void hashCreated(String hash, String token) {
        hashes.put(hash, token);
    }

    void hashDeleted(String hash) {
        hashes.remove(hash);
    }

    /** The next entry. The rows of added parts are the caller's knowledge. */
    void append(long index, LogEntry entry, Map<PartId, List<Message>> rows) {
        if (index <= lastIndex) {
            throw new Violation(Violation.Kind.NONMONOTONIC,
                    path + ": entry " + index + " was created after " + lastIndex);
        }
        if (tokens.putIfAbsent(entry.token(), index) != null) {
            throw new Violation(Violation.Kind.DUPLICATE,
                    path + ": token " + entry.token() + " was committed twice, at "
                            + tokens.get(entry.token()) + " and " + index);
        }
        switch (entry) {
            case LogEntry.PartsAdded e -> {
                e.parts()
                        .forEach(part -> add(part, e.replica(), rows.getOrDefault(part.partId(), List.of()),
                                List.of(part.partId())));
                e.blockHash().ifPresent(hash -> hashesOfEntries.put(hash.toString(), e.token()));
            }
            case LogEntry.PartsDropped e -> {
                if (ttl != null) {
                    ttl.dropped(this, e);
                } else if (e.token().startsWith("merge-") && e.parts()
                        .stream()
                        .filter(parts::containsKey)
                        .anyMatch(id -> !mutations.finalRows(parts.get(id)).isEmpty())) {
                    throw new Violation(Violation.Kind.LOST_WRITE,
                            path + ": a merge drops rows that no mutation deletes: " + e);
                }
                if (e.reason().equals(MergeWork.DROP_REASON) && !parts.keySet().containsAll(e.parts())) {
                    throw new Violation(Violation.Kind.ABORTED_READ,
                            path + ": a drop names parts that are gone, so their rows may live on: " + e);
                }
                e.parts()
                        .stream()
                        .filter(parts::containsKey)
                        .forEach(id -> droppedInserts.addAll(parts.get(id).inserts()));
                e.parts().forEach(this::remove);
            }
            case LogEntry.PartLost e -> lose(e.part());
            case LogEntry.PartsReplaced e -> replace(e);
            case LogEntry.SwapMark e -> throw new IllegalStateException("the workload swaps no rows: " + e);
            case LogEntry.MutationChanged e -> mutations.append(index, e);
            case LogEntry.SchemaChanged _ -> {
                // Parts stay.
            }
        }
        lastIndex = index;
        entryCount++;
        stateHashes.put(index, stateHash());
    }

    /** Notes the block hashes of inserts that are on no disk any more. */
    void wiped(Predicate<PartId> isOnNoDisk) {
        Set<Long> blocks = parts.values()
                .stream()
                .flatMap(part -> part.inserts().stream())
                .filter(isOnNoDisk)
                .map(insert -> everParts.get(insert).fact().minBlock())
                .collect(Collectors.toSet());
        hashesOfEntries.forEach((hash, token) -> {
            if (blocks.contains(tokens.get(token))) {
                wipedHashes.add(hash);
            }
        });
    }

    boolean mayBeLost(String hash) {
        return wipedHashes.contains(hash);
    }

    /** The judge gets each lost part, and the part of the set that has its rows. */
    void onLoss(BiConsumer<Part, Part> judge) {
        lossJudge = judge;
    }

    /** A part of the set, or one that was merged into such a part. */
    private void lose(PartId id) {
        Part lost = parts.getOrDefault(id, everParts.get(id));
        Part whole = parts.containsKey(id) ? lost
                : parts.values()
                        .stream()
                        .filter(part -> part.inserts().containsAll(lost.inserts()))
                        .findFirst()
                        .orElseThrow(() -> new Violation(Violation.Kind.DUPLICATE,
                                path + ": " + id + " is declared lost twice, or after a drop"));
        lossJudge.accept(lost, everParts.get(whole.fact().partId()));
        droppedInserts.addAll(lost.inserts());
        if (parts.containsKey(id)) {
            remove(id);
            return;
        }
        List<Message> rows = new ArrayList<>(whole.rows());
        lost.rows()
                .forEach(
                        gone -> rows.stream().filter(row -> row.id() == gone.id()).findFirst().ifPresent(rows::remove));
        parts.put(whole.fact().partId(), new Part(whole.fact(), whole.origin(), rows,
                whole.inserts().stream().filter(insert -> !isDropped(insert)).toList()));
    }

    private void replace(LogEntry.PartsReplaced entry) {
        PartFact result = entry.result();
        if (!parts.keySet().containsAll(entry.sources())) {
            throw new Violation(Violation.Kind.DUPLICATE,
                    path + ": a source of " + result.name() + " was merged or dropped before");
        }
        List<Part> inRange = parts.values()
                .stream()
                .filter(part -> part.fact().tablePartition().equals(result.tablePartition())
                        && part.fact().maxBlock() >= result.minBlock() && part.fact().minBlock() <= result.maxBlock())
                .sorted(Comparator.comparingLong(part -> part.fact().minBlock()))
                .toList();
        if (!inRange.stream().map(part -> part.fact().partId()).toList().equals(entry.sources())) {
            throw new Violation(Violation.Kind.NONMONOTONIC,
                    path + ": the sources of " + result.name() + " are not neighbours");
        }
        List<Message> rows = ttl == null ? mutations.merge(inRange, result)
                : ttl.rowsOf(this, result.partId(), inRange);
        if (rows.size() != result.rowCount()) {
            throw new Violation(rows.size() > result.rowCount() ? Violation.Kind.LOST_WRITE : Violation.Kind.DUPLICATE,
                    path + ": " + result.name() + " has " + result.rowCount() + " rows, its sources have "
                            + rows.size());
        }
        entry.sources().forEach(this::remove);
        add(result, entry.replica(), rows, inRange.stream().flatMap(part -> part.inserts().stream()).toList());
    }

    /** Whether the rows of this inserted part were dropped. */
    boolean isDropped(PartId insert) {
        return droppedInserts.contains(insert);
    }

    private void add(PartFact part, String origin, List<Message> rows, List<PartId> inserts) {
        Part added = new Part(part, origin, rows, inserts);
        if (everParts.putIfAbsent(part.partId(), added) != null) {
            throw new Violation(Violation.Kind.DUPLICATE, path + ": part " + part.partId() + " was added twice");
        }
        parts.put(part.partId(), added);
        high += mix(mix(part.partId().high() + 1) ^ part.contentChecksum().low());
        low += mix(mix(part.partId().low() + 2) ^ part.contentChecksum().high());
    }

    private void remove(PartId id) {
        Part part = parts.remove(id);
        if (part != null) {
            high -= mix(mix(id.high() + 1) ^ part.fact().contentChecksum().low());
            low -= mix(mix(id.low() + 2) ^ part.fact().contentChecksum().high());
        }
    }

    private static long mix(long bits) {
        long z = bits + 0x9E3779B97F4A7C15L;
        z = (z ^ z >>> 30) * 0xBF58476D1CE4E5B9L;
        z = (z ^ z >>> 27) * 0x94D049BB133111EBL;
        return z ^ z >>> 31;
    }

    private String stateHash() {
        return HexFormat.of().toHexDigits(high) + HexFormat.of().toHexDigits(low);
    }

    /** A replica says how far it is. */
    void published(String replica, long index, String hash) {
        long before = published.getOrDefault(replica, -1L);
        if (index < before && !forked.contains(replica)) {
            throw new Violation(Violation.Kind.NOT_DURABLE, path + ": replica " + replica + " published " + index
                    + " after " + before);
        }
        published.put(replica, index);
        inZooKeeper.put(replica, index);
        if (index == -1 && hash.isEmpty()) {
            return;
        }
        String expected = stateHashes.get(index);
        if (expected == null) {
            throw new Violation(Violation.Kind.DIVERGED,
                    path + ": replica " + replica + " says that it has applied " + index + ", where there is no entry");
        }
        if (!expected.equals(hash)) {
            throw new Violation(Violation.Kind.DIVERGED, path + ": replica " + replica + " has state hash " + hash
                    + " at " + index + ", the log gives " + expected);
        }
    }

    /** From now on two processes may publish as one replica. */
    void forked(String replica) {
        forked.add(replica);
    }

    /** The later one has raised its fence, with this applied; nothing of the other one's is to be published any more. */
    void rejoined(String replica, long applied) {
        forked.remove(replica);
        published.put(replica, applied);
    }

    boolean isPublishedBySome(long index) {
        return published.values().stream().anyMatch(each -> each >= index);
    }

    long indexInZooKeeper(String replica) {
        return inZooKeeper.getOrDefault(replica, -1L);
    }

    long publishedBy(String replica) {
        return published.getOrDefault(replica, -1L);
    }
}
