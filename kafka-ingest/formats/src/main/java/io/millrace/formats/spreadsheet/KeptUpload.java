package io.millrace.formats.spreadsheet;

import io.millrace.formats.columnar.SpilledBytes;
import io.millrace.formats.compression.FileCompression;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.hash.Hashing;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The unpacked content of a file, kept so that it can be read several times. Owned by one thread. */
final class KeptUpload {
    private static final int CHUNK_BYTES = 256 << 10;

    private final SpilledBytes store;
    private final Runnable checkRunning;
    private final MessageDigest digest = Hashing.algorithm("SHA-256");
    private long sizeBytes;
    private String hash = "";
    private String name;
    private String compression = "";

    private KeptUpload(String name, SpilledBytes store, Runnable checkRunning) {
        this.name = name;
        this.store = store;
        this.checkRunning = checkRunning;
    }

    /**
     * Reads the stream to its end.
     *
     * @param name may be empty
     * @param checkRunning called for each chunk that is read, also later; throws to end the work
     */
    static KeptUpload of(InputStream data, String name, SpilledBytes store, Runnable checkRunning) {
        KeptUpload file = new KeptUpload(name, store, checkRunning);
        try {
            file.unpack(new BufferedInputStream(data));
        } catch (IOException e) {
            String why = Objects.toString(e.getMessage(), "it ends early");
            throw file.compression.isEmpty()
                    ? new UserException(ErrorCode.CANNOT_READ_ALL_DATA, "Cannot read the file: " + why, e)
                    : new UserException(ErrorCode.CANNOT_DECOMPRESS,
                            "Cannot unpack the file as " + file.compression + ": " + why, e);
        }
        file.hash = HexFormat.of().formatHex(file.digest.digest());
        return file;
    }

    private void unpack(BufferedInputStream in) throws IOException {
        in.mark(FileCompression.HEAD_BYTES);
        byte[] head = in.readNBytes(FileCompression.HEAD_BYTES);
        in.reset();
        if (new String(head, StandardCharsets.ISO_8859_1).startsWith("PK\3\4")) {
            compression = "zip";
            try (ZipInputStream zip = new ZipInputStream(in, StandardCharsets.ISO_8859_1)) {
                keepOnlyEntry(zip);
            }
            return;
        }
        FileCompression method = FileCompression.ofHead(head);
        if (method == FileCompression.NONE) {
            // Only these two methods have no magic bytes. Other extensions may be wrong, since a browser may have unpacked the file.
            method = FileCompression.ofEnding(name)
                    .filter(Set.of(FileCompression.BROTLI, FileCompression.DEFLATE)::contains)
                    .orElse(method);
        }
        name = FileCompression.withoutEnding(name);
        compression = method == FileCompression.NONE ? "" : method.text();
        try (InputStream plain = method.reader(in)) {
            keep(plain);
        }
    }

    private void keepOnlyEntry(ZipInputStream zip) throws IOException {
        boolean isKept = false;
        for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
            String path = entry.getName();
            if (path.matches("\\[Content_Types].xml|mimetype|(xl|_rels|docProps)/.*")) {
                throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                        "The file is a workbook or another office document. Save the sheet as CSV");
            }
            if (entry.isDirectory() || path.startsWith("__MACOSX/") || path.endsWith(".DS_Store")) {
                continue;
            }
            if (isKept) {
                throw new UserException(ErrorCode.NOT_IMPLEMENTED, "The zip archive has several files, "
                        + Excerpt.quoted(name) + " and " + Excerpt.quoted(path) + ". Unpack it, and load them");
            }
            name = path;
            isKept = true;
            keep(zip);
        }
    }

    private void keep(InputStream in) throws IOException {
        byte[] chunk = new byte[CHUNK_BYTES];
        for (int n = in.readNBytes(chunk, 0, chunk.length); n > 0; n = in.readNBytes(chunk, 0, chunk.length)) {
            checkRunning.run();
            store.append(chunk, 0, n);
            digest.update(chunk, 0, n);
            sizeBytes += n;
        }
    }

    /** The hash of the uncompressed content. */
    String hash() {
        return hash;
    }

    long sizeBytes() {
        return sizeBytes;
    }

    String name() {
        return name;
    }

    /** Empty for none. */
    String compression() {
        return compression;
    }

    SpilledBytes store() {
        return store;
    }

    byte[] head(int mostBytes) {
        return read(0, mostBytes);
    }

    /** The content from a position on, in chunks of any length; an empty one is the end. */
    Supplier<byte[]> chunks(long from) {
        long[] position = {from};
        return () -> {
            checkRunning.run();
            byte[] chunk = read(position[0], CHUNK_BYTES);
            position[0] += chunk.length;
            return chunk;
        };
    }

    InputStream open() {
        return new InputStream() {
            private long position;

            @Override
            public int read() {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
            }

            @Override
            public int read(byte[] target, int from, int length) {
                byte[] piece = KeptUpload.this.read(position, Math.min(length, CHUNK_BYTES));
                System.arraycopy(piece, 0, target, from, piece.length);
                position += piece.length;
                return piece.length == 0 && length > 0 ? -1 : piece.length;
            }
        };
    }

    private byte[] read(long position, int mostBytes) {
        byte[] bytes = new byte[Math.clamp(sizeBytes - position, 0, mostBytes)];
        if (bytes.length > 0) {
            store.read(position, bytes);
        }
        return bytes;
    }
}
