package io.millrace.client.sql;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.http.HttpResponse.BodySubscriber;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow.Subscription;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * An answer's body as it comes. The JDK's own stream drops what was not read yet when the connection ends too early; this one
 * gives it first, because the text of a failure comes just before such an end. Read by one thread; closed by any.
 */
final class AnswerStream extends InputStream implements BodySubscriber<InputStream> {
    /** Received bytes, or the reason why no more will come. */
    private sealed interface Signal {
        record Bytes(List<ByteBuffer> buffers) implements Signal {}

        record End() implements Signal {}

        record Broken(Throwable why) implements Signal {}
    }

    /** Bounded by the requested demand: one list of buffers, plus the end signals. */
    private final BlockingQueue<Signal> signals = new LinkedBlockingQueue<>();
    private final CompletableFuture<Subscription> subscription = new CompletableFuture<>();
    private volatile boolean closed;
    private Iterator<ByteBuffer> came = List.<ByteBuffer> of().iterator();
    private ByteBuffer current = ByteBuffer.allocate(0);
    /** Set when all that came is read. */
    private @Nullable Signal end;

    @Override
    public CompletionStage<InputStream> getBody() {
        return CompletableFuture.completedStage(this);
    }

    @Override
    public void onSubscribe(Subscription given) {
        if (closed || !subscription.complete(given)) {
            given.cancel();
        } else {
            given.request(1);
        }
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
        signals.add(new Signal.Bytes(buffers));
    }

    @Override
    public void onError(Throwable why) {
        signals.add(new Signal.Broken(why));
    }

    @Override
    public void onComplete() {
        signals.add(new Signal.End());
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    /** @throws IOException when all is read that came before the connection ended, or after {@link #close} */
    @Override
    public int read(byte[] target, int from, int length) throws IOException {
        Objects.checkFromIndexSize(from, length, target.length);
        if (length == 0) {
            return 0;
        }
        while (!current.hasRemaining()) {
            if (closed) {
                throw new IOException("the answer was closed");
            }
            if (came.hasNext()) {
                current = came.next();
            } else {
                switch (end == null ? take() : end) {
                    case Signal.Bytes(List<ByteBuffer> buffers) -> {
                        came = buffers.iterator();
                        subscription.join().request(1);
                    }
                    case Signal.End last -> {
                        end = last;
                        return -1;
                    }
                    case Signal.Broken broken -> {
                        end = broken;
                        throw new IOException(broken.why().getMessage(), broken.why());
                    }
                }
            }
        }
        int count = Math.min(length, current.remaining());
        current.get(target, from, count);
        return count;
    }

    private Signal take() throws IOException {
        try {
            return signals.take();
        } catch (InterruptedException e) {
            close();
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while receiving the answer");
        }
    }

    /** Aborts the connection if the answer is incomplete, and wakes a waiting reader. */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        signals.add(new Signal.Broken(new IOException("the answer was closed")));
        Subscription given = subscription.getNow(null);
        if (given != null) {
            given.cancel();
        }
    }
}
