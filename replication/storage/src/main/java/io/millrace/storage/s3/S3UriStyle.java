package io.millrace.storage.s3;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.stream.Stream;

/** Where a URL has its bucket. */
public enum S3UriStyle {
    /** In the host if that is of a known form, and otherwise in the path. */
    AUTO, PATH, VIRTUAL_HOSTED;

    /** @param key of the setting, for the message */
    public static S3UriStyle of(String key, String text) {
        return Stream.of(values())
                .filter(style -> style.name().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS,
                        key + " is '" + text + "', but must be auto, path or virtual_hosted"));
    }
}
