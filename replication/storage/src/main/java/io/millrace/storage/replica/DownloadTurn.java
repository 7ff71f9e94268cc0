package io.millrace.storage.replica;

import io.millrace.coordination.time.Ticker;
import io.millrace.storage.medium.IncomingFile;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The target file of one transfer. It measures the peer, and every few seconds it may break the transfer off, to be resumed later or from
 * another peer. Owned by the fetching thread.
 */
final class DownloadTurn implements IncomingFile {
    private static final long TURN_NS = TimeUnit.SECONDS.toNanos(5);

    /** Breaks the transfer off. All bytes that came are in the file. */
    static final class OverException extends RuntimeException {
        /** The size of the file. */
        final long sizeBytes;

        OverException(long sizeBytes) {
            super("the transfer gives way", null, false, false);
            this.sizeBytes = sizeBytes;
        }
    }

    /** Receives how many bytes arrived in what time. */
    @FunctionalInterface
    interface Gauge {
        void measure(long receivedBytes, long elapsedNs);
    }

    private final IncomingFile file;
    private final Ticker ticker;
    private final Gauge gauge;
    private final BooleanSupplier givesWay;
    private long missingBytes;
    private long receivedBytes;
    private long beganNs;

    DownloadTurn(IncomingFile file, long missingBytes, Ticker ticker, Gauge gauge, BooleanSupplier givesWay) {
        this.file = file;
        this.missingBytes = missingBytes;
        this.ticker = ticker;
        this.gauge = gauge;
        this.givesWay = givesWay;
        this.beganNs = ticker.nanoTime();
    }

    @Override
    public long sizeBytes() {
        return file.sizeBytes();
    }

    /** @throws OverException after the bytes were appended */
    @Override
    public void append(byte[] bytes, int from, int count) {
        file.append(bytes, from, count);
        receivedBytes += count;
        missingBytes -= count;
        if (missingBytes <= 0) {
            measure(); // before the sync, which is not the peer's time
        } else if (ticker.nanoTime() - beganNs >= TURN_NS) {
            measure();
            if (givesWay.getAsBoolean()) {
                throw new OverException(file.sizeBytes());
            }
        }
    }

    /** Reports to the gauge the time since the last report. */
    void measure() {
        long nowNs = ticker.nanoTime();
        gauge.measure(receivedBytes, nowNs - beganNs);
        receivedBytes = 0;
        beganNs = nowNs;
    }

    @Override
    public void force() {
        file.force();
    }

    @Override
    public void close() {
        file.close();
    }
}
