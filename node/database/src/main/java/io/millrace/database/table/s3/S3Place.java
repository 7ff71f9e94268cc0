package io.millrace.database.table.s3;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An address in S3 as a statement or a named collection gives it. Nothing is checked yet.
 *
 * @param credentials none, {@code NOSIGN}, or a key, a secret and perhaps a token; never the node's own
 * @param region      for a host that names none
 */
public record S3Place(String url, List<String> credentials, Optional<String> region) {
    /** The keys of a named collection that say who logs in. */
    static final List<String> CREDENTIALS = List.of("access_key_id", "secret_access_key", "session_token");
    static final String NO_SIGN = "no_sign_request";

    public S3Place {
        credentials = List.copyOf(credentials);
        // It can become a part of a host's name.
        if (region.filter(name -> !name.matches("[\\w-]+")).isPresent()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "The region may have only letters, digits, '_' and '-'");
        }
    }

    public S3Place(String url, List<String> credentials) {
        this(url, credentials, Optional.empty());
    }

    /** Of what {@link S3Access#keysOf} gives. Keys that do not say where or who are passed over. */
    public static S3Place of(Map<String, String> keys) {
        String url = keys.getOrDefault("url", "");
        String name = keys.getOrDefault("filename", "");
        List<String> credentials = CREDENTIALS.stream().map(key -> keys.getOrDefault(key, "")).toList();
        return new S3Place(name.isEmpty() ? url : asFolder(url) + name,
                isUnsigned(keys) ? List.of("NOSIGN")
                        : credentials.stream().allMatch(String::isEmpty) ? List.of()
                                : credentials.subList(0, credentials.getLast().isEmpty() ? 2 : 3),
                Optional.ofNullable(keys.get("region")).filter(text -> !text.isEmpty()));
    }

    static boolean isUnsigned(Map<String, String> keys) {
        return keys.getOrDefault(NO_SIGN, "").matches("(?i)1|true");
    }

    static String asFolder(String url) {
        return url.endsWith("/") ? url : url + "/";
    }

    /** The same credentials for a URL that the caller has derived from this one. */
    public S3Place at(String other) {
        return new S3Place(other, credentials, region);
    }

    /** The URL up to the first name that has a wildcard or a placeholder. */
    String fixedUrl() {
        Matcher wildcard = Pattern.compile("[*?{]").matcher(url);
        return wildcard.find() ? url.substring(0, url.lastIndexOf('/', wildcard.start()) + 1) : url;
    }

    @Override
    public String toString() {
        return "S3Place[hidden]";
    }
}
