package io.millrace.database.table.s3;

import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.s3.S3Address;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * A URL of objects, cut after the last folder that has no wildcard. Pure.
 *
 * @param folder  what is checked and opened
 * @param shown   {@code bucket/folder/}
 * @param rest    a key or a pattern below the folder, without the URL's escapes
 */
public record S3Path(S3Place folder, String shown, String rest, boolean hasWildcards) {
    private static final Pattern QUERY = Pattern
            .compile("(?i)[?&](?:X-Amz-[\\w-]++|versionId|Signature|AWSAccessKeyId)=");

    /** @throws UserException BAD_ARGUMENTS (36) */
    public static S3Path of(S3Place place, S3Access access) {
        String url = place.url();
        if (QUERY.matcher(url).find()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Presigned URLs and versionId are not supported. Give the URL without its query, and a key and a secret");
        }
        String fixed = place.fixedUrl();
        boolean hasWildcards = !fixed.equals(url);
        String folder = fixed.substring(0, fixed.lastIndexOf('/') + 1);
        if (!folder.matches("(?s)[^/]*+//[^/]++/.*")) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "A URL of S3 is https://bucket.s3.region.amazonaws.com/key,"
                            + " http://host:port/bucket/key or s3://bucket/key, with wildcards only in the key");
        }
        S3Address address = access.address(place.at(folder));
        String rest = decoded(url.substring(folder.length()));
        if (rest.isEmpty() || rest.endsWith("/")) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The URL ends with '/', and so names no object. For all in that folder, add *");
        }
        return new S3Path(place.at(folder),
                address.bucket() + "/" + (address.folder().isEmpty() ? "" : address.folder() + "/"),
                ObjectStore.checked(rest), hasWildcards);
    }

    private static String decoded(String text) {
        try {
            return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "In the URL, '" + text + "' has a % without two hexadecimal digits. Write % itself as %25", e);
        }
    }

    /** As in {@code _path}. */
    public String text() {
        return shown + rest;
    }
}
