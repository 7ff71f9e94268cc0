package io.millrace.clustertests.fault;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Stands between one node and S3, or an Iceberg catalog. Unlike a {@link FaultProxy} it knows requests, so a fault can aim at one of them. A connection carries one
 * request and has a virtual thread. Commands come from the test's thread.
 */
public final class S3Proxy implements AutoCloseable {
    private static final Duration DELAY = Duration.ofSeconds(1);
    private static final String SLOW_DOWN_BODY = "<Error><Code>SlowDown</Code><Message>Too many requests</Message></Error>";
    private static final byte[] SLOW_DOWN = ("HTTP/1.1 503 Slow Down\r\nConnection: close\r\nContent-Length: "
            + SLOW_DOWN_BODY.length() + "\r\n\r\n" + SLOW_DOWN_BODY).getBytes(ISO_8859_1);

    /** What happens to a request. */
    public enum Fate {
        PASS,
        /** The connection is reset, and S3 sees nothing. The test may {@linkplain S3Proxy#deliver deliver} it later. */
        RESET,
        /** S3 applies it, and the connection is reset. */
        LOSE_REPLY,
        /** It is refused with 503 SlowDown. */
        THROTTLE,
        /** S3 applies it, and the reply comes a second late. */
        DELAY,
        /** It waits until the proxy is healed. Then S3 applies it, also if the client has left. */
        HOLD
    }

    /** As the client has signed it. */
    public static final class Request {
        private final List<String> head;
        private final byte[] body;

        private Request(List<String> head, byte[] body) {
            this.head = List.copyOf(head);
            this.body = body;
        }

        public boolean isPut() {
            return head.getFirst().startsWith("PUT ");
        }

        public boolean isPost() {
            return head.getFirst().startsWith("POST ");
        }

        public boolean isConditional() {
            return header(head, "If-None-Match").isPresent();
        }

        /** The path and the query. */
        public String target() {
            return head.getFirst().split(" ", -1)[1];
        }

        /** The same for all tries of one PUT. */
        public String bodyHash() {
            return header(head, "Content-MD5").orElseThrow();
        }
    }

    private record Rule(Predicate<Request> aim, Fate fate, Queue<Request> hits, CountDownLatch end) {
        Rule(Predicate<Request> aim, Fate fate) {
            this(aim, fate, new ConcurrentLinkedQueue<>(), new CountDownLatch(1));
        }
    }

    private final int serverPort;
    private final ServerSocket socket;
    private final Map<String, Long> replyBytes = new ConcurrentHashMap<>();
    private volatile Rule rule = new Rule(_ -> false, Fate.PASS);

    /** @param serverPort of S3 on this machine */
    public S3Proxy(int serverPort) throws IOException {
        this(serverPort, InetAddress.getLoopbackAddress());
    }

    /** @param address of this machine, at which the proxy listens */
    public S3Proxy(int serverPort, InetAddress address) throws IOException {
        this.serverPort = serverPort;
        socket = new ServerSocket(0, 256, address);
        Thread.ofVirtual().name("s3-proxy").start(this::accept);
    }

    public int port() {
        return socket.getLocalPort();
    }

    /** Takes the place of the last command. {@code aim} is asked on many threads. */
    public void treat(Predicate<Request> aim, Fate fate) {
        Rule last = rule;
        rule = new Rule(aim, fate);
        last.end().countDown();
    }

    /** Aims at only the first request that fits, in however many proxies it is used. */
    public static Predicate<Request> first(Predicate<Request> aim) {
        AtomicBoolean isTaken = new AtomicBoolean();
        return request -> aim.test(request) && isTaken.compareAndSet(false, true);
    }

    public void heal() {
        treat(_ -> false, Fate.PASS);
    }

    /** The requests that the last command has hit, oldest first. */
    public List<Request> hits() {
        return List.copyOf(rule.hits());
    }

    /** What S3 has answered to all requests for the object with this name, with the headers. */
    public long replyBytes(String objectName) {
        return replyBytes.getOrDefault(objectName, 0L);
    }

    /** Sends a request to S3 now, and returns the status of the reply. */
    public int deliver(Request request) throws IOException {
        return Integer.parseInt(new String(exchange(request), ISO_8859_1).split(" ", 3)[1]);
    }

    private void accept() {
        while (true) {
            Socket client;
            try {
                client = socket.accept();
            } catch (IOException closed) {
                return;
            }
            Thread.ofVirtual().name("s3-request").start(() -> {
                try (client) {
                    serve(client);
                } catch (IOException gone) {
                    // The node was killed or has given up. If S3 has failed, the node sees a closed connection.
                } catch (InterruptedException stop) {
                    Thread.currentThread().interrupt();
                }
            });
        }
    }

    private void serve(Socket client) throws IOException, InterruptedException {
        Request request = read(client);
        Rule now = rule;
        Fate fate = Fate.PASS;
        if (now.aim().test(request)) {
            now.hits().add(request);
            fate = now.fate();
        }
        switch (fate) {
            case PASS -> client.getOutputStream().write(exchange(request));
            case RESET -> client.setSoLinger(true, 0);
            case LOSE_REPLY -> {
                exchange(request);
                client.setSoLinger(true, 0);
            }
            case THROTTLE -> client.getOutputStream().write(SLOW_DOWN);
            case DELAY -> {
                byte[] reply = exchange(request);
                Thread.sleep(DELAY);
                client.getOutputStream().write(reply);
            }
            case HOLD -> {
                now.end().await();
                byte[] reply = exchange(request);
                client.getOutputStream().write(reply);
            }
        }
    }

    private static Request read(Socket client) throws IOException {
        InputStream in = new BufferedInputStream(client.getInputStream());
        List<String> head = new ArrayList<>();
        for (String line = line(in); !line.isEmpty(); line = line(in)) {
            head.add(line);
        }
        if (header(head, "Expect").isPresent()) {
            client.getOutputStream().write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(ISO_8859_1));
        }
        // No signature covers these two.
        head.removeIf(line -> isHeader(line, "Expect") || isHeader(line, "Connection"));
        int length = header(head, "Content-Length").map(Integer::parseInt).orElse(0);
        byte[] body = in.readNBytes(length);
        if (body.length < length) {
            throw new EOFException("the client has left within its request");
        }
        return new Request(head, body);
    }

    private static String line(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the client has left within its request");
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    private static boolean isHeader(String line, String name) {
        return line.regionMatches(true, 0, name + ":", 0, name.length() + 1);
    }

    private static Optional<String> header(List<String> head, String name) {
        return head.stream()
                .filter(line -> isHeader(line, name))
                .map(line -> line.substring(name.length() + 1).strip())
                .findFirst();
    }

    private byte[] exchange(Request request) throws IOException {
        try (Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
            server.setTcpNoDelay(true);
            String head = String.join("\r\n", request.head) + "\r\nConnection: close\r\n\r\n";
            server.getOutputStream().write(head.getBytes(ISO_8859_1));
            server.getOutputStream().write(request.body);
            byte[] reply = replyOf(server);
            String path = request.target().split("\\?", -1)[0];
            replyBytes.merge(path.substring(path.lastIndexOf('/') + 1), (long) reply.length, Long::sum);
            return reply;
        }
    }

    /** A server that has answered without reading all of the request resets the connection afterwards. */
    private static byte[] replyOf(Socket server) throws IOException {
        ByteArrayOutputStream reply = new ByteArrayOutputStream();
        try {
            server.getInputStream().transferTo(reply);
        } catch (SocketException reset) {
            if (reply.size() == 0) {
                throw reset;
            }
        }
        return reply.toByteArray();
    }

    @Override
    public void close() throws IOException {
        socket.close();
        heal();
    }
}
