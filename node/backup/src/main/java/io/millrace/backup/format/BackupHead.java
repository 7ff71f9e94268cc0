package io.millrace.backup.format;

import io.millrace.backup.place.BackupPlace;
import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.FormatLevel;
import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.Stored;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file {@code manifest}. It is never encrypted, so that a backup can be listed and deleted without its password.
 *
 * @param time      of the cut
 * @param base      the backup that it was compared with
 * @param holders   the other backups that have pieces of it
 * @param key       empty without a password
 * @param formatLevel that a node needs to restore it
 * @param sql       the definitions for people; empty with a password
 * @param sizeBytes of all its parts
 * @param ownBytes  of those that no other backup holds
 */
public record BackupHead(String id, @Stored("timeMs") Instant time, String release, int formatLevel,
        Optional<BackupLink> base,
        List<BackupLink> holders, Optional<BackupKey.Recipe> key, BackupFile overview, Optional<BackupFile> sql,
        @Stored("tables") long tableCount, @Stored("parts") long partCount, @Stored("bytes") long sizeBytes,
        long ownBytes) {
    public static final String NAME = "manifest";

    private static final ValueFormat FORMAT = new ValueFormat("backup", 1);
    /** Only for reading: {@link #encode} keeps the order of the fields that the first release had. */
    private static final JsonCodec<BackupHead> READER = JsonCodec.bare(BackupHead.class);
    private static final Pattern ID = Pattern.compile("[0-9a-f]{32}");
    private static final Pattern VERSION = Pattern.compile("\\{\"millrace\":\"backup/(\\d{1,9})\"");

    public BackupHead {
        holders = List.copyOf(holders);
        if (!overview.holder().equals(id)) {
            throw new IllegalArgumentException("the contents of " + id + " cannot lie in " + overview.holder());
        }
    }

    public static boolean isId(String text) {
        return ID.matcher(text).matches();
    }

    public byte[] encode() {
        Fields f = new Fields().with("id", id)
                .with("timeMs", time.toEpochMilli())
                .with("release", release)
                .with("formatLevel", formatLevel);
        base.ifPresent(link -> f.with("base", BackupLink.CODEC.fields(link)));
        f.withObjects("holders", holders.stream().map(BackupLink.CODEC::fields).toList());
        sql.ifPresent(file -> f.with("sql", BackupFile.CODEC.fields(file)));
        key.ifPresent(recipe -> f.with("key", BackupKey.Recipe.CODEC.fields(recipe)));
        f.with("overview", BackupFile.CODEC.fields(overview))
                .with("tables", tableCount)
                .with("parts", partCount)
                .with("bytes", sizeBytes)
                .with("ownBytes", ownBytes);
        return FORMAT.encode(f).getBytes(StandardCharsets.UTF_8);
    }

    /** @throws UserException BACKUP_DAMAGED (601), BACKUP_VERSION_NOT_SUPPORTED (600) */
    public static BackupHead decode(byte[] bytes, BackupPlace place) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        Matcher version = VERSION.matcher(text);
        if (version.lookingAt() && Integer.parseInt(version.group(1)) > FORMAT.version()) {
            throw tooNew(place, "version " + version.group(1), FORMAT.version());
        }
        return BackupDamage.parsing(place, NAME, () -> {
            Fields f = FORMAT.decode(text, NAME);
            if (f.longValue("formatLevel") > FormatLevel.CURRENT) {
                throw tooNew(place, "format level " + f.longValue("formatLevel"), FormatLevel.CURRENT);
            }
            return READER.from(f);
        });
    }

    private static UserException tooNew(BackupPlace place, String found, int known) {
        return new UserException(ErrorCode.BACKUP_VERSION_NOT_SUPPORTED,
                "Backup " + place + " was written by a later release: it has "
                        + found + ", and this release reads up to " + known + ". Upgrade the cluster first");
    }
}
