package io.millrace.server.http;

import io.millrace.server.http.ClientPace.Awaited;
import io.millrace.server.http.RequestTarget.Route;
import io.millrace.server.wire.RequestBody;
import io.millrace.server.wire.ResponseChannel;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection: one request at a time, its body handed to a worker chunk by chunk. Owned by its event loop; only
 * {@link #finish}, {@link #roomAgain} and {@link #closeWhenIdle} are called from other threads, and only enqueue.
 *
 * <p>The socket is read only when a message is wanted. While a statement runs one is, so that a client that disconnects is noticed.
 */
final class HttpConnection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);
    /** How long the connection stays open after an unterminated answer. */
    private static final long LINGER_MS = 300;
    /** How long the rest of a body is taken from a client whose answer is already sent. */
    private static final long DRAIN_SECONDS = 10;

    private final HttpServer server;
    private final ClientPace pace;
    private @Nullable ChannelHandlerContext context;
    private @Nullable HttpExchange current;
    /** A request that came before the current one was answered. */
    private @Nullable HttpRequest early;
    /** Decoded and not yet wanted: what one read of the socket can hold, as it is read only when this is empty. */
    private final Deque<Object> inbox = new ArrayDeque<>();
    private boolean wanted;
    private boolean pumping;
    private boolean receiving;
    private boolean paused;
    private boolean answered;
    private boolean broken;
    private boolean closing;
    /** Nothing is sent any more, and what comes is dropped. */
    private boolean ending;
    private @Nullable Future<?> drainLimit;

    HttpConnection(HttpServer server, ClientPace pace) {
        this.server = server;
        this.pace = pace;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        context = ctx;
        if (server.admit(this, ctx.channel())) {
            read(ctx);
        } else {
            LOG.warn("connection from {} closed: {} are open, which is the limit", ctx.channel().remoteAddress(),
                    server.options().limits().maxConnections());
            close(ctx);
        }
    }

    private void read(ChannelHandlerContext ctx) {
        pace.await(awaited());
        wanted = true;
        pump(ctx);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        inbox.add(message);
        pump(ctx);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        pump(ctx);
    }

    /** One message for each that is wanted; the socket is read only when there is none. */
    private void pump(ChannelHandlerContext ctx) {
        if (pumping) {
            return;
        }
        pumping = true;
        try {
            for (Object message = wanted ? inbox.poll() : null; message != null; message = wanted ? inbox.poll()
                    : null) {
                wanted = false;
                handle(ctx, message);
            }
        } finally {
            pumping = false;
        }
        if (wanted) {
            ctx.read();
        }
    }

    private void handle(ChannelHandlerContext ctx, Object message) {
        if (ending) {
            ReferenceCountUtil.release(message);
            wanted = true;
            return;
        }
        switch (message) {
            case HttpRequest request when current != null -> early = request;
            case HttpRequest request -> begin(ctx, request);
            case HttpContent content -> content(ctx, content);
            default -> ReferenceCountUtil.release(message);
        }
    }

    private void begin(ChannelHandlerContext ctx, HttpRequest request) {
        if (request.decoderResult().isFailure()) {
            refuse(ctx, request.decoderResult().cause());
            return;
        }
        RequestTarget target = RequestTarget.parse(request.uri());
        ResponseChannel responses = new ResponseChannel(ctx.channel(), server.options().limits().sendTimeout());
        HttpExchange[] made = new HttpExchange[1];
        RequestBody body = new RequestBody(() -> made[0].sendContinue(), this::roomAgain,
                server.options().limits().receiveTimeout().plus(server.options().limits().receiveTimeout()));
        HttpExchange exchange = new HttpExchange(request, target, body, responses);
        made[0] = exchange;
        current = exchange;
        receiving = true;
        paused = false;
        answered = false;
        Route route = target.route(exchange.method());
        List<HttpObject> answer = route == Route.STATEMENT
                ? server.run(exchange, this)
                : server.page(exchange, route, this);
        if (!answer.isEmpty()) {
            answer.forEach(part -> write(ctx, part));
            ctx.flush();
            answered(ctx, true);
        }
        read(ctx);
    }

    private void content(ChannelHandlerContext ctx, HttpContent content) {
        HttpExchange exchange = current;
        if (exchange == null) {
            content.release();
            return;
        }
        if (content.decoderResult().isFailure()) {
            content.release();
            broken = true;
            receiving = false;
            exchange.body()
                    .fail(new UserException(ErrorCode.INCORRECT_DATA,
                            "The request's body is not well-formed HTTP: "
                                    + content.decoderResult().cause().getMessage()));
            if (answered) {
                closeAfterWrites(ctx);
            }
            return;
        }
        boolean last = content instanceof LastHttpContent;
        boolean room = exchange.body().offer(content.content());
        if (last) {
            receiving = false;
            exchange.body().complete();
            if (answered) {
                next(ctx);
            } else {
                read(ctx); // no message is expected: this read detects a disconnect
            }
        } else if (room) {
            read(ctx);
        } else {
            paused = true;
        }
    }

    /** From the worker: it took enough of the body. */
    void roomAgain() {
        onEventLoop(ctx -> {
            if (paused) {
                paused = false;
                read(ctx);
            }
        });
    }

    /** From the worker: the answer is sent. */
    void finish(boolean keepAlive) {
        onEventLoop(ctx -> answered(ctx, keepAlive));
    }

    private void onEventLoop(Consumer<ChannelHandlerContext> task) {
        ChannelHandlerContext ctx = context;
        if (ctx != null) {
            ctx.executor().execute(() -> task.accept(ctx));
        }
    }

    private void answered(ChannelHandlerContext ctx, boolean keepAlive) {
        HttpExchange exchange = current;
        if (exchange == null) {
            return;
        }
        answered = true;
        exchange.done();
        exchange.body().discard();
        if (!keepAlive) {
            lingerAndClose(ctx);
        } else if (broken || !exchange.keepAlive() || receiving && exchange.isContinueOwed()) {
            closeAfterWrites(ctx);
        } else if (receiving) {
            limitDrain(ctx);
        } else {
            next(ctx);
        }
    }

    private void next(ChannelHandlerContext ctx) {
        current = null;
        cancelDrainLimit();
        HttpRequest request = early;
        if (closing) {
            closeAfterWrites(ctx);
        } else if (request != null) {
            early = null;
            begin(ctx, request);
        } else {
            read(ctx);
        }
    }

    /** After an unterminated answer: some clients drop what they have not read yet when they meet the end of the connection. */
    private void lingerAndClose(ChannelHandlerContext ctx) {
        ctx.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(sent -> {
            var _ = ctx.executor().schedule(() -> closeAfterWrites(ctx), LINGER_MS, TimeUnit.MILLISECONDS);
        });
    }

    private void closeAfterWrites(ChannelHandlerContext ctx) {
        boolean moreMayCome = receiving || broken || early != null;
        ctx.writeAndFlush(Unpooled.EMPTY_BUFFER)
                .addListener(moreMayCome ? sent -> endInStages(ctx) : ChannelFutureListener.CLOSE);
    }

    /**
     * As RFC 9112 has it in 9.6: closing at once under a client that still sends resets the connection, and the client
     * may lose the answer to the reset. So only our direction ends, and the client's is read until it ends too.
     */
    private void endInStages(ChannelHandlerContext ctx) {
        if (ending || !(ctx.channel() instanceof DuplexChannel channel) || !channel.isActive()) {
            close(ctx);
            return;
        }
        ending = true;
        SslHandler tls = ctx.pipeline().get(SslHandler.class);
        // With TLS, close_notify is sent first.
        (tls == null ? channel.shutdownOutput() : tls.closeOutbound())
                .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        limitDrain(ctx);
        read(ctx);
    }

    private void limitDrain(ChannelHandlerContext ctx) {
        cancelDrainLimit();
        drainLimit = ctx.executor().schedule(() -> close(ctx), DRAIN_SECONDS, TimeUnit.SECONDS);
    }

    private void cancelDrainLimit() {
        if (drainLimit != null) {
            drainLimit.cancel(false);
            drainLimit = null;
        }
    }

    private static void close(ChannelHandlerContext ctx) {
        var _ = ctx.close(); // channelInactive does the rest
    }

    private static void write(ChannelHandlerContext ctx, HttpObject part) {
        ctx.write(part).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }

    private void refuse(ChannelHandlerContext ctx, Throwable cause) {
        LOG.debug("request from {} refused", ctx.channel().remoteAddress(), cause);
        server.pages().refusal(cause).forEach(part -> write(ctx, part));
        ctx.flush();
        broken = true;
        closeAfterWrites(ctx);
    }

    /** The server is closing: no further request on this connection. */
    void closeWhenIdle() {
        onEventLoop(ctx -> {
            closing = true;
            if (current == null) {
                closeAfterWrites(ctx);
            }
        });
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        HttpExchange exchange = current;
        if (exchange != null) {
            exchange.responses().wake();
        }
    }

    /** What the server now waits for from the client. */
    private Awaited awaited() {
        HttpExchange exchange = current;
        if (exchange == null || answered) {
            return isAnswerOnItsWay() ? Awaited.TAKING : exchange == null ? Awaited.REQUEST : Awaited.NOTHING;
        }
        return receiving && !paused && !exchange.isContinueOwed() ? Awaited.BODY : Awaited.NOTHING;
    }

    /** Whether there is something that the client's side has not had room for yet. */
    private boolean isAnswerOnItsWay() {
        ChannelHandlerContext ctx = context;
        ChannelOutboundBuffer unsent = ctx == null ? null : ctx.channel().unsafe().outboundBuffer();
        return unsent != null && unsent.totalPendingWriteBytes() > 0;
    }

    /** Called periodically by {@code http-upkeep}: disconnects a client that takes too long. */
    void checkPace() {
        onEventLoop(this::checkPace);
    }

    private void checkPace(ChannelHandlerContext ctx) {
        pace.await(awaited());
        String overdue = pace.overdue();
        HttpExchange exchange = current;
        if (overdue.isEmpty() || ending) {
            return;
        }
        if (exchange == null || answered) {
            LOG.debug("connection from {} closed: {}", ctx.channel().remoteAddress(), overdue);
            close(ctx);
        } else if (!broken) {
            broken = true;
            exchange.body()
                    .fail(new UserException(ErrorCode.SOCKET_TIMEOUT,
                            "Timeout exceeded while reading the request's body: " + overdue));
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        server.forget(this);
        cancelDrainLimit();
        inbox.forEach(ReferenceCountUtil::release);
        inbox.clear();
        HttpExchange exchange = current;
        if (exchange != null && !answered) {
            exchange.body()
                    .fail(new UserException(ErrorCode.NETWORK_ERROR,
                            "The client closed the connection before the request's body was complete"));
            exchange.responses().lose();
            server.clientGone(exchange);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        LOG.debug("connection from {} closed", ctx.channel().remoteAddress(), cause);
        close(ctx);
    }
}
