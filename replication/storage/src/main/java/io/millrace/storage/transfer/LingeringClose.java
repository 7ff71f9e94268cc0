package io.millrace.storage.transfer;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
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
    private boolean isSaid;

    LingeringClose(SslHandler tls) {
        this.tls = tls;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the promise is the one that is given
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        boolean isRefused = tls.handshakeFuture().isDone() && !tls.handshakeFuture().isSuccess();
        if (!isRefused || isSaid || !(ctx.channel() instanceof DuplexChannel channel) || !channel.isActive()) {
            ctx.close(promise);
            return;
        }
        isSaid = true;
        channel.shutdownOutput().addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        ctx.executor().schedule(() -> ctx.close(promise), TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (isSaid) {
            ReferenceCountUtil.release(message);
        } else {
            ctx.fireChannelRead(message);
        }
    }
}
