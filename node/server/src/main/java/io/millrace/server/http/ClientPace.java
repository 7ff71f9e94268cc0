package io.millrace.server.http;

import io.millrace.server.config.HttpLimits;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Detects clients that are too slow. It is first in the pipeline, where it sees bytes before they are a request; a byte now and then does
 * not keep a connection open. Owned by the event loop.
 */
final class ClientPace extends ChannelInboundHandlerAdapter {
    /** The minimum progress of a body: it may be typed by hand or streamed slowly, but not sent byte by byte. */
    static final long LEAST_BODY_BYTES = 1024;
    static final Duration LEAST_BODY_PERIOD = Duration.ofMinutes(5);

    /** What the client is to do next: send something, or take the end of an answer. */
    enum Awaited {
        NOTHING, REQUEST, BODY, TAKING
    }

    private final HttpLimits limits;
    private final LongSupplier nanoTime;
    private Awaited awaited = Awaited.NOTHING;
    private long sinceNs;
    private long lastByteNs;
    /** Since {@link #sinceNs}. */
    private long bytes;

    ClientPace(HttpLimits limits, LongSupplier nanoTime) {
        this.limits = limits;
        this.nanoTime = nanoTime;
    }

    /** Restarts the timer, unless the same thing was awaited before. */
    void await(Awaited what) {
        if (what != awaited) {
            awaited = what;
            sinceNs = nanoTime.getAsLong();
            lastByteNs = sinceNs;
            bytes = 0;
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (message instanceof ByteBuf received) {
            received(received.readableBytes());
        }
        ctx.fireChannelRead(message);
    }

    void received(int count) {
        lastByteNs = nanoTime.getAsLong();
        if (awaited == Awaited.REQUEST && bytes == 0) {
            sinceNs = lastByteNs;
        }
        bytes += count;
    }

    /** Why the client has timed out, or empty text. Call it periodically. */
    String overdue() {
        long nowNs = nanoTime.getAsLong();
        return switch (awaited) {
            case NOTHING -> "";
            case REQUEST -> {
                Duration limit = bytes == 0 ? limits.keepAlive() : limits.headTimeout();
                yield nowNs - sinceNs < limit.toNanos() ? ""
                        : bytes == 0 ? "no request arrived for " + text(limit)
                                : "the request headers were not complete within " + text(limit);
            }
            case TAKING -> nowNs - sinceNs < limits.sendTimeout().toNanos() ? ""
                    : "the client did not read the end of the response for " + text(limits.sendTimeout());
            case BODY -> {
                if (nowNs - lastByteNs >= limits.receiveTimeout().toNanos()) {
                    yield "nothing came for " + text(limits.receiveTimeout());
                }
                if (nowNs - sinceNs < LEAST_BODY_PERIOD.toNanos()) {
                    yield "";
                }
                long came = bytes;
                sinceNs = nowNs;
                bytes = 0;
                yield came >= LEAST_BODY_BYTES ? "" : "only " + came + " bytes came in " + text(LEAST_BODY_PERIOD);
            }
        };
    }

    private static String text(Duration limit) {
        return limit.toMillis() + " ms";
    }
}
