package io.millrace.storage.store;

import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** What happened to the parts of a node lately, and the parts that left their table but are not deleted yet. In memory; for any thread. */
public final class PartEvents {
    public static final int KEPT_EVENTS = 10_000;

    public enum Kind {
        WRITTEN, FETCHED, DELETED
    }

    public record Event(Kind kind, long atMs, UUID tableId, String partName, String partition, long rowCount,
            long sizeBytes, long valueBytes, Optional<String> coldDisk) {}

    /** Retain {@code stored} before use. */
    public record Outdated(PartRecord record, StoredPart stored, long sinceMs) {}

    private final Deque<Event> recent = new ArrayDeque<>();
    private final Map<PartId, Outdated> outdated = new LinkedHashMap<>();

    PartEvents() {}

    public synchronized void add(Kind kind, PartRecord part, StoredPart stored, long atMs) {
        if (recent.size() == KEPT_EVENTS) {
            recent.removeFirst();
        }
        PartFact fact = part.fact();
        recent.addLast(new Event(kind, atMs, part.tableId(), fact.name(), fact.tablePartition(), fact.rowCount(),
                fact.sizeBytes(), stored.valueBytes(), fact.coldDisk()));
    }

    /** The part has left its table. Call it while holding a reference. */
    public synchronized void outdate(PartRecord part, StoredPart stored, long atMs) {
        outdated.put(part.partId(), new Outdated(part, stored, atMs));
    }

    synchronized void deleted(PartId part, long atMs) {
        Outdated gone = outdated.remove(part);
        if (gone != null) {
            add(Kind.DELETED, gone.record(), gone.stored(), atMs);
        }
    }

    /** Oldest first. */
    public synchronized List<Event> recent() {
        return List.copyOf(recent);
    }

    public synchronized List<Outdated> outdated(UUID tableId) {
        return outdated.values().stream().filter(part -> part.record().tableId().equals(tableId)).toList();
    }
}
