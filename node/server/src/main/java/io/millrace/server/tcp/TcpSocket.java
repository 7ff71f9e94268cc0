package io.millrace.server.tcp;

import io.millrace.server.login.CertificateNames;
import io.millrace.server.wire.ClientGoneException;
import io.millrace.server.wire.RequestBody;
import io.millrace.server.wire.ResponseChannel;
import io.millrace.values.text.ByteFeed;
import io.millrace.values.text.ByteSink;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.SocketChannel;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A connection for threads that may wait. The event loop moves the bytes, and stops reading while nobody takes them. */
final class TcpSocket extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(TcpSocket.class);
    /** A close with unread bytes can destroy the last answer on its way, so the client gets this time to close first. */
    private static final Duration LINGER = Duration.ofSeconds(10);
    private static final int CHUNK_BYTES = 1 << 18;

    private final SocketChannel channel;
    private final RequestBody received;
    private final ResponseChannel responses;
    private final PacketInput input;

    TcpSocket(SocketChannel channel, Duration timeout) {
        this.channel = channel;
        this.received = new RequestBody(() -> {}, () -> {
            if (channel.isActive()) {
                channel.eventLoop().execute(() -> channel.config().setAutoRead(true));
            }
        }, timeout);
        this.responses = new ResponseChannel(channel, timeout);
        this.input = new PacketInput(new ByteFeed(received));
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        channel.config().setAutoRead(true);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        channel.config().setAutoRead(received.offer((ByteBuf) message));
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        responses.wake();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        received.complete();
        responses.lose();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        LOG.debug("connection from {} failed", channel.remoteAddress(), cause);
        close();
    }

    PacketInput input() {
        return input;
    }

    /** Whether a byte can be read without waiting. */
    boolean hasInput() {
        return input.feed().available() > 0 || received.available() > 0;
    }

    void limitWaits(Duration receiveTimeout, Duration sendTimeout) {
        received.limitWait(receiveTimeout);
        responses.limitWait(sendTimeout);
    }

    /**
     * Waits for room. One thread at a time; takes ownership.
     *
     * @throws ClientGoneException the connection is closed
     */
    void send(ByteSink packet) {
        for (int from = 0; from < packet.length(); from += CHUNK_BYTES) {
            responses.send(Unpooled.wrappedBuffer(packet.array(), from, Math.min(CHUNK_BYTES, packet.length() - from)));
        }
    }

    boolean hasRoom() {
        return responses.hasRoom();
    }

    boolean isLost() {
        return responses.isLost();
    }

    InetAddress clientAddress() {
        return responses.clientAddress();
    }

    CertificateNames certificate() {
        return CertificateNames.of(responses.tlsSession());
    }

    /** Closes the connection after a time, unless the result is cancelled. */
    Future<?> closeAfter(Duration delay) {
        Future<?> closing = channel.eventLoop().schedule(this::close, delay.toMillis(), TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(_ -> closing.cancel(false));
        return closing;
    }

    /**
     * Ends the connection once all is sent. Nothing is read any more.
     *
     * @param mayStillSend whether the client may be in the middle of a request
     */
    void finish(boolean mayStillSend) {
        received.discard();
        if (channel.isActive()) {
            var _ = closeAfter(LINGER);
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> {
                var _ = mayStillSend ? channel.shutdownOutput() : channel.close();
            });
        }
    }

    /** Makes a waiting reader see the end of the input. */
    void endInput() {
        received.complete();
    }

    void close() {
        var _ = channel.close(); // channelInactive follows
    }
}
