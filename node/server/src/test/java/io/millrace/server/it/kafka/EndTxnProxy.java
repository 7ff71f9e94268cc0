package io.millrace.server.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;

/** Stands before a broker, and can make one EndTxn request arrive late, after its client has lost the connection and sent it again. */
final class EndTxnProxy implements AutoCloseable {
    private static final short END_TXN = 26;

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final AtomicBoolean holdsNext = new AtomicBoolean();
    private volatile byte[] held = new byte[0];
    private volatile int brokerPort;

    EndTxnProxy() throws IOException {
        Thread.startVirtualThread(this::accept);
    }

    String address() {
        return "localhost:" + listener.getLocalPort();
    }

    void forwardTo(String broker) {
        brokerPort = Integer.parseInt(broker.substring(broker.indexOf(':') + 1));
    }

    void holdNextEndTxn() {
        holdsNext.set(true);
    }

    /** Sends the request that was held, and returns when the broker has answered it. */
    void release() throws IOException {
        assertThat(held).as("the request that was held").isNotEmpty();
        try (Socket broker = connect()) {
            broker.getOutputStream().write(held);
            assertThat(readFrame(broker)).isNotEmpty();
        }
    }

    private Socket connect() throws IOException {
        Socket broker = new Socket(InetAddress.getLoopbackAddress(), brokerPort);
        broker.setTcpNoDelay(true);
        return broker;
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                Thread.startVirtualThread(() -> serve(client));
            }
        } catch (IOException _) {
            // The proxy is closed.
        }
    }

    private void serve(Socket client) {
        try (client; Socket broker = connect()) {
            client.setTcpNoDelay(true);
            Thread.startVirtualThread(() -> answer(broker, client));
            while (true) {
                byte[] request = readFrame(client);
                if (ByteBuffer.wrap(request).getShort(Integer.BYTES) == END_TXN && holdsNext.getAndSet(false)) {
                    held = request;
                    return;
                }
                broker.getOutputStream().write(request);
            }
        } catch (IOException _) {
            // One side has closed the connection.
        }
    }

    private static void answer(Socket broker, Socket client) {
        try (client) {
            broker.getInputStream().transferTo(client.getOutputStream());
        } catch (IOException _) {
            // One side has closed the connection.
        }
    }

    /** Returns a request or an answer together with its length. */
    private static byte[] readFrame(Socket from) throws IOException {
        DataInputStream in = new DataInputStream(from.getInputStream());
        int length = in.readInt();
        byte[] frame = ByteBuffer.allocate(Integer.BYTES + length).putInt(length).array();
        in.readFully(frame, Integer.BYTES, length);
        return frame;
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
