package io.millrace.backup.write;

import io.millrace.backup.format.BackupFile;
import io.millrace.backup.format.BackupKey;
import io.millrace.backup.format.PieceWriter;
import io.millrace.backup.place.BackupPlace;
import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.Stored;
import io.millrace.coordination.codec.StoredAs;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.object.ObjectStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * One file of a backup, to be made of parts of a cut.
 *
 * @param holder the id of the backup
 * @param name   below its folder
 */
record FileRequest(String cut, String holder, String name, List<Wanted> parts, Optional<BackupKey> key) {
    record Wanted(PartId id, @Stored("bytes") long sizeBytes, String checksum) {
        static Wanted of(PartFact fact) {
            return new Wanted(fact.partId(), fact.sizeBytes(), fact.fileChecksum());
        }
    }

    /** Hands the bytes of a part to a sink. */
    @FunctionalInterface
    interface Source {
        void read(Wanted part, Sink to);
    }

    @FunctionalInterface
    interface Sink {
        void write(byte[] bytes, int count);
    }

    Map<PartId, BackupFile> pieces() {
        Map<PartId, BackupFile> pieces = new HashMap<>();
        long offset = 0;
        for (Wanted part : parts) {
            BackupFile piece = new BackupFile(holder, name, offset, part.sizeBytes(), part.checksum());
            pieces.put(part.id(), piece);
            offset = piece.endOffsetExclusive(key);
        }
        return pieces;
    }

    long storedBytes() {
        return parts.stream().mapToLong(part -> BackupKey.storedBytes(key, part.sizeBytes())).sum();
    }

    /**
     * The file appears only if every part has its checksum.
     *
     * @param progress gets the byte count before each write
     * @param damage   makes the exception for a part with a wrong checksum
     */
    void write(ObjectStore store, Source source, LongConsumer progress, Function<Wanted, RuntimeException> damage) {
        try (PieceWriter out = new PieceWriter(store, holder, name, storedBytes(), key)) {
            for (Wanted part : parts) {
                source.read(part, (bytes, count) -> {
                    progress.accept(count);
                    out.write(bytes, count);
                });
                BackupFile written = out.endPiece();
                if (written.sizeBytes() != part.sizeBytes() || !written.checksum().equals(part.checksum())) {
                    throw damage.apply(part);
                }
            }
            out.commit();
        }
    }

    /** The request as another node gets it. Without a place, that node sends the bytes, and gets no key. */
    Sent sentFor(Optional<BackupPlace> place) {
        return new Sent(cut, holder, name, parts, place, place.flatMap(_ -> key));
    }

    record Sent(String cut, String holder, String name, List<Wanted> parts, Optional<BackupPlace> place,
            Optional<BackupKey> key) {
        static final JsonCodec<Sent> CODEC = JsonCodec.of("backup-copy", 1, Sent.class,
                StoredAs.text(PartId.class, PartId::toString, PartId::parse), BackupPlace.IN_MESSAGES,
                BackupKey.IN_MESSAGES);

        FileRequest request() {
            return new FileRequest(cut, holder, name, parts, key);
        }
    }
}
