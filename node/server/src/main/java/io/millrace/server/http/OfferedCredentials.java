package io.millrace.server.http;

import io.millrace.api.http.Credentials;
import io.millrace.server.login.CertificateNames;
import io.millrace.server.login.Offer;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * How a request identifies its user: X-ClickHouse-User with a key or a certificate, or the header Authorization, or the parameters user and
 * password; never two ways at once.
 */
final class OfferedCredentials {
    /** The hint for a client that has sent no password. */
    private static final String HOW = "Send it as X-ClickHouse-Key, by Basic authentication or as the parameter password";

    private static final String USER = "X-ClickHouse-User";
    private static final String KEY = "X-ClickHouse-Key";
    private static final String CHARSET = "UTF-8''";
    private static final String CERTIFICATE = "X-ClickHouse-SSL-Certificate-Auth";

    private OfferedCredentials() {}

    /**
     * @param reserved URL parameters
     * @param tls null without TLS
    * @throws UserException AUTHENTICATION_FAILED (516) for what cannot be understood
     */
    static Offer of(HttpHeaders headers, Map<String, String> reserved, @Nullable SSLSession tls) {
        String user = header(headers, USER);
        String key = header(headers, KEY);
        String authorization = headers.get(HttpHeaderNames.AUTHORIZATION);
        boolean byParameter = reserved.containsKey("user") || reserved.containsKey("password");
        // A browser sends its certificate with every request, also for a foreign page, so it counts only when it is asked to.
        if ("on".equalsIgnoreCase(headers.get(CERTIFICATE))) {
            if ((key != null && !key.isEmpty()) || authorization != null || byParameter) {
                throw failed(
                        "it is not allowed to use " + CERTIFICATE + " and other authentication methods simultaneously");
            }
            CertificateNames certificate = CertificateNames.of(tls);
            if (certificate.isEmpty()) {
                throw failed(CERTIFICATE + " needs a valid client certificate with a name. The node asks for one"
                        + " only on https_port, with openSSL.server.verificationMode relaxed or strict");
            }
            return new Offer.Named(new Credentials(user == null ? "" : user, ""), certificate);
        }
        if (user != null || key != null) {
            if (authorization != null || byParameter) {
                throw failed("it is not allowed to use X-ClickHouse HTTP headers and other authentication methods"
                        + " simultaneously");
            }
            return new Offer.Named(new Credentials(user == null ? "" : user, key == null ? "" : key));
        }
        if (authorization != null) {
            if (byParameter) {
                throw failed("it is not allowed to use Authorization HTTP header and authentication via parameters"
                        + " simultaneously");
            }
            return Offer.ofAuthorization(authorization, CertificateNames.NONE);
        }
        return byParameter
                ? new Offer.Named(
                        new Credentials(reserved.getOrDefault("user", ""), reserved.getOrDefault("password", "")))
                : new Offer.Nothing(HOW, CertificateNames.NONE);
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
