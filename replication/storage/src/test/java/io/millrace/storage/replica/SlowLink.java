package io.millrace.storage.replica;

import io.millrace.coordination.log.PartId;
import io.millrace.coordination.memory.ManualTicker;
import io.millrace.storage.medium.IncomingFile;
import io.millrace.storage.transfer.PartTransfers.HeaderCheck;
import io.millrace.storage.transfer.PartTransfers.PartHeader;
import io.millrace.storage.transfer.RefusedException;
import io.millrace.storage.transfer.RefusedException.Reason;
import java.io.IOException;
import java.time.Duration;

/** The way from one peer, on which a transfer takes virtual time. Used by one thread. */
final class SlowLink {
    private static final int CHUNK_BYTES = 1_000;
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(15);

    private final ReplicaRig from;
    private final ManualTicker ticker;
    Duration latency = Duration.ofMillis(1);
    long bytesPerSecond = 100_000_000;
    boolean isHalfOpen;
    boolean flipsBits;
    /** Runs when a transfer is asked for. */
    Runnable onRequest = () -> {};
    int requestCount;
    long sentBytes;

    SlowLink(ReplicaRig from, ManualTicker ticker) {
        this.from = from;
        this.ticker = ticker;
    }

    PartHeader fetchPart(PartId part, IncomingFile file, HeaderCheck check) throws IOException, RefusedException {
        requestCount++;
        onRequest.run();
        if (isHalfOpen) {
            ticker.advance(STALL_TIMEOUT);
            throw new IOException("nothing came from " + from.name);
        }
        ticker.advance(latency);
        var served = from.replicas.source()
                .part(part)
                .orElseThrow(() -> new RefusedException(Reason.NOT_HERE, "no part " + part));
        try (served; var opened = served.open()) {
            PartHeader header = new PartHeader(served.sizeBytes(), served.fileChecksum());
            check.accept(header);
            byte[] chunk = new byte[CHUNK_BYTES];
            for (long at = file.sizeBytes(); at < header.sizeBytes(); at = file.sizeBytes()) {
                int count = opened.read(at, chunk, 0, (int) Math.min(CHUNK_BYTES, header.sizeBytes() - at));
                if (flipsBits) {
                    chunk[0] ^= 1;
                }
                ticker.advance(Duration.ofSeconds(count).dividedBy(bytesPerSecond));
                sentBytes += count;
                file.append(chunk, 0, count);
            }
            file.force();
            return header;
        }
    }
}
