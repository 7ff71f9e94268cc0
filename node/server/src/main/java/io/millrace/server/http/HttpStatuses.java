package io.millrace.server.http;

import io.netty.handler.codec.http.HttpResponseStatus;

/** Which HTTP status belongs to which of ClickHouse's error codes; the rest is 500. */
final class HttpStatuses {
    private HttpStatuses() {}

    static HttpResponseStatus of(int code) {
        return switch (code) {
            case 6, 8, 15, 25, 26, 27, 36, 38, 41, 44, 53, 62, 72, 117, 167, 168, 223, 321, 376, 427, 441, 675, 676 ->
                HttpResponseStatus.BAD_REQUEST;
            case 194 -> HttpResponseStatus.UNAUTHORIZED;
            case 192, 193, 512, 516 -> HttpResponseStatus.FORBIDDEN;
            case 46, 47, 50, 56, 60, 63, 73, 78, 81, 115, 336, 511 -> HttpResponseStatus.NOT_FOUND;
            case 76, 209, 369, 439 -> HttpResponseStatus.SERVICE_UNAVAILABLE;
            case 48 -> HttpResponseStatus.NOT_IMPLEMENTED;
            case 159 -> HttpResponseStatus.REQUEST_TIMEOUT;
            case 229 -> HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE;
            case 381 -> HttpResponseStatus.LENGTH_REQUIRED;
            default -> HttpResponseStatus.INTERNAL_SERVER_ERROR;
        };
    }
}
