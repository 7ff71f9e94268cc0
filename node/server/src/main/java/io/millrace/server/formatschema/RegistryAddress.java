package io.millrace.server.formatschema;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a registry is, and who the node is there.
 *
 * @param base the URL without user, password and final slash; safe to show
 * @param authorization the value of that header, or empty
 */
record RegistryAddress(String base, String authorization) {
    /** The password ends at the last {@code @}, so it may contain slashes, as Confluent's secrets do. */
    private static final Pattern URL = Pattern.compile("(?is)(https?://)(?:(.*)@)?([^@?#]*[^@?#/])/*");

    /** @throws UserException BAD_ARGUMENTS (36), without the text, which may have a password */
    static RegistryAddress parse(String url) {
        if (url.isBlank()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Empty Schema Registry URL: set format_avro_schema_registry_url");
        }
        Matcher parts = URL.matcher(url.strip());
        if (!parts.matches()) {
            throw malformed();
        }
        try {
            URI base = URI.create(parts.group(1).toLowerCase(Locale.ROOT) + parts.group(3));
            if (base.getHost() == null || base.getPort() > 0xffff) {
                throw malformed();
            }
            return new RegistryAddress(base.toString(), parts.group(2) == null ? "" : basic(parts.group(2)));
        } catch (IllegalArgumentException _) {
            throw malformed();
        }
    }

    private static String basic(String userAndPassword) {
        String plain = URLDecoder.decode(userAndPassword.replace("+", "%2B"), StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder()
                .encodeToString((plain.contains(":") ? plain : plain + ":").getBytes(StandardCharsets.UTF_8));
    }

    private static UserException malformed() {
        return new UserException(ErrorCode.BAD_ARGUMENTS, "format_avro_schema_registry_url must look like"
                + " http[s]://[user:password@]host[:port][/path], with no _ in the host. Write % in a password as %25");
    }

    @Override
    public String toString() {
        return base;
    }
}
