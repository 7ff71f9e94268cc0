package io.millrace.server.http;

import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;

/** The answer to a HEAD request: all headers, Content-Length too, and no body. */
final class HeadOnlyResponse extends DefaultHttpResponse {
    HeadOnlyResponse(HttpResponseStatus status) {
        super(HttpVersion.HTTP_1_1, status);
    }

}
