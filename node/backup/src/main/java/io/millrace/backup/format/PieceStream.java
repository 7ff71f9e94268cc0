package io.millrace.backup.format;

import io.millrace.backup.place.BackupPlace;
import io.millrace.storage.part.FileHash;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The plain bytes of a piece. The read that would end it throws instead if it is damaged. Owned by one thread. */
final class PieceStream extends InputStream {
    private final BackupFile file;
    private final BackupPlace place;
    private final Optional<BackupKey> key;
    private final InputStream stored;
    private final FileHash hash = new FileHash();
    private final ByteBuffer plain;
    private final byte[] sealed;
    private BackupKey.@Nullable Chunks chunks;
    private long leftBytes;

    /** @param stored from the piece's offset on; this closes it */
    PieceStream(BackupFile file, BackupPlace place, Optional<BackupKey> key, InputStream stored) {
        this.file = file;
        this.place = place;
        this.key = key;
        this.stored = stored;
        this.leftBytes = file.sizeBytes();
        this.plain = ByteBuffer.allocate(key.isEmpty() ? 0 : (int) Math.min(leftBytes, BackupKey.CHUNK_BYTES)).limit(0);
        this.sealed = new byte[plain.capacity() + BackupKey.TAG_BYTES];
    }

    @Override
    public int read() {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] into, int at, int wanted) {
        if (wanted == 0 || leftBytes == 0) {
            return wanted == 0 ? 0 : -1;
        }
        int count = (int) Math.min(wanted, leftBytes);
        if (key.isEmpty()) {
            readStored(into, at, count);
        } else {
            if (!plain.hasRemaining()) {
                unsealChunk();
            }
            count = Math.min(count, plain.remaining());
            plain.get(into, at, count);
        }
        hash.update(into, at, count);
        leftBytes -= count;
        if (leftBytes == 0 && !hash.finish().equals(file.checksum())) {
            throw BackupDamage.of(place, file.key(), "does not match its checksum");
        }
        return count;
    }

    private void unsealChunk() {
        if (chunks == null) {
            byte[] salt = new byte[BackupKey.SALT_BYTES];
            readStored(salt, 0, salt.length);
            chunks = key.orElseThrow().chunks(salt);
        }
        int count = (int) Math.min(leftBytes, BackupKey.CHUNK_BYTES);
        readStored(sealed, 0, count + BackupKey.TAG_BYTES);
        if (!chunks.unseal(sealed, count + BackupKey.TAG_BYTES, plain.array())) {
            throw BackupDamage.of(place, file.key(), "was changed after it was encrypted");
        }
        plain.position(0).limit(count);
    }

    private void readStored(byte[] into, int at, int count) {
        try {
            if (stored.readNBytes(into, at, count) < count) {
                throw BackupDamage.of(place, file.key(), "is too short");
            }
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    @Override
    public void close() {
        try {
            stored.close();
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    private UserException unreadable(IOException cause) {
        return BackupDamage.of(place, file.key(), "cannot be read: " + cause.getMessage());
    }
}
