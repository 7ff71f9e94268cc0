package io.millrace.storage.move;

import io.millrace.coordination.codec.StoredAs;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.fence.FenceToken;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.table.TablePath;
import io.millrace.storage.part.BinaryCodec;
import io.millrace.storage.part.BlockCompression;
import io.millrace.storage.part.ByteWriter;
import io.millrace.storage.part.ColumnCodec;
import io.millrace.storage.store.PartRecord;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBytes;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The messages between a mover and a receiver. */
sealed interface MoveMessage {
    BinaryCodec<MoveMessage> CODEC = BinaryCodec.of(MoveMessage.class,
            new StoredAs<>(PartRecord.class, byte[].class, PartRecord::encode, PartRecord::decode),
            new StoredAs<>(Rows.class, Compressed.class, Compressed::of, Compressed::rows)).withVersion(1);

    /** Answered by {@link Agreed}. The needed bytes are without those of cold parts. */
    record Open(UUID table, String token, int schemaVersion, long neededBytes) implements MoveMessage {}

    record Agreed(TablePath path, String replica) implements MoveMessage {}

    /**
     * To the primary receiver, followed by {@link Rows} and {@link End}. Answered by {@link Written}.
     *
     * @param coldDisk where the rows lie in the source
     */
    record Begin(String partition, long neededBytes, Optional<String> coldDisk) implements MoveMessage {}

    /** In key order. Sent as {@link Compressed}. */
    record Rows(List<Column> columns) implements MoveMessage {}

    record End() implements MoveMessage {}

    /** The answer for a copy that is now a prepared part. */
    record Written(PartRecord copy) implements MoveMessage {}

    /** Not answered. */
    record Fetch(String holder, PartRecord copy) implements MoveMessage {}

    /** The log will never name this copy. Not answered. */
    record Drop(PartId copy) implements MoveMessage {}

    /** The receiver fetches those that it lacks, and answers with {@link TokenGiven}. */
    record Hold(String holder, List<PartRecord> copies) implements MoveMessage {}

    record TokenGiven(FenceToken fenceToken) implements MoveMessage {}

    /** The move is committed. Answered by {@link End}. */
    record Apply() implements MoveMessage {}

    /** {@link Rows} as an LZ4 block of {@link ColumnBytes}. */
    @SuppressWarnings("ArrayRecordComponent") // it is never compared
    record Compressed(int plainLength, int checksum, byte[] packed) {
        static Compressed of(Rows rows) {
            byte[] plain = ColumnBytes.encode(rows.columns());
            byte[] buffer = new byte[Allowance.arrayLength(BlockCompression.maxLength(plain.length), 1)];
            byte[] packed = Arrays.copyOf(buffer,
                    BlockCompression.compress(ColumnCodec.LZ4, plain, 0, plain.length, buffer, 0));
            return new Compressed(plain.length, checksumOf(plain.length, packed), packed);
        }

        Rows rows() {
            if (plainLength < 0 || checksumOf(plainLength, packed) != checksum) {
                throw new CorruptionException("rows of a move were damaged on their way");
            }
            return new Rows(ColumnBytes.decode(
                    BlockCompression.decompressLz4(packed, 0, packed.length, Allowance.arrayLength(plainLength, 1))));
        }

        private static int checksumOf(int plainLength, byte[] packed) {
            return ByteWriter.checksum(packed, packed.length) ^ plainLength;
        }
    }

    default <T extends MoveMessage> T as(Class<T> expected) {
        if (!expected.isInstance(this)) {
            throw new CorruptionException("a move expected the message " + expected.getSimpleName() + ", and got "
                    + getClass().getSimpleName());
        }
        return expected.cast(this);
    }
}
