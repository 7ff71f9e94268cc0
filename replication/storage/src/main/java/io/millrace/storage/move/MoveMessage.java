package io.millrace.storage.move;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.fence.FenceToken;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.table.TablePath;
import io.millrace.storage.part.BlockCompression;
import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import io.millrace.storage.part.ColumnCodec;
import io.millrace.storage.store.PartRecord;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBytes;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/** What a mover and a receiver say. Each begins with the version and its kind, one byte each; then come its fields in their order. */
sealed interface MoveMessage {
    int VERSION = 1;

    /** Answered by {@link Agreed}. The needed bytes are without those of cold parts. */
    record Open(UUID table, String token, int schemaVersion, long neededBytes) implements MoveMessage {}

    record Agreed(TablePath path, String replica) implements MoveMessage {}

    /**
     * To the holder, followed by {@link Rows} and {@link End}. Answered by {@link Written}.
     *
     * @param coldDisk where the rows lie in the source; with one, the message is of another kind
     */
    record Begin(String partition, long neededBytes, Optional<String> coldDisk) implements MoveMessage {}

    /** In key order. Sent as an LZ4 block of {@link ColumnBytes}, after their length and a checksum. */
    record Rows(List<Column> columns) implements MoveMessage {}

    record End() implements MoveMessage {}

    /** Of a prepared part. */
    record Written(PartRecord copy) implements MoveMessage {}

    /** Not answered. */
    record Fetch(String holder, PartRecord copy) implements MoveMessage {}

    /** The log will never name this copy. Not answered. */
    record Drop(PartId copy) implements MoveMessage {}

    /** The receiver fetches those that it lacks, and answers with {@link Pledged}. */
    record Hold(String holder, List<PartRecord> copies) implements MoveMessage {}

    record Pledged(FenceToken pledge) implements MoveMessage {}

    /** The move is committed. Answered by {@link End}. */
    record Apply() implements MoveMessage {}

    default byte[] encode() {
        ByteWriter out = new ByteWriter(256);
        out.u8(VERSION);
        switch (this) {
            case Open m -> {
                out.u8(1);
                out.text(m.table().toString());
                out.text(m.token());
                out.i32(m.schemaVersion());
                out.i64(m.neededBytes());
            }
            case Agreed m -> {
                out.u8(2);
                out.text(m.path().path());
                out.text(m.replica());
            }
            case Begin m -> {
                out.u8(m.coldDisk().isEmpty() ? 3 : 12);
                out.text(m.partition());
                out.i64(m.neededBytes());
                m.coldDisk().ifPresent(out::text);
            }
            case Rows m -> {
                out.u8(4);
                writeCompressed(ColumnBytes.encode(m.columns()), out);
            }
            case End _ -> out.u8(5);
            case Written m -> {
                out.u8(6);
                out.sized(m.copy().encode());
            }
            case Fetch m -> {
                out.u8(7);
                out.text(m.holder());
                out.sized(m.copy().encode());
            }
            case Drop m -> {
                out.u8(8);
                out.i64(m.copy().high());
                out.i64(m.copy().low());
            }
            case Hold m -> {
                out.u8(9);
                out.text(m.holder());
                out.i32(m.copies().size());
                m.copies().forEach(copy -> out.sized(copy.encode()));
            }
            case Pledged m -> {
                out.u8(10);
                out.text(m.pledge().node());
                out.i32(m.pledge().version());
            }
            case Apply _ -> out.u8(11);
        }
        return out.copyBytes();
    }

    /** @throws CorruptionException the bytes are damaged, or of a later release */
    static MoveMessage decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        int version = in.u8();
        if (version != VERSION) {
            throw new CorruptionException(
                    "a message of a move has version " + version + ", and this node reads " + VERSION);
        }
        int kind = in.u8();
        MoveMessage message = switch (kind) {
            case 1 -> new Open(UUID.fromString(in.text()), in.text(), in.i32(), in.i64());
            case 2 -> new Agreed(new TablePath(in.text()), in.text());
            case 3 -> new Begin(in.text(), in.i64(), Optional.empty());
            case 4 -> new Rows(ColumnBytes.decode(readCompressed(in)));
            case 5 -> new End();
            case 6 -> new Written(PartRecord.decode(in.sized()));
            case 7 -> new Fetch(in.text(), PartRecord.decode(in.sized()));
            case 8 -> new Drop(new PartId(in.i64(), in.i64()));
            case 9 -> new Hold(in.text(),
                    IntStream.range(0, in.count())
                            .mapToObj(_ -> PartRecord.decode(in.sized()))
                            .collect(Collectors.toList()));
            case 10 -> new Pledged(new FenceToken(in.text(), in.i32()));
            case 11 -> new Apply();
            case 12 -> new Begin(in.text(), in.i64(), Optional.of(in.text()));
            default -> throw new CorruptionException("a message of a move has the unknown kind " + kind);
        };
        in.expectEnd();
        return message;
    }

    default <T extends MoveMessage> T as(Class<T> expected) {
        if (!expected.isInstance(this)) {
            throw new CorruptionException("a move expected the message " + expected.getSimpleName() + ", and got "
                    + getClass().getSimpleName());
        }
        return expected.cast(this);
    }

    private static void writeCompressed(byte[] plain, ByteWriter out) {
        byte[] packed = new byte[Allowance.arrayLength(BlockCompression.maxLength(plain.length), 1)];
        int length = BlockCompression.compress(ColumnCodec.LZ4, plain, 0, plain.length, packed, 0);
        out.i32(plain.length);
        out.i32(checksum(plain.length, packed, length));
        out.i32(length);
        out.raw(packed, 0, length);
    }

    private static byte[] readCompressed(ByteReader in) {
        int plainLength = in.count();
        int expected = in.i32();
        byte[] packed = in.sized();
        if (checksum(plainLength, packed, packed.length) != expected) {
            throw new CorruptionException("rows of a move were damaged on their way");
        }
        return BlockCompression.decompressLz4(packed, 0, packed.length, Allowance.arrayLength(plainLength, 1));
    }

    private static int checksum(int plainLength, byte[] packed, int length) {
        CRC32C crc = new CRC32C();
        crc.update(packed, 0, length);
        return (int) crc.getValue() ^ plainLength;
    }
}
