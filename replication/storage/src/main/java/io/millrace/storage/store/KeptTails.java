package io.millrace.storage.store;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.medium.IncomingFile;
import io.millrace.storage.medium.PartDirectory;
import io.millrace.storage.medium.PartFile;
import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import java.util.Arrays;

/** The files in {@code tails}; the layout is in the package's documentation. For any thread, one writer at a time for each part. */
record KeptTails(PartStore store) {
    private static final int MAGIC = 0x4C54524D; // "MRTL"
    private static final int VERSION = 1;
    private static final int HEADER_BYTES = 6;
    /** The JDK keeps a direct buffer as large as a thread's largest read or write. */
    private static final int IO_BYTES = 1 << 18;

    static byte[] encode(byte[] tail) {
        ByteWriter out = new ByteWriter(HEADER_BYTES + tail.length + Integer.BYTES);
        out.i32(MAGIC);
        out.u16(VERSION);
        out.raw(tail, 0, tail.length);
        out.appendChecksum();
        return out.copyBytes();
    }

    /** @throws CorruptionException on a wrong magic, version or checksum */
    static byte[] decode(byte[] file) {
        int end = file.length - Integer.BYTES;
        if (end < HEADER_BYTES || ByteWriter.checksum(file, end) != new ByteReader(file, end, Integer.BYTES).i32()) {
            throw new CorruptionException("the tail that this node keeps has a wrong checksum");
        }
        ByteReader in = new ByteReader(file);
        if (in.i32() != MAGIC || in.u16() != VERSION) {
            throw new CorruptionException("the tail that this node keeps is of another format");
        }
        return Arrays.copyOfRange(file, HEADER_BYTES, end);
    }

    /** Durable when this returns. */
    void write(PartId part, byte[] tail) {
        byte[] bytes = encode(tail);
        store.enter();
        try {
            store.medium().delete(PartDirectory.TMP, part);
            try (IncomingFile file = store.medium().receive(part)) {
                for (int from = 0; from < bytes.length; from += IO_BYTES) {
                    file.append(bytes, from, Math.min(IO_BYTES, bytes.length - from));
                }
                file.force();
            }
            store.medium().move(part, PartDirectory.TMP, PartDirectory.TAILS);
        } catch (RetriableException e) {
            Preparation.removeUnfinished(store, part);
            throw e;
        } finally {
            store.exit();
        }
    }

    /** @throws CorruptionException when it is missing or damaged */
    byte[] read(PartId part) {
        return decode(store.inside(() -> {
            try (PartFile file = store.medium().open(PartDirectory.TAILS, part)) {
                byte[] bytes = new byte[Math.toIntExact(file.sizeBytes())];
                int at = 0;
                for (int count = 0; count >= 0 && at < bytes.length; at += Math.max(0, count)) {
                    count = file.read(at, bytes, at, Math.min(IO_BYTES, bytes.length - at));
                }
                return bytes;
            }
        }));
    }

    void delete(PartId part) {
        store.runInside(() -> store.medium().delete(PartDirectory.TAILS, part));
    }
}
