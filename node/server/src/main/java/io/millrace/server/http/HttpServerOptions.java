package io.millrace.server.http;

import io.millrace.server.config.ConfigInForce;
import io.millrace.server.config.HttpLimits;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.login.Authentication;
import java.nio.file.Path;
import java.time.ZoneId;

/**
 * How the HTTP server runs.
 *
 * @param port 0 takes a free one
 * @param displayName sent as X-ClickHouse-Server-Display-Name
 * @param zone sent as X-ClickHouse-Timezone unless {@code session_timezone} says otherwise
 * @param authentication of whoever sends a statement
 * @param limits what clients may ask for, and how long they may take
 * @param holdBackBytes of an answer kept in memory so that a failure can still become the answer
 * @param spillDirectory for answers of {@code wait_end_of_query} beyond that; created when needed
 */
public record HttpServerOptions(String listenHost, int port, String displayName, ZoneId zone,
        Authentication authentication, HttpLimits limits, int holdBackBytes, Path spillDirectory) {
    public HttpServerOptions {
        if (holdBackBytes < 0) {
            throw new IllegalArgumentException("holdBackBytes=" + holdBackBytes);
        }
    }

    /** ClickHouse's limits and time-outs, with this node's address, users and zone. */
    public static HttpServerOptions of(ConfigInForce inForce, Authentication authentication) {
        NodeConfig config = inForce.get();
        return new HttpServerOptions(config.listenHost(), config.httpPort(), config.nodeName(), config.zone(),
                authentication, config.http(), 1 << 20, config.path().resolve("tmp"));
    }
}
