package io.millrace.backup.format;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.Stored;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.storage.call.PeerCall;
import io.millrace.storage.call.PeerCalls;
import io.millrace.storage.call.PeerLostException;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reads files through the node that has their place. A call carries one request after the other. The answer is one byte that tells whether
 * the file exists, its stored bytes in messages, and an empty message. For any thread.
 */
final class BackupRelay implements AutoCloseable {
    static final String SERVICE = "backup-read";

    private static final int MESSAGE_BYTES = 256 << 10;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(15);
    /** The timeout of a relayed read. A dead node is detected much sooner. */
    private static final Duration TIMEOUT = Duration.ofHours(1);

    private final ReaderHandle reader;
    private final PeerCalls calls;
    private final Ticker ticker;
    private final Queue<PeerCall> idle = new ConcurrentLinkedQueue<>();
    private volatile boolean isClosed;

    record Request(String reader, BackupFile file, @Stored("bytes") long storedBytes) {
        static final JsonCodec<Request> CODEC = JsonCodec.of("backup-read", 1, Request.class);
    }

    BackupRelay(ReaderHandle reader, PeerCalls calls, Ticker ticker) {
        this.reader = reader;
        this.calls = calls;
        this.ticker = ticker;
    }

    /** Until the caller closes the call. */
    static void serve(PeerCall call, Function<String, BackupReader> readers, Ticker ticker) {
        while (true) {
            call.poll(Deadline.after(ticker, TIMEOUT))
                    .map(Request.CODEC::decode)
                    .ifPresent(request -> send(call, readers.apply(request.reader), request.file, request.storedBytes));
        }
    }

    private static void send(PeerCall call, BackupReader reader, BackupFile file, long storedBytes) {
        try (InputStream stored = reader.openStored(file).orElse(null)) {
            call.send(new byte[] {(byte) (stored == null ? 0 : 1)});
            for (long left = storedBytes; stored != null && left > 0;) {
                byte[] message = new byte[(int) Math.min(left, MESSAGE_BYTES)];
                int count = stored.readNBytes(message, 0, message.length);
                left = count < message.length ? 0 : left - count;
                if (count > 0) {
                    call.send(count < message.length ? Arrays.copyOf(message, count) : message);
                }
            }
            call.send(new byte[0]);
        } catch (IOException e) {
            throw BackupDamage.of(reader.placeOf(file.holder()), file.key(), "cannot be read: " + e.getMessage());
        }
    }

    Optional<InputStream> open(BackupFile file, long storedBytes) {
        Answer answer = new Answer(Optional.ofNullable(idle.poll())
                .orElseGet(() -> reaching(
                        () -> calls.open(reader.node(), SERVICE, Deadline.after(ticker, CONNECT_TIMEOUT)))),
                storedBytes);
        boolean exists = false;
        try {
            exists = reaching(() -> {
                answer.call.send(Request.CODEC.encode(new Request(reader.id(), file, storedBytes)));
                return answer.next()[0] == 1;
            });
            return exists ? Optional.of(answer) : Optional.empty();
        } finally {
            if (!exists) {
                answer.close();
            }
        }
    }

    private <T> T reaching(Supplier<T> step) {
        try {
            return step.get();
        } catch (PeerLostException | RetriableException e) {
            throw new UserException(ErrorCode.FAILED_TO_SYNC_BACKUP_OR_RESTORE,
                    "Backup " + reader.place() + " cannot be read through node " + reader.node().name() + ": "
                            + e.getMessage(),
                    e);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        for (PeerCall call; (call = idle.poll()) != null;) {
            call.close();
        }
    }

    private final class Answer extends InputStream {
        private final PeerCall call;
        private ByteBuffer message = ByteBuffer.allocate(0);
        private long leftBytes;
        private boolean isOver;
        private boolean isReturned;

        Answer(PeerCall call, long storedBytes) {
            this.call = call;
            this.leftBytes = storedBytes;
        }

        private byte[] next() {
            return reaching(() -> call.receive(Deadline.after(ticker, TIMEOUT)));
        }

        @Override
        public int read() {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(byte[] into, int at, int wanted) {
            if (!message.hasRemaining() && !isOver) {
                message = ByteBuffer.wrap(next());
                leftBytes -= message.remaining();
                isOver = !message.hasRemaining() || (leftBytes == 0 && next().length == 0);
            }
            int count = Math.min(wanted, message.remaining());
            message.get(into, at, count);
            return count == 0 && wanted > 0 ? -1 : count;
        }

        @Override
        public void close() {
            if (!isOver) {
                call.close();
            } else if (!isReturned) {
                isReturned = true;
                idle.add(call);
                if (isClosed) {
                    BackupRelay.this.close();
                }
            }
        }
    }
}
