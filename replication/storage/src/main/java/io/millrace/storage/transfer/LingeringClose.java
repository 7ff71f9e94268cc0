package io.millrace.storage.transfer;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.TimeUnit;

/**
 * Lets a client whose certificate is refused read the reason. It sends the rest of its handshake meanwhile, and a socket that is closed
 * under that resets the connection, by which the client loses what it has not read yet. So only the output is shut down at first. Sits
 * before the TLS handler of one connection; owned by its event loop.
 */
final class LingeringClose extends ChannelDuplexHandler {
    private static final long TIMEOUT_MS = 1000;

    private final SslHandler tls;
    private boolean isLingering;

    LingeringClose(SslHandler tls) {
        this.tls = tls;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the promise is the one that is given
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        boolean isRefused = tls.handshakeFuture().isDone() && !tls.handshakeFuture().isSuccess();
        if (!isRefused || !(ctx.channel() instanceof DuplexChannel channel) || !channel.isActive()) {
            ctx.close(promise);
            return;
        }
        // Both the TLS handler and the handler of its exception ask to close. Neither must cut the wait short.
        isLingering = true;
        if (!channel.isOutputShutdown()) {
            channel.shutdownOutput();
        }
        ctx.executor().schedule(() -> ctx.close(promise), TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (isLingering) {
            ReferenceCountUtil.release(message);
        } else {
            ctx.fireChannelRead(message);
        }
    }
}
