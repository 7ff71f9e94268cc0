package io.millrace.clustertests.backlog;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows one broker as many: a relay on several ports that rewrites the metadata, so that each port leads its share of the partitions. */
final class ManyBrokers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ManyBrokers.class);
    private static final int FIRST_ID = 101;
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();

    private final int brokerPort;
    private final List<ServerSocket> ports = new ArrayList<>();
    private final AtomicLongArray fetchedBytes;

    private interface Work {
        void run() throws IOException;
    }

    ManyBrokers(String broker, int count) throws IOException {
        this.brokerPort = Utils.getPort(broker);
        this.fetchedBytes = new AtomicLongArray(count);
        for (int i = 0; i < count; i++) {
            ports.add(new ServerSocket(0, 50, HOST));
        }
        IntStream.range(0, count).forEach(index -> start(() -> accept(index)));
    }

    String bootstrap() {
        return HOST.getHostAddress() + ":" + ports.getFirst().getLocalPort();
    }

    /** Of the port that has passed on the least. */
    long leastFetchedBytes() {
        return IntStream.range(0, ports.size()).mapToLong(fetchedBytes::get).min().orElseThrow();
    }

    private static void start(Work work) {
        Thread.ofPlatform().daemon().name("many-brokers").start(() -> {
            try {
                work.run();
            } catch (IOException e) {
                LOG.debug("one side has hung up", e);
            }
        });
    }

    private void accept(int index) throws IOException {
        while (true) {
            Socket client = ports.get(index).accept();
            Socket broker = new Socket(HOST, brokerPort);
            client.setTcpNoDelay(true);
            broker.setTcpNoDelay(true);
            Map<Integer, RequestHeader> asked = new ConcurrentHashMap<>();
            start(() -> passRequests(client, broker, asked));
            start(() -> passAnswers(broker, client, asked, index));
        }
    }

    private static void passRequests(Socket client, Socket broker, Map<Integer, RequestHeader> asked)
            throws IOException {
        try (client; broker) {
            while (true) {
                byte[] request = read(client);
                RequestHeader header = RequestHeader.parse(ByteBuffer.wrap(request));
                asked.put(header.correlationId(), header);
                write(broker, request);
            }
        }
    }

    private void passAnswers(Socket broker, Socket client, Map<Integer, RequestHeader> asked, int index)
            throws IOException {
        try (client; broker) {
            while (true) {
                byte[] answer = read(broker);
                RequestHeader header = asked.remove(ByteBuffer.wrap(answer).getInt());
                if (header.apiKey() == ApiKeys.FETCH) {
                    fetchedBytes.addAndGet(index, answer.length);
                }
                write(client, header.apiKey() == ApiKeys.METADATA ? rewritten(answer, header) : answer);
            }
        }
    }

    private byte[] rewritten(byte[] answer, RequestHeader request) {
        MetadataResponseData data = ((MetadataResponse) AbstractResponse.parseResponse(ByteBuffer.wrap(answer),
                request)).data();
        data.setControllerId(FIRST_ID).brokers().clear();
        for (int i = 0; i < ports.size(); i++) {
            data.brokers()
                    .add(new MetadataResponseData.MetadataResponseBroker().setNodeId(FIRST_ID + i)
                            .setHost(HOST.getHostAddress())
                            .setPort(ports.get(i).getLocalPort()));
        }
        data.topics().forEach(topic -> topic.partitions().forEach(partition -> {
            int leader = FIRST_ID + partition.partitionIndex() % ports.size();
            partition.setLeaderId(leader).setReplicaNodes(List.of(leader)).setIsrNodes(List.of(leader));
        }));
        ResponseHeader header = request.toResponseHeader();
        return Utils.toArray(RequestUtils.serialize(header.data(), header.headerVersion(), data, request.apiVersion()));
    }

    private static byte[] read(Socket from) throws IOException {
        DataInputStream in = new DataInputStream(from.getInputStream());
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return frame;
    }

    private static void write(Socket to, byte[] frame) throws IOException {
        DataOutputStream out = new DataOutputStream(to.getOutputStream());
        out.writeInt(frame.length);
        out.write(frame);
    }

    /** Connections end with their clients. */
    @Override
    public void close() throws IOException {
        for (ServerSocket port : ports) {
            port.close();
        }
    }
}
