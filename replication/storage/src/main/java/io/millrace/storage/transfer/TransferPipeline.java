package io.millrace.storage.transfer;

import io.millrace.coordination.tls.TlsFiles;
import io.millrace.coordination.tls.TlsSettings.Check;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.stream.ChunkedWriteHandler;
import io.netty.handler.timeout.IdleStateHandler;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Sets up new connections, up to the limit. Used by all event loops. */
final class TransferPipeline extends ChannelInitializer<SocketChannel> {
    /** The timeout for the handshake, the proof and the first request together, so that a silent client frees its slot. */
    private static final Duration INTRODUCTION_TIMEOUT = Duration.ofSeconds(10);

    private final String clusterId;
    private final TransferSource source;
    private final Executor checks;
    private final TransferGuard guard;
    private final Duration idleTimeout;
    private final Duration introductionTimeout;
    private final ConnectionPlaces places = new ConnectionPlaces();
    private final PeerWarnings complaints = new PeerWarnings();

    TransferPipeline(String clusterId, TransferSource source, Executor checks, TransferGuard guard,
            Duration idleTimeout) {
        this.clusterId = clusterId;
        this.source = source;
        this.checks = checks;
        this.guard = guard;
        this.idleTimeout = idleTimeout;
        this.introductionTimeout = idleTimeout.compareTo(INTRODUCTION_TIMEOUT) < 0 ? idleTimeout : INTRODUCTION_TIMEOUT;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the close listener runs in any case
    protected void initChannel(SocketChannel channel) {
        if (!places.admit(channel)) {
            complaints.tell("",
                    "More than " + ConnectionPlaces.FOR_PARTS
                            + " connections are open at the port for parts, further ones"
                            + " are closed at once; one of them is from " + channel.remoteAddress().getHostString());
            channel.close();
            return;
        }
        channel.pipeline().addLast(new IdleStateHandler(0, 0, idleTimeout.toMillis(), TimeUnit.MILLISECONDS));
        if (guard.tls().isPresent()) {
            TlsFiles tls = guard.tls().get();
            SslHandler handler = new SslHandler(tls.serverEngine(Check.STRICT));
            handler.setHandshakeTimeoutMillis(introductionTimeout.toMillis());
            channel.pipeline().addLast(new LingeringClose(handler)).addLast(handler).addLast(new ChunkedWriteHandler());
        }
        channel.pipeline()
                .addLast(new LengthFieldBasedFrameDecoder(Frames.HEADER_BYTES + Frames.MAX_REQUEST_BYTES, 6, 4))
                .addLast(new TransferConnection(clusterId, source, checks, guard, introductionTimeout, complaints,
                        places));
    }
}
