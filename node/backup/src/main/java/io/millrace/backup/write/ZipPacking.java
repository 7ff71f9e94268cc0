package io.millrace.backup.write;

import io.millrace.backup.format.BackupHead;
import io.millrace.backup.format.BackupSite;
import io.millrace.coordination.disk.DurableFiles;
import io.millrace.storage.object.ObjectWriter;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Makes a {@code .zip} of the files that were gathered beside it. Nothing is compressed, because parts are compressed already. */
final class ZipPacking {
    static final String NAME = "packed";

    private ZipPacking() {}

    /** @param files their sizes by key */
    static void pack(BackupSite site, BackupHead head, Map<String, Long> files, LongConsumer pace) {
        long expectedBytes = files.values().stream().mapToLong(size -> size).sum();
        try (ObjectWriter file = site.store().create(head.id() + "/" + NAME, expectedBytes)) {
            try (ZipOutputStream zip = new ZipOutputStream(
                    new BufferedOutputStream(streamTo(file), CopySource.BUFFER_BYTES))) {
                // Stored entries can be read from any offset. Their checksum comes before them, which costs a second reading.
                zip.setMethod(ZipOutputStream.STORED);
                byte[] buffer = new byte[CopySource.BUFFER_BYTES];
                for (String key : new TreeSet<>(files.keySet())) {
                    add(zip, key, () -> site.store()
                            .open(key, 0)
                            .orElseThrow(
                                    () -> new UserException(ErrorCode.CANNOT_PACK_ARCHIVE,
                                            "The file " + key + " of " + site.place() + " has gone")),
                            buffer, pace);
                }
                add(zip, BackupHead.NAME, () -> new ByteArrayInputStream(head.encode()), buffer, pace);
            }
            file.commit();
        } catch (IOException e) {
            throw new UserException(ErrorCode.CANNOT_PACK_ARCHIVE,
                    "Cannot pack " + site.place() + ": " + e.getMessage(), e);
        }
    }

    private static void add(ZipOutputStream zip, String key, Supplier<InputStream> bytes, byte[] buffer,
            LongConsumer pace)
            throws IOException {
        ZipEntry entry = new ZipEntry(key);
        try (CheckedInputStream in = new CheckedInputStream(bytes.get(), new CRC32())) {
            entry.setSize(copy(in, OutputStream.nullOutputStream(), buffer, pace));
            entry.setCrc(in.getChecksum().getValue());
        }
        zip.putNextEntry(entry);
        try (InputStream in = bytes.get()) {
            var _ = copy(in, zip, buffer, pace);
        }
        zip.closeEntry();
    }

    private static long copy(InputStream in, OutputStream out, byte[] buffer, LongConsumer pace) throws IOException {
        long total = 0;
        for (int count; (count = in.read(buffer)) >= 0; total += count) {
            pace.accept(count);
            out.write(buffer, 0, count);
        }
        return total;
    }

    private static OutputStream streamTo(ObjectWriter file) {
        return new OutputStream() {
            @Override
            public void write(int oneByte) {
                write(new byte[] {(byte) oneByte}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int from, int count) {
                file.write(ByteBuffer.wrap(bytes, from, count));
            }
        };
    }

    /** @return false if the name is taken */
    static boolean publish(BackupSite site, String id) {
        Path zip = site.zipPath().orElseThrow();
        try {
            Files.move(Path.of(site.store().location(), id, NAME), zip);
            DurableFiles.force(Objects.requireNonNull(zip.getParent()));
            return true;
        } catch (FileAlreadyExistsException e) {
            return false;
        } catch (IOException e) {
            throw new UserException(ErrorCode.CANNOT_PACK_ARCHIVE, "Cannot write " + zip + ": " + e, e);
        }
    }

    static void delete(Path zip) {
        try {
            Files.deleteIfExists(zip);
            DurableFiles.force(Objects.requireNonNull(zip.getParent()));
        } catch (IOException e) {
            throw new UserException(ErrorCode.CANNOT_OPEN_FILE, "Cannot delete " + zip + ": " + e, e);
        }
    }
}
