package io.millrace.database.table.s3;

import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.storage.s3.S3UriStyle;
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
public record S3Place(String url, List<String> credentials, Optional<String> region, S3UriStyle style) {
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
        this(url, credentials, Optional.empty(), S3UriStyle.AUTO);
    }

    /** Of what {@link S3Access#keysOf} gives. Keys that do not say where or who are ignored, but not those of encryption. */
    public static S3Place of(Map<String, String> keys) {
        keys.keySet().stream().filter(key -> key.startsWith("server_side_encryption")).findFirst().ifPresent(key -> {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, key + " is not supported in a named collection."
                    + " Set the encryption for an endpoint in the section s3 of the configuration");
        });
        String url = keys.getOrDefault("url", "");
        String name = keys.getOrDefault("filename", "");
        List<String> credentials = CREDENTIALS.stream().map(key -> keys.getOrDefault(key, "")).toList();
        return new S3Place(name.isEmpty() ? url : asFolder(url) + name,
                isUnsigned(keys) ? List.of("NOSIGN")
                        : credentials.stream().allMatch(String::isEmpty) ? List.of()
                                : credentials.subList(0, credentials.getLast().isEmpty() ? 2 : 3),
                Optional.ofNullable(keys.get("region")).filter(text -> !text.isEmpty()), S3UriStyle.AUTO);
    }

    /** What {@code s3_uri_style} says. */
    public static S3UriStyle styleIn(SettingValues settings) {
        return S3UriStyle.of(QuerySettings.S3_URI_STYLE.toString(), settings.get(QuerySettings.S3_URI_STYLE));
    }

    public S3Place inStyleOf(SettingValues settings) {
        return new S3Place(url, credentials, region, styleIn(settings));
    }

    static boolean isUnsigned(Map<String, String> keys) {
        return keys.getOrDefault(NO_SIGN, "").matches("(?i)1|true");
    }

    static String asFolder(String url) {
        return url.endsWith("/") ? url : url + "/";
    }

    /** The same credentials for a URL that the caller has derived from this one. */
    public S3Place at(String other) {
        return new S3Place(other, credentials, region, style);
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
