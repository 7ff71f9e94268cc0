package io.millrace.ingest.connection;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.network.NetworkReceive;

/** How long an answer of a broker may be, and what a longer one means. */
public final class AnswerLimit {
    /** librdkafka's setting. Kafka's client passes it on unread. */
    public static final String SETTING = "receive.message.max.bytes";
    /** Whatever the heap. The first bytes of TLS and of any text are a greater length. */
    public static final int MAX_BYTES = 256 << 20;
    public static final int OF_NODE = (int) Math.min(MAX_BYTES, Runtime.getRuntime().maxMemory() / 8);

    private static final int TLS_FIRST_TYPE = 20;
    private static final int TLS_LAST_TYPE = 23;
    private static final int TLS_MAJOR_VERSION = 3;

    /** Marks Millrace's {@link NetworkReceive}, which enforces the limit. Kafka's class of that name does not have this mark. */
    public interface Enforcer {}

    private AnswerLimit() {}

    /**
     * Checks that the JVM has loaded Millrace's {@link NetworkReceive} and not Kafka's. With Kafka's class, one answer from a wrong port
     * could exhaust the heap, so a node must not start.
     *
     * @return a message that says how to correct the class path, or empty if the limit is enforced
     */
    public static Optional<String> whyNotEnforced() {
        if (Enforcer.class.isAssignableFrom(NetworkReceive.class)) {
            return Optional.empty();
        }
        return Optional.of("the class NetworkReceive was loaded from "
                + NetworkReceive.class.getProtectionDomain().getCodeSource().getLocation()
                + ", and does not limit the length of a broker's answer. Start the node with bin/millrace, or put the jar"
                + " millrace-ingest before kafka-clients on the class path");
    }

    /** The setting can only lower the node's limit. */
    public static int of(AbstractConfig config) {
        Object given = config.originals().get(SETTING);
        return given == null ? OF_NODE : (int) Math.min(OF_NODE, Long.parseLong(given.toString()));
    }

    /** Why an answer that begins with these four bytes is refused, and what to do. It continues a sentence that names the peer. */
    public static String explain(int length, int limitBytes) {
        byte[] first = ByteBuffer.allocate(Integer.BYTES).putInt(length).array();
        if (first[0] >= TLS_FIRST_TYPE && first[0] <= TLS_LAST_TYPE && first[1] == TLS_MAJOR_VERSION) {
            return "answers with TLS: set security_protocol to ssl or sasl_ssl, or name a port without TLS in kafka_broker_list";
        }
        if (length < 0 || length > MAX_BYTES) {
            String text = new String(first, StandardCharsets.US_ASCII);
            return "is the wrong port: it answers "
                    + (text.matches("[ -~]+") ? "'" + text + "'" : "0x" + Integer.toHexString(length))
                    + ", which is not Kafka's protocol. Check kafka_broker_list, the brokers' advertised.listeners and security_protocol";
        }
        return "sends an answer of " + length + " bytes, and the limit is " + limitBytes + ": raise "
                + (limitBytes < OF_NODE
                        ? "receive_message_max_bytes"
                        : "MILLRACE_HEAP, of which an answer may take an eighth")
                + ". If no message is so large, check the port and security_protocol. A broker may also ignore the"
                + " limits of a fetch: for WarpStream, add ,ws_dfat=true to kafka_client_id";
    }
}
