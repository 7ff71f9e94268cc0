package org.apache.kafka.common.network;

import io.millrace.ingest.connection.AnswerLimit;
import io.millrace.ingest.connection.RefusedAnswers;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ScatteringByteChannel;
import org.apache.kafka.common.memory.MemoryPool;
import org.jspecify.annotations.Nullable;

/**
 * One answer on its way in: four bytes of length, then so many bytes. Owned by the thread that polls its connection.
 *
 * <p>
 * This is Millrace's class, and it replaces the class of this name in Kafka's library. Kafka's class allocates whatever length it reads,
 * and the library's consumer, producer, admin client and SASL login offer no way to set a limit: a TLS alert reads as 336 MiB, and
 * "HTTP" as 1,157 MiB. Here {@link #UNLIMITED} means {@link AnswerLimit#OF_NODE}.
 *
 * <p>
 * The JVM loads whichever of the two classes comes first on the class path. A node that has got Kafka's class refuses to start: see
 * {@link AnswerLimit#whyNotEnforced}. {@code NetworkReceiveTest} fails if a new version of the library has other members.
 */
public class NetworkReceive implements Receive, AnswerLimit.Enforcer {
    public static final String UNKNOWN_SOURCE = "";
    public static final int UNLIMITED = -1;
    /** The JDK reads through a buffer outside the heap that is as large as the read, and each thread keeps its own. */
    private static final int READ_BYTES = 256 << 10;

    private final String source;
    private final int limitBytes;
    private final MemoryPool pool;
    private final ByteBuffer prefix = ByteBuffer.allocate(Integer.BYTES);
    private @Nullable ByteBuffer body;

    public NetworkReceive() {
        this(UNKNOWN_SOURCE);
    }

    public NetworkReceive(String source) {
        this(UNLIMITED, source);
    }

    public NetworkReceive(String source, ByteBuffer body) {
        this(source);
        this.body = body;
    }

    public NetworkReceive(int limitBytes, String source) {
        this(limitBytes, source, MemoryPool.NONE);
    }

    public NetworkReceive(int limitBytes, String source, MemoryPool pool) {
        this.source = source;
        this.limitBytes = limitBytes == UNLIMITED ? AnswerLimit.OF_NODE : limitBytes;
        this.pool = pool;
    }

    /** While the pool has no memory, only the length is read. */
    @Override
    public long readFrom(ScatteringByteChannel channel) throws IOException {
        long readBytes = prefix.hasRemaining() ? read(channel, prefix) : 0;
        if (prefix.hasRemaining()) {
            return readBytes;
        }
        if (body == null) {
            int length = prefix.getInt(0);
            if (length < 0 || length > limitBytes) {
                throw refusal(channel, length);
            }
            body = length == 0 ? ByteBuffer.allocate(0) : pool.tryAllocate(length);
        }
        return body == null ? readBytes : readBytes + read(channel, body);
    }

    private IOException refusal(ScatteringByteChannel channel, int length) throws IOException {
        if (channel instanceof TransportLayer transport
                && transport.socketChannel().getRemoteAddress() instanceof InetSocketAddress peer) {
            RefusedAnswers.note(peer, transport instanceof SslTransportLayer, length, limitBytes);
        }
        return new IOException("connection " + source + " " + AnswerLimit.explain(length, limitBytes));
    }

    /** Takes what has come, without waiting. */
    private static long read(ScatteringByteChannel channel, ByteBuffer into) throws IOException {
        int start = into.position();
        int end = into.limit();
        try {
            while (into.position() < end) {
                into.limit(into.position() + Math.min(READ_BYTES, end - into.position()));
                if (channel.read(into) < 0) {
                    throw new EOFException();
                }
                if (into.hasRemaining()) {
                    break;
                }
            }
        } finally {
            into.limit(end);
        }
        return (long) into.position() - start;
    }

    @Override
    public String source() {
        return source;
    }

    @Override
    public boolean complete() {
        return requiredMemoryAmountKnown() && body != null && !body.hasRemaining();
    }

    @Override
    public boolean requiredMemoryAmountKnown() {
        return !prefix.hasRemaining();
    }

    @Override
    public boolean memoryAllocated() {
        return body != null;
    }

    public @Nullable ByteBuffer payload() {
        return body;
    }

    public int bytesRead() {
        return prefix.position() + (body == null ? 0 : body.position());
    }

    /** With the four bytes of the length. */
    public int size() {
        return Integer.BYTES + (body == null ? 0 : body.limit());
    }

    @Override
    public void close() throws IOException {
        if (body != null && body.capacity() > 0) {
            pool.release(body);
            body = null;
        }
    }
}
