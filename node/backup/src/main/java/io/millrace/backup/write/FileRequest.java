package io.millrace.backup.write;

import io.millrace.backup.format.BackupFile;
import io.millrace.backup.format.BackupKey;
import io.millrace.backup.format.ContentsCodec;
import io.millrace.backup.format.PieceWriter;
import io.millrace.backup.place.BackupPlace;
import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.object.ObjectStore;
import java.nio.charset.StandardCharsets;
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
    private static final ValueFormat FORMAT = new ValueFormat("backup-copy", 1);

    record Wanted(PartId id, long sizeBytes, String checksum) {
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
     * @param progress is told the bytes before they are written
     * @param damage   makes the exception for a part that has not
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

    /** An order as another node gets it. Without a place, that node sends the bytes, and gets no key. */
    record Request(FileRequest order, Optional<BackupPlace> place) {
        byte[] encode() {
            Fields f = new Fields().with("cut", order.cut)
                    .with("holder", order.holder)
                    .with("name", order.name)
                    .withObjects("parts",
                            order.parts.stream()
                                    .map(part -> new Fields().with("id", part.id().toString())
                                            .with("bytes", part.sizeBytes())
                                            .with("checksum", part.checksum()))
                                    .toList());
            place.ifPresent(at -> {
                f.with("place", at.encode());
                order.key.ifPresent(key -> f.with("key", key.fields()));
            });
            return FORMAT.encode(f).getBytes(StandardCharsets.UTF_8);
        }

        static Request decode(byte[] message) {
            Fields f = FORMAT.decode(new String(message, StandardCharsets.UTF_8), CopyService.NAME);
            return new Request(new FileRequest(f.string("cut"), f.string("holder"), f.string("name"),
                    f.objects("parts")
                            .stream()
                            .map(part -> new Wanted(PartId.parse(part.string("id")), part.longValue("bytes"),
                                    part.string("checksum")))
                            .toList(),
                    ContentsCodec.optional(f, "key").map(BackupKey::of)),
                    f.optionalString("place").map(BackupPlace::decode));
        }
    }
}
