package io.millrace.storage.journal;

import io.millrace.coordination.codec.StoredAs;
import io.millrace.coordination.log.IndexedEntry;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.LogEntryCodec;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.table.TablePath;
import io.millrace.storage.part.BinaryCodec;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * One step of a replica along its log: the entries that it applied at once, or a clone.
 *
 * @param fromIndexExclusive its applied index before
 * @param toIndex            and after
 * @param entries            all that the log has between the two, by index; empty for a clone, which has skipped them
 * @param preparedParts      of a clone: what was prepared then. The skipped entries may have named it
 */
public record TailPiece(UUID tableId, TablePath path, long atMs, long fromIndexExclusive, long toIndex,
        SortedMap<Long, LogEntry> entries, List<PartId> preparedParts) {

    private static final RecordFormat FORMAT = new RecordFormat("MJTP", 1);
    private static final BinaryCodec<TailPiece> BODY = BinaryCodec.of(TailPiece.class,
            StoredAs.text(LogEntry.class, LogEntryCodec::encode, text -> LogEntryCodec.decode(text, "in the journal")),
            StoredAs.text(PartId.class, PartId::toString, PartId::parse));

    public TailPiece {
        entries = Collections.unmodifiableSortedMap(new TreeMap<>(entries));
        preparedParts = List.copyOf(preparedParts);
    }

    /** @param applied in order; at least one */
    public static TailPiece applied(UUID tableId, TablePath path, long atMs, long fromIndexExclusive,
            List<IndexedEntry> applied) {
        SortedMap<Long, LogEntry> entries = new TreeMap<>();
        applied.forEach(each -> entries.put(each.index(), each.entry()));
        return new TailPiece(tableId, path, atMs, fromIndexExclusive, entries.lastKey(), entries, List.of());
    }

    public static TailPiece cloned(UUID tableId, TablePath path, long atMs, long fromIndexExclusive, long toIndex,
            List<PartId> prepared) {
        return new TailPiece(tableId, path, atMs, fromIndexExclusive, toIndex, new TreeMap<>(), prepared);
    }

    public boolean isClone() {
        return entries.isEmpty();
    }

    byte[] encode() {
        return FORMAT.encode(out -> BODY.write(this, out));
    }

    static TailPiece decode(byte[] bytes) {
        return FORMAT.decode(bytes, BODY::read);
    }
}
