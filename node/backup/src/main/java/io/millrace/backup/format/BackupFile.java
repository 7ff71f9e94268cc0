package io.millrace.backup.format;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.Stored;
import io.millrace.coordination.log.PartFact;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A piece of a backup. Its size and checksum are those of the plain bytes.
 *
 * @param holder the id of the backup in whose folder the file lies
 * @param name   below that folder
 */
public record BackupFile(String holder, String name, long offset, @Stored("bytes") long sizeBytes, String checksum) {
    static final JsonCodec<BackupFile> CODEC = JsonCodec.bare(BackupFile.class);
    private static final Pattern NAME = Pattern
            .compile("parts/([0-9a-f]{32}|pack)-[0-9a-f]{32}|contents-[0-9a-f]{32}|definitions-[0-9a-f]{32}\\.sql");
    private static final long MAX_BYTES = 1L << 56;

    public BackupFile {
        if (!BackupHead.isId(holder) || !isName(name) || offset < 0 || offset > MAX_BYTES || sizeBytes < 0
                || sizeBytes > MAX_BYTES) {
            throw new IllegalArgumentException(
                    "no backup has such a file: " + holder + "/" + name + " offset=" + offset + " sizeBytes="
                            + sizeBytes);
        }
    }

    /** Whether a backup may have written a file of this name into its folder. */
    public static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    /** The checksum guards only against accidents, so the name has the part's random id too. */
    public static String nameOf(PartFact part) {
        return "parts/" + part.partId() + "-" + part.fileChecksum();
    }

    /** Where the piece ends in its file. */
    public long endOffsetExclusive(Optional<BackupKey> key) {
        return offset + BackupKey.storedBytes(key, sizeBytes);
    }

    /** In the holder's place. */
    public String key() {
        return holder + "/" + name;
    }
}
