package io.millrace.coordination.zookeeper;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Makes a server look like an older ClickHouse Keeper. A request for a persistent watch gets an error of choice, and one that sends the
 * watches of an earlier connection ends the connection. Threads {@code refuser-*}.
 */
final class AddWatchRefusingProxy implements AutoCloseable {
    private static final int ADD_WATCH = 106;
    private static final Set<Integer> SET_WATCHES = Set.of(101, 105);
    /** In a reply, after the request's id and the transaction's. */
    private static final int ERROR_AT = 12;

    private final ServerSocket listener;
    private final int serverPort;
    private final int error;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();

    AddWatchRefusingProxy(int serverPort, int error) throws IOException {
        this.serverPort = serverPort;
        this.error = error;
        this.listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        start("refuser-accept", this::accept);
    }

    String connectString() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
                sockets.add(client);
                sockets.add(server);
                Set<Integer> refused = ConcurrentHashMap.newKeySet();
                start("refuser-requests", () -> copy(client, server, frame -> {
                    if (frame.getInt(Integer.BYTES) == ADD_WATCH) {
                        refused.add(frame.getInt(0));
                    } else if (SET_WATCHES.contains(frame.getInt(Integer.BYTES))) {
                        throw new IOException("an unknown request");
                    }
                }));
                start("refuser-replies", () -> copy(server, client, frame -> {
                    if (refused.remove(frame.getInt(0))) {
                        frame.putInt(ERROR_AT, error);
                    }
                }));
            } catch (IOException e) {
                // The listener was closed, or a peer went away: the next accept tells.
            }
        }
    }

    private interface Frames {
        void pass(ByteBuffer frame) throws IOException;
    }

    private static void copy(Socket from, Socket to, Frames frames) {
        try (from; to) {
            DataInputStream in = new DataInputStream(from.getInputStream());
            DataOutputStream out = new DataOutputStream(to.getOutputStream());
            while (true) {
                byte[] frame = new byte[in.readInt()];
                in.readFully(frame);
                frames.pass(ByteBuffer.wrap(frame));
                byte[] whole = ByteBuffer.allocate(Integer.BYTES + frame.length)
                        .putInt(frame.length)
                        .put(frame)
                        .array();
                out.write(whole);
                out.flush();
            }
        } catch (IOException e) {
            // The connection ends; so does its other half.
        }
    }

    private static void start(String name, Runnable body) {
        Thread thread = new Thread(body, name);
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        endConnections();
    }

    void endConnections() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
