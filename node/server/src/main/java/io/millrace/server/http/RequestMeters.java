package io.millrace.server.http;

import io.millrace.coordination.meter.Counter;
import io.millrace.coordination.meter.Meters;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Counts connections, and requests by outcome. One for a server, with a handler for each connection. */
final class RequestMeters {
    private final Counter good;
    private final Counter refused;
    private final Counter failed;
    private final Counter brokenOff;
    private final AtomicInteger connections = new AtomicInteger();

    RequestMeters(Meters meters) {
        good = requests(meters, "good");
        refused = requests(meters, "refused");
        failed = requests(meters, "failed");
        brokenOff = requests(meters, "broken_off");
        meters.gauge("ClickHouseMetrics_HTTPConnection", "Open connections of HTTP clients.", connections::get);
    }

    private static Counter requests(Meters meters, String outcome) {
        return meters.counter("millrace_http_requests_total",
                "Requests by outcome: good, refused (status 4xx), failed (5xx), or"
                        + " broken_off (a failure or a client disconnect during the response).",
                "outcome", outcome);
    }

    /** For one connection; sits between the encoder and the handler that answers. */
    ChannelHandler newHandler() {
        return new Answers();
    }

    /** Owned by the connection's event loop. */
    private final class Answers extends ChannelDuplexHandler {
        /** Of the answer that has begun and not ended. */
        private @Nullable HttpStatusClass status;

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            connections.incrementAndGet();
            ctx.fireChannelActive();
        }

        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            if (message instanceof HttpResponse response) {
                HttpStatusClass begun = response.status().codeClass();
                status = begun == HttpStatusClass.INFORMATIONAL ? null : begun;
            }
            HttpStatusClass begun = status;
            if (begun != null && message instanceof LastHttpContent) {
                status = null;
                (switch (begun) {
                    case CLIENT_ERROR -> refused;
                    case SERVER_ERROR -> failed;
                    default -> good;
                }).increment();
            }
            var _ = ctx.write(message, promise);
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            connections.decrementAndGet();
            if (status != null) {
                brokenOff.increment();
            }
            ctx.fireChannelInactive();
        }
    }
}
