package io.millrace.storage.transfer;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves parts and states to other nodes. Its event loops {@code transfer-*} send what the threads {@code
 * transfer-check-*} have found to be whole; {@link #close} waits for all of them.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a write that fails closes the channel, and the peer asks again
public final class TransferServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TransferServer.class);
    private static final int THREADS = 2;
    private static final int MAX_WAITING_CHECKS = 256;

    private final MultiThreadIoEventLoopGroup loops;
    private final ThreadPoolExecutor checks;
    private final ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final Channel listener;
    private final ChannelGroup peers;

    private TransferServer(MultiThreadIoEventLoopGroup loops, ThreadPoolExecutor checks, Channel listener,
            ChannelGroup peers) {
        this.peers = peers;
        this.loops = loops;
        this.checks = checks;
        this.listener = listener;
        open.add(listener);
    }

    /**
     * Binds and serves.
     *
     * @param port 0 takes a free one
     * @param idleTimeout a connection on which nothing moves for so long is closed
     * @throws IOException the port cannot be bound
     */
    public static TransferServer start(String host, int port, String clusterId, TransferSource source,
            Duration idleTimeout, TransferGuard guard)
            throws IOException {
        MultiThreadIoEventLoopGroup loops = new MultiThreadIoEventLoopGroup(THREADS,
                new DefaultThreadFactory("transfer", true),
                NioIoHandler.newFactory());
        ThreadPoolExecutor checks = new ThreadPoolExecutor(THREADS, THREADS, 10, TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(MAX_WAITING_CHECKS), new DefaultThreadFactory("transfer-check", true));
        checks.allowCoreThreadTimeOut(true);
        ChannelGroup peers = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
        TransferPipeline pipeline = new TransferPipeline(clusterId, source, checks, guard, idleTimeout);
        ServerBootstrap bootstrap = new ServerBootstrap().group(loops)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel peer) {
                        peers.add(peer);
                        peer.pipeline().addLast(pipeline);
                    }
                });
        ChannelFuture bound = bootstrap.bind(host, port).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            checks.shutdownNow();
            throw new IOException(
                    "cannot listen on " + host + ":" + port + " for part transfer: " + bound.cause().getMessage(),
                    bound.cause());
        }
        return new TransferServer(loops, checks, bound.channel(), peers);
    }

    public int connectionCount() {
        return peers.size();
    }

    /** The port it listens on. */
    public int port() {
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    @Override
    public void close() {
        open.close().awaitUninterruptibly(5, TimeUnit.SECONDS);
        checks.shutdown();
        awaitChecks();
        loops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
    }

    /** A check holds a reference to its part, and ends by itself. */
    private void awaitChecks() {
        try {
            if (!checks.awaitTermination(5, TimeUnit.SECONDS)) {
                LOG.warn("Parts are still being checked for a transfer; the checks finish in the background");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
