package io.millrace.server.http;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.net.InetAddress;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Keeps web pages of other origins from sending statements through a visitor's browser. They could not read the answer, but a form or an
 * image would run with what the browser has: its address, which may need no password, or a remembered Basic login. Programs send none of
 * the headers that are looked at.
 */
final class ForeignPages {
    private static final String SITE = "Sec-Fetch-Site";
    /** Host names that DNS cannot point at another machine. */
    private static final Pattern FIXED_HOST = Pattern.compile("(?:(?:.*\\.)?localhost|[\\d.]+|\\[.*])(?::\\d+)?");

    private ForeignPages() {}

    /** @throws UserException AUTHENTICATION_FAILED (516) */
    static void refuseOtherOrigins(HttpHeaders headers) {
        if (isOfOtherOrigin(headers) && !hasOwnCredentials(headers)) {
            throw new UserException(ErrorCode.AUTHENTICATION_FAILED,
                    "A web page of another origin may not send statements."
                            + " If this is the node's console, its proxy must pass on the header Host, or set X-Forwarded-Host");
        }
    }

    /**
     * For a login without a password. A foreign page can have its own name resolve to the visitor's machine, and is then of the same
     * origin (DNS rebinding). It cannot do so over HTTPS, where a browser sends Sec-Fetch-Site.
     *
     * @throws UserException AUTHENTICATION_FAILED (516)
     */
    static void refuseBorrowedNames(HttpHeaders headers, InetAddress client) {
        String host = headers.get(HttpHeaderNames.HOST, "").toLowerCase(Locale.ROOT);
        if (client.isLoopbackAddress() && isBrowser(headers) && !headers.contains(SITE)
                && !FIXED_HOST.matcher(host).matches()) {
            throw new UserException(ErrorCode.AUTHENTICATION_FAILED,
                    "Without a password, a browser on the node's machine must"
                            + " call it localhost or 127.0.0.1, or use HTTPS. The name " + host
                            + " could be that of a foreign page");
        }
    }

    /** A page can change the values of these headers, but cannot take them away. */
    static boolean isBrowser(HttpHeaders headers) {
        return headers.contains(HttpHeaderNames.ACCEPT_LANGUAGE)
                && (headers.contains(HttpHeaderNames.ORIGIN)
                        || headers.get(HttpHeaderNames.USER_AGENT, "").startsWith("Mozilla/"));
    }

    private static boolean isOfOtherOrigin(HttpHeaders headers) {
        String site = headers.get(SITE);
        if (site != null) {
            return !site.equals("same-origin") && !site.equals("none");
        }
        // Over plain HTTP to another machine, a browser tells only this.
        String page = headers.get(HttpHeaderNames.ORIGIN, headers.get(HttpHeaderNames.REFERER, ""));
        if (page.isEmpty()) {
            return false;
        }
        String authority = page.replaceFirst("^https?://([^/]*).*", "$1");
        return Stream.of("Host", "X-Forwarded-Host").map(headers::get).noneMatch(authority::equalsIgnoreCase);
    }

    /**
     * A browser sends these headers to another origin only after a preflight, which a node never allows. So a proxy has allowed it on
     * purpose, or the sender is an application.
     */
    private static boolean hasOwnCredentials(HttpHeaders headers) {
        return headers.contains("X-ClickHouse-User")
                || headers.get(HttpHeaderNames.AUTHORIZATION, "")
                        .regionMatches(true, 0, "Bearer ", 0, "Bearer ".length());
    }
}
