package io.millrace.backup.write;

import io.millrace.coordination.time.Deadline;
import io.millrace.storage.call.PeerCall;
import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.part.FileHash;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Copies this node's parts for a backup of another node. A call carries one {@link FileRequest.Sent} after the other.
 * <p>
 * With a place, this node writes the file. Before each chunk it sends the number of its bytes, and waits for an empty message; it sends an
 * empty message when the file is there. Without a place it sends the bytes, and an empty message after each part that has its checksum.
 */
record CopyService(ArchiveNode node, CopySource files) {
    static final String NAME = "backup-copy";

    /** How many bytes are written between two requests for the caller's permission. */
    private static final long STEP_BYTES = 1 << 20;
    private static final Duration POLL = Duration.ofMinutes(1);

    /** Until the caller closes the call. All its requests have the same place. */
    void serve(PeerCall call) {
        byte[] buffer = new byte[CopySource.BUFFER_BYTES];
        FileRequest.Sent sent = FileRequest.Sent.CODEC.decode(next(call));
        try (ObjectStore store = sent.place().map(node.sites().stores()).orElse(null)) {
            for (;; sent = FileRequest.Sent.CODEC.decode(next(call))) {
                if (store == null) {
                    send(call, sent.request(), buffer);
                } else {
                    write(call, sent.request(), store, buffer);
                }
            }
        }
    }

    private byte[] next(PeerCall call) {
        while (true) {
            Optional<byte[]> message = call.poll(Deadline.after(node.ticker(), POLL));
            if (message.isPresent()) {
                return message.get();
            }
        }
    }

    private void send(PeerCall call, FileRequest request, byte[] buffer) {
        for (FileRequest.Wanted part : request.parts()) {
            FileHash hash = new FileHash();
            files.read(request.cut(), part, buffer, (bytes, count) -> {
                hash.update(bytes, 0, count);
                call.send(Arrays.copyOf(bytes, count));
            });
            if (!hash.finish().equals(part.checksum())) {
                throw files.damaged(request.cut(), part);
            }
            call.send(new byte[0]);
        }
    }

    private void write(PeerCall call, FileRequest request, ObjectStore store, byte[] buffer) {
        long totalBytes = request.parts().stream().mapToLong(FileRequest.Wanted::sizeBytes).sum();
        files.copy(request, store, buffer, new LongConsumer() {
            private long doneBytes;
            private long allowedBytes;

            @Override
            public void accept(long bytes) {
                doneBytes += bytes;
                if (doneBytes > allowedBytes) {
                    long asked = Math.min(STEP_BYTES, totalBytes - allowedBytes);
                    call.send(ByteBuffer.allocate(Long.BYTES).putLong(asked).array());
                    var _ = next(call);
                    allowedBytes += asked;
                }
            }
        });
        store.sync();
        call.send(new byte[0]);
    }
}
