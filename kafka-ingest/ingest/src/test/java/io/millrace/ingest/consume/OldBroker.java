package io.millrace.ingest.consume;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;

/**
 * A relay before a real broker that makes it as old as a test wants: clients are told of older versions of requests only, so both
 * sides speak those. The broker must advertise {@link #port}.
 */
public final class OldBroker implements AutoCloseable {
    /** The versions of Kafka before 2.8, whose topics have no ids. */
    public static final Map<ApiKeys, Integer> BEFORE_2_8 = Map.of(ApiKeys.METADATA, 9, ApiKeys.FETCH, 11,
            ApiKeys.DESCRIBE_TOPIC_PARTITIONS, -1, ApiKeys.PRODUCE, 8);

    private final int port;
    private final ServerSocket server;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private volatile int brokerPort;
    private volatile int leastWaitMs;
    private volatile Map<ApiKeys, Integer> newest = Map.of();

    public OldBroker() throws IOException {
        this.port = EmbeddedBroker.freePort();
        this.server = new ServerSocket(port, 50, InetAddress.getByName("localhost"));
    }

    public int port() {
        return port;
    }

    public void startBefore(EmbeddedBroker broker) {
        startBefore(Integer.parseInt(broker.bootstrap().substring(broker.bootstrap().indexOf(':') + 1)));
    }

    void startBefore(int targetPort) {
        brokerPort = targetPort;
        Thread.ofVirtual().start(this::accept);
    }

    /** From now on these are the newest versions; a request of version -1 is not known. Clients have to connect again. */
    public void become(Map<ApiKeys, Integer> versions) {
        newest = versions;
        open.forEach(OldBroker::hangUp);
    }

    /** From now on a fetch that waits less gets no message, as when brokers of Kafka 3.6 and 3.7 read from tiered storage. */
    void needWait(int waitMs) {
        leastWaitMs = waitMs;
    }

    private ByteBuffer emptied(ByteBuffer frame, RequestHeader request) {
        FetchResponseData data = ((FetchResponse) AbstractResponse.parseResponse(frame, request)).data();
        data.responses()
                .forEach(topic -> topic.partitions().forEach(partition -> partition.setRecords(MemoryRecords.EMPTY)));
        ResponseHeader header = request.toResponseHeader();
        return RequestUtils.serialize(header.data(), header.headerVersion(), data, request.apiVersion());
    }

    private void accept() {
        try {
            while (true) {
                Socket client = server.accept();
                Socket broker = new Socket(InetAddress.getByName("localhost"), brokerPort);
                open.add(client);
                open.add(broker);
                Map<Integer, Short> asked = new ConcurrentHashMap<>();
                Map<Integer, RequestHeader> hurried = new ConcurrentHashMap<>();
                Thread.ofVirtual().start(() -> relay(client, broker, frame -> {
                    if (frame.getShort(0) == ApiKeys.FETCH.id && leastWaitMs > 0) {
                        ByteBuffer rest = frame.duplicate();
                        RequestHeader header = RequestHeader.parse(rest);
                        if (FetchRequest.parse(new ByteBufferAccessor(rest), header.apiVersion())
                                .maxWait() < leastWaitMs) {
                            hurried.put(header.correlationId(), header);
                        }
                    }
                    if (frame.getShort(0) == ApiKeys.API_VERSIONS.id) {
                        asked.put(frame.getInt(4), frame.getShort(2));
                    }
                    return frame;
                }));
                Thread.ofVirtual().start(() -> relay(broker, client, frame -> {
                    RequestHeader fetch = hurried.remove(frame.getInt(0));
                    if (fetch != null) {
                        return emptied(frame, fetch);
                    }
                    Short version = asked.remove(frame.getInt(0));
                    return version == null ? frame : limited(frame, version);
                }));
            }
        } catch (IOException closed) {
            open.forEach(OldBroker::hangUp);
        }
    }

    private ByteBuffer limited(ByteBuffer frame, short version) {
        int correlation = frame.getInt(0);
        ApiVersionsResponseData data = new ApiVersionsResponseData(
                new ByteBufferAccessor(frame.slice(4, frame.limit() - 4)), version);
        newest.forEach((api, limit) -> {
            ApiVersion known = data.apiKeys().find(api.id);
            if (limit < 0) {
                data.apiKeys().remove(known);
            } else {
                known.setMaxVersion((short) Math.min(known.maxVersion(), limit));
            }
        });
        ByteBuffer body = MessageUtil.toByteBufferAccessor(data, version).buffer();
        return ByteBuffer.allocate(4 + body.remaining()).putInt(correlation).put(body).flip();
    }

    private interface Change {
        ByteBuffer apply(ByteBuffer frame);
    }

    private void relay(Socket from, Socket to, Change change) {
        try {
            DataInputStream in = new DataInputStream(from.getInputStream());
            DataOutputStream out = new DataOutputStream(to.getOutputStream());
            while (true) {
                ByteBuffer frame = change.apply(ByteBuffer.wrap(in.readNBytes(in.readInt())));
                byte[] whole = new byte[4 + frame.remaining()];
                ByteBuffer.wrap(whole).putInt(frame.remaining()).put(frame);
                out.write(whole);
                out.flush();
            }
        } catch (IOException hungUp) {
            hangUp(from);
            hangUp(to);
            open.remove(from);
            open.remove(to);
        }
    }

    private static void hangUp(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        open.forEach(OldBroker::hangUp);
    }
}
