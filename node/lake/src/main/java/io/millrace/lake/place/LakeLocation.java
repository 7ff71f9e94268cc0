package io.millrace.lake.place;

import io.millrace.storage.object.ObjectStore;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file or folder as metadata names it, without the differences of spelling.
 *
 * @param bucket empty on disk
 * @param path   without a first or last {@code /}
 */
record LakeLocation(String bucket, String path) {
    private static final Pattern IN_BUCKET = Pattern.compile("s3[an]?://([A-Za-z0-9._-]+)(?:/(.*))?");
    private static final Pattern ON_DISK = Pattern.compile("(?:file:)?/+(.+)");

    static LakeLocation parse(String location) {
        String text = location.replaceAll("(?<!/)/+$", "");
        Matcher inBucket = IN_BUCKET.matcher(text);
        if (inBucket.matches()) {
            return new LakeLocation(inBucket.group(1),
                    inBucket.group(2) == null ? "" : ObjectStore.checked(inBucket.group(2)));
        }
        Matcher onDisk = ON_DISK.matcher(text);
        if (onDisk.matches()) {
            return new LakeLocation("", ObjectStore.checked(onDisk.group(1)));
        }
        throw new UserException(ErrorCode.NOT_IMPLEMENTED, "The Iceberg table names the location " + location
                + ", which is not supported. It must begin with s3://, file: or /");
    }

    /** Of something that lies below this folder. */
    Optional<String> keyOf(LakeLocation inner) {
        String prefix = path.isEmpty() ? "" : path + "/";
        return bucket.equals(inner.bucket) && inner.path.startsWith(prefix)
                ? Optional.of(inner.path.substring(prefix.length()))
                : Optional.empty();
    }

    LakeLocation folder() {
        return new LakeLocation(bucket, path.substring(0, Math.max(0, path.lastIndexOf('/'))));
    }
}
