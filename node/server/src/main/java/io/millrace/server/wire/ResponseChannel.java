package io.millrace.server.wire;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * From a worker to the socket, with back-pressure: {@link #send} waits while the socket's buffer is full. One worker sends;
 * the event loop wakes it.
 */
public final class ResponseChannel {
    private final Channel channel;
    private volatile Duration sendTimeout;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private volatile boolean lost;

    public ResponseChannel(Channel channel, Duration sendTimeout) {
        this.channel = channel;
        this.sendTimeout = sendTimeout;
    }

    /**
     * Takes ownership of the message.
     *
     * @throws ClientGoneException when the connection is gone, or took nothing for the time-out and was closed
     */
    public void send(Object message) {
        try {
            awaitWritable();
        } catch (ClientGoneException e) {
            ReferenceCountUtil.release(message);
            throw e;
        }
        channel.writeAndFlush(message).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }

    /** Sends a message that needs no release, unless that would have to wait. */
    public boolean offer(Object message) {
        if (!hasRoom()) {
            return false;
        }
        channel.writeAndFlush(message).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        return true;
    }

    /** Runs a short task on the event loop. */
    public Future<?> later(Runnable task, long delayMs) {
        return channel.eventLoop().schedule(task, delayMs, TimeUnit.MILLISECONDS);
    }

    /** The client's; the loopback address where a channel has none, as within one process. */
    public InetAddress clientAddress() {
        return channel.remoteAddress() instanceof InetSocketAddress socket && socket.getAddress() != null
                ? socket.getAddress()
                : InetAddress.getLoopbackAddress();
    }

    /** Null without TLS. */
    public @Nullable SSLSession tlsSession() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        return tls == null ? null : tls.engine().getSession();
    }

    /** How long later sends wait for room. */
    public void limitWait(Duration timeout) {
        sendTimeout = timeout;
    }

    /** Whether {@link #send} would go on without waiting. */
    public boolean hasRoom() {
        return channel.isWritable();
    }

    public boolean isLost() {
        return lost || !channel.isActive();
    }

    /** The connection is closed. Event loop. */
    public void lose() {
        lost = true;
        wake();
    }

    /** Writability may have changed. Event loop. */
    public void wake() {
        lock.lock();
        try {
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void awaitWritable() {
        long leftNs = sendTimeout.toNanos();
        lock.lock();
        try {
            while (!channel.isWritable() && !isLost()) {
                if (leftNs <= 0) {
                    close();
                    throw new ClientGoneException("the client read nothing for " + sendTimeout.toSeconds() + " s");
                }
                leftNs = changed.awaitNanos(leftNs);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            close();
            throw new ClientGoneException("the server is stopping");
        } finally {
            lock.unlock();
        }
        if (isLost()) {
            throw new ClientGoneException("the client closed the connection");
        }
    }

    private void close() {
        var _ = channel.close(); // the event loop is notified
    }
}
