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
        if (reading && path.equals("/ping")) {
            return Route.PING;
        }
        if (reading && path.equals("/ready")) {
            return Route.READY;
        }
        if (reading && path.equals("/replicas_status")) {
            return Route.REPLICAS_STATUS;
        }
        if (reading && path.equals("/metrics")) {
            return Route.METRICS;
        }
        boolean statementPath = path.equals("/") || path.isEmpty() || path.equals("/query");
        if (reading && path.equals("/") && !hasQuery) {
            return Route.GREETING;
        }
        if (statementPath && (method.equals(HttpMethod.POST) || reading && hasQuery)) {
            return Route.STATEMENT;
        }
        return Route.UNKNOWN;
    }
}
