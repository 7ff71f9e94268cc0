package io.millrace.server.http;

import io.millrace.api.http.Credentials;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** How a request says who asks: X-ClickHouse-User and -Key, or Basic, or the parameters user and password; never two ways at once. */
final class OfferedCredentials {
    /** For who has sent none. */
    static final String HOW = "Send it as X-ClickHouse-Key, by Basic authentication or as the parameter password";

    private static final String USER = "X-ClickHouse-User";
    private static final String KEY = "X-ClickHouse-Key";
    private static final String CHARSET = "UTF-8''";
    private static final String CERTIFICATE = "X-ClickHouse-SSL-Certificate-Auth";

    private OfferedCredentials() {}

    /**
     * @param reserved URL parameters
     * @return empty when there is neither a name nor a password
     * @throws UserException AUTHENTICATION_FAILED (516) for what cannot be understood
     */
    static Optional<Credentials> of(HttpHeaders headers, Map<String, String> reserved) {
        String user = header(headers, USER);
        String key = header(headers, KEY);
        String authorization = headers.get(HttpHeaderNames.AUTHORIZATION);
        boolean byParameter = reserved.containsKey("user") || reserved.containsKey("password");
        if (headers.contains(CERTIFICATE)) {
            throw failed("client certificates are not supported; send a user and a password");
        }
        if (user != null || key != null) {
            if (authorization != null || byParameter) {
                throw failed("it is not allowed to use X-ClickHouse HTTP headers and other authentication methods"
                        + " simultaneously");
            }
            return Optional.of(new Credentials(user == null ? "" : user, key == null ? "" : key));
        }
        if (authorization != null) {
            if (byParameter) {
                throw failed("it is not allowed to use Authorization HTTP header and authentication via parameters"
                        + " simultaneously");
            }
            return Optional.of(Credentials.ofBasic(authorization));
        }
        return byParameter
                ? Optional.of(new Credentials(reserved.getOrDefault("user", ""), reserved.getOrDefault("password", "")))
                : Optional.empty();
    }

    /** The Java client sends text outside ASCII as {@code Name*: UTF-8''text}, encoded as in a URL. */
    private static @Nullable String header(HttpHeaders headers, String name) {
        String encoded = headers.get(name + "*");
        if (encoded == null || headers.contains(name)) {
            return headers.get(name);
        }
        if (!encoded.regionMatches(true, 0, CHARSET, 0, CHARSET.length())) {
            throw failed("the header " + name + "* must begin with " + CHARSET);
        }
        return new String(UrlEncoding.decode(encoded.substring(CHARSET.length())), StandardCharsets.UTF_8);
    }

    private static UserException failed(String why) {
        return new UserException(ErrorCode.AUTHENTICATION_FAILED, "Invalid authentication: " + why);
    }
}
