package io.millrace.server.it.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.server.main.TestNode;
import java.util.HexFormat;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Writes messages like Debezium's, and makes mirrors of their topics. JSON is given with single quotes. One thread. */
final class ChangeTopics implements AutoCloseable {
    private final EmbeddedBroker broker;
    private final KafkaProducer<String, byte[]> producer;
    /** Both the connector's clock and the place in the source's log. */
    private long place;

    ChangeTopics(EmbeddedBroker broker) {
        this.broker = broker;
        this.producer = broker.producer(Map.of());
    }

    void send(String topic, char operation, int id, String fields) {
        send(topic, "{'id':" + id + "}", operation, "{'id':" + id + (fields.isEmpty() ? "" : "," + fields) + "}", "");
    }

    /** @param headers names and values in turn */
    void send(String topic, String key, char operation, String row, String source, String... headers) {
        String value = "{'%s':%s,'source':{%s'ts_ms':%d,'lsn':%4$d},'op':'%s','ts_ms':%4$d}".formatted(
                operation == 'd' ? "before" : "after", row,
                source, source.contains("lsn") ? place : ++place, operation);
        sendJson(topic, key, value, headers);
    }

    void sendJson(String topic, String key, String value, String... headers) {
        ProducerRecord<String, byte[]> message = new ProducerRecord<>(topic,
                key.isEmpty() ? null : key.replace('\'', '"'),
                value.replace('\'', '"').getBytes(UTF_8));
        for (int i = 0; i < headers.length; i += 2) {
            message.headers().add(headers[i], headers[i + 1].replace('\'', '"').getBytes(UTF_8));
        }
        var _ = producer.send(message);
    }

    void snapshot(String topic, String... marks) {
        place++;
        for (int id = 0; id < marks.length; id++) {
            send(topic, "{'id':" + id + "}", 'r', "{'id':" + id + "}",
                    "'same_lsn':1,'snapshot':'" + marks[id] + "',");
        }
    }

    void setClock(long epochMs) {
        place = epochMs;
    }

    void flush() {
        producer.flush();
    }

    void pipe(TestNode on, String topic, String options) throws Exception {
        producer.flush();
        String statements = on
                .ask("SELECT hex(value) FROM proposePipeline('" + broker.bootstrap() + "', '" + topic + "'" + options
                        + ") WHERE kind = 'statement'");
        assertThat(statements).doesNotContain("Code:");
        for (String statement : statements.lines().toList()) {
            on.run(new String(HexFormat.of().parseHex(statement), UTF_8));
        }
    }

    static String status(String columns, String table) {
        return "SELECT " + columns + " FROM system.mirrors WHERE table = '" + table + "'";
    }

    @Override
    public void close() {
        producer.close();
    }
}
