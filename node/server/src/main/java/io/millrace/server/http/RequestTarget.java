package io.millrace.server.http;

import io.netty.handler.codec.http.HttpMethod;

/** The path and the query string of a request line; {@code hasQuery} also for an empty one behind a question mark. */
record RequestTarget(String path, String queryString, boolean hasQuery) {

    /** What a request asks for. */
    enum Route {
        GREETING, PING, READY, REPLICAS_STATUS, METRICS, STATEMENT, OPTIONS, UNKNOWN
    }

    static RequestTarget parse(String uri) {
        String rest = uri;
        int scheme = rest.indexOf("://");
        if (scheme > 0 && !rest.startsWith("/") && !rest.startsWith("?")) {
            int slash = rest.indexOf('/', scheme + 3);
            rest = slash < 0 ? "/" : rest.substring(slash);
        }
        int fragment = rest.indexOf('#');
        if (fragment >= 0) {
            rest = rest.substring(0, fragment);
        }
        int question = rest.indexOf('?');
        return question < 0
                ? new RequestTarget(rest, "", false)
                : new RequestTarget(rest.substring(0, question), rest.substring(question + 1), true);
    }

    /** Without the query string, which may hold a password. */
    @Override
    public String toString() {
        return path;
    }

    Route route(HttpMethod method) {
        boolean reading = method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD);
        if (method.equals(HttpMethod.OPTIONS)) {
            return Route.OPTIONS;
        }
        if (!reading && !method.equals(HttpMethod.POST)) {
            return Route.UNKNOWN;
        }
        return switch (path) {
            case "/ping" -> reading ? Route.PING : Route.UNKNOWN;
            case "/ready" -> reading ? Route.READY : Route.UNKNOWN;
            case "/replicas_status" -> reading ? Route.REPLICAS_STATUS : Route.UNKNOWN;
            case "/metrics" -> reading ? Route.METRICS : Route.UNKNOWN;
            case "/" -> reading && !hasQuery ? Route.GREETING : Route.STATEMENT;
            case "", "/query" -> reading && !hasQuery ? Route.UNKNOWN : Route.STATEMENT;
            default -> Route.UNKNOWN;
        };
    }
}
