package io.millrace.backup.format;

import io.millrace.backup.place.BackupPlace;
import io.millrace.backup.place.BackupPlaces;
import io.millrace.storage.object.ObjectStore;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Opens places. For any thread.
 *
 * @param stores {@link BackupPlaces#open}, but for tests
 */
public record BackupSites(BackupPlaces places, Function<BackupPlace, ObjectStore> stores) {
    /** Those that ClickHouse takes for archives, but for {@code .zip}. */
    private static final Pattern OTHER_ARCHIVE = Pattern
            .compile("\\.(zipx|7z|tgz|tzst|tar(\\.(gz|bz2|lzma|zst|xz))?)$");

    public BackupSites(BackupPlaces places) {
        this(places, places::open);
    }

    /** @throws UserException the place is not allowed, or is an archive that is not supported */
    public BackupSite open(BackupPlace place) {
        if (place.name().isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The path in " + place + " is empty. Give the backup a name");
        }
        Matcher other = OTHER_ARCHIVE.matcher(place.name());
        if (other.find()) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "Backups in " + other.group() + " archives are not supported: " + place
                            + ". Use .zip, or a name without that ending");
        }
        if (place.name().endsWith(BackupSite.ZIP + BackupSite.BESIDE_ZIP)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The name of " + place + " is reserved for the work on a .zip");
        }
        if (!place.name().endsWith(BackupSite.ZIP)) {
            return new BackupSite(place, stores.apply(place), Optional.empty());
        }
        Path zip = places.path(place)
                .orElseThrow(() -> new UserException(ErrorCode.NOT_IMPLEMENTED,
                        "A .zip in S3 is not supported: " + place + ". Use a name without that ending"));
        return new BackupSite(place,
                stores.apply(place.parent().orElseThrow().child(place.name() + BackupSite.BESIDE_ZIP)),
                Optional.of(zip));
    }
}
