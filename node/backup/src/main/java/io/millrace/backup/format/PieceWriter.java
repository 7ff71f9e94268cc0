package io.millrace.backup.format;

import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.object.ObjectWriter;
import io.millrace.storage.part.FileHash;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Writes one file of a backup, piece by piece. Without {@link #commit}, nothing is left. Owned by one thread. */
public final class PieceWriter implements AutoCloseable {
    private final String holder;
    private final String name;
    private final Optional<BackupKey> key;
    private final ObjectWriter out;
    private final byte[] plain;
    private final byte[] sealed;
    private long pieceOffset;
    private long pieceBytes;
    private FileHash hash = new FileHash();
    private BackupKey.@Nullable Chunks chunks;
    private int waitingBytes;

    public PieceWriter(ObjectStore store, String holder, String name, long expectedBytes, Optional<BackupKey> key) {
        this.holder = holder;
        this.name = name;
        this.key = key;
        this.plain = new byte[key.isEmpty() ? 0 : BackupKey.CHUNK_BYTES];
        this.sealed = new byte[plain.length + BackupKey.TAG_BYTES];
        this.out = store.create(holder + "/" + name, expectedBytes);
    }

    /** Adds to the current piece. */
    public void write(byte[] bytes, int count) {
        hash.update(bytes, 0, count);
        pieceBytes += count;
        if (key.isEmpty()) {
            out.write(ByteBuffer.wrap(bytes, 0, count));
            return;
        }
        for (int at = 0; at < count;) {
            int taken = Math.min(count - at, plain.length - waitingBytes);
            System.arraycopy(bytes, at, plain, waitingBytes, taken);
            at += taken;
            waitingBytes += taken;
            if (waitingBytes == plain.length) {
                sealChunk();
            }
        }
    }

    public void write(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        write(bytes, bytes.length);
    }

    private void sealChunk() {
        if (chunks == null) {
            byte[] salt = BackupKey.newSalt();
            chunks = key.orElseThrow().chunks(salt);
            out.write(ByteBuffer.wrap(salt));
        }
        chunks.seal(plain, waitingBytes, sealed);
        out.write(ByteBuffer.wrap(sealed, 0, waitingBytes + BackupKey.TAG_BYTES));
        waitingBytes = 0;
    }

    public BackupFile endPiece() {
        if (waitingBytes > 0) {
            sealChunk();
        }
        BackupFile piece = new BackupFile(holder, name, pieceOffset, pieceBytes, hash.finish());
        pieceOffset += BackupKey.storedBytes(key, pieceBytes);
        pieceBytes = 0;
        hash = new FileHash();
        chunks = null;
        return piece;
    }

    public void commit() {
        out.commit();
    }

    @Override
    public void close() {
        out.close();
    }
}
