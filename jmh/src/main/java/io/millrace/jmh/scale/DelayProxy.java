package io.millrace.jmh.scale;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards connections on this machine, and holds all bytes back for half a round trip in each direction. It takes them as fast as they
 * come, so it does not show what TCP's windows do at a distance. For any thread.
 */
final class DelayProxy implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DelayProxy.class);
    private static final int BUFFER_BYTES = 256 << 10;
    private static final int MOST_PIECES = 1024;

    /** No bytes mean the end. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Piece(byte[] bytes, long dueNs) {}

    @FunctionalInterface
    private interface Forwarding {
        void run() throws IOException, InterruptedException;
    }

    private final ServerSocket listener = new ServerSocket(0, 128, InetAddress.getLoopbackAddress());
    private volatile long oneWayNs;

    DelayProxy() throws IOException {}

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    void delay(Duration roundTrip) {
        oneWayNs = roundTrip.toNanos() / 2;
    }

    void forwardTo(int port) {
        start(() -> {
            while (true) {
                Socket client = listener.accept();
                start(() -> {
                    try (client; Socket server = new Socket(InetAddress.getLoopbackAddress(), port)) {
                        start(() -> forward(server, client));
                        forward(client, server);
                    }
                });
            }
        });
    }

    /** Closes the target when the source has ended. */
    private void forward(Socket from, Socket to) throws IOException, InterruptedException {
        to.setTcpNoDelay(true);
        BlockingQueue<Piece> pieces = new ArrayBlockingQueue<>(MOST_PIECES);
        start(() -> {
            byte[] buffer = new byte[BUFFER_BYTES];
            try {
                for (int count = from.getInputStream().read(buffer); count > 0; count = from.getInputStream()
                        .read(buffer)) {
                    pieces.put(new Piece(Arrays.copyOf(buffer, count), System.nanoTime() + oneWayNs));
                }
            } finally {
                pieces.put(new Piece(new byte[0], 0));
            }
        });
        try (to) {
            for (Piece piece = pieces.take(); piece.bytes().length > 0; piece = pieces.take()) {
                TimeUnit.NANOSECONDS.sleep(piece.dueNs() - System.nanoTime());
                to.getOutputStream().write(piece.bytes());
            }
        }
    }

    private static void start(Forwarding work) {
        Thread.ofPlatform().daemon().name("delay-proxy").start(() -> {
            try {
                work.run();
            } catch (IOException | InterruptedException e) {
                LOG.debug("A connection of the proxy has ended", e);
            }
        });
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
