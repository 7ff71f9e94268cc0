package io.millrace.storage.journal;

import io.millrace.coordination.codec.StoredAs;
import io.millrace.coordination.table.TablePath;
import io.millrace.storage.part.BinaryCodec;
import io.millrace.storage.store.PartRecord;
import java.util.List;
import java.util.UUID;

/**
 * What one disk has of one log.
 *
 * @param tableId        also the log's incarnation
 * @param publishedIndex an applied index that ZooKeeper has had of this replica; -1 if none is known
 * @param parts          in all states, prepared ones too
 * @param tail           in the order of the log. It may have holes, and is empty if the table has been idle
 */
public record ReplicaReport(UUID tableId, TablePath path, String replica, long appliedIndex, String stateHash,
        long publishedIndex, List<PartRecord> parts, List<TailPiece> tail) {

    static final BinaryCodec<ReplicaReport> CODEC = BinaryCodec.of(ReplicaReport.class,
            new StoredAs<>(PartRecord.class, byte[].class, PartRecord::encode, PartRecord::decode),
            new StoredAs<>(TailPiece.class, byte[].class, TailPiece::encode, TailPiece::decode));

    public ReplicaReport {
        parts = List.copyOf(parts);
        tail = List.copyOf(tail);
    }
}
