package io.millrace.ingest.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Test;

final class AnswerMemoryTest {
    private final AnswerMemory memory = new AnswerMemory(new ConsumerConfig(Map.of("bootstrap.servers", "localhost:1",
            "key.deserializer", ByteArrayDeserializer.class, "value.deserializer", ByteArrayDeserializer.class,
            "queued.max.messages.kbytes", "480", "receive.message.max.bytes", "1000000")));

    @Test
    void theQueueIsDividedAmongTheBrokers() {
        assertThat(memory.requestBytes(24)).isEqualTo(10 << 10);
    }

    @Test
    void anAnswerWaitsWhileOthersFillTheQueue() {
        assertThat(memory.tryAllocate(400 << 10)).isNotNull();
        assertThat(memory.tryAllocate(900 << 10)).isNull();
        assertThat(memory.mayAsk()).isFalse();

        memory.recount(0);
        memory.askAgain();
        assertThat(memory.tryAllocate(900 << 10)).as("alone, it may be larger than the queue").isNotNull();
    }

    @Test
    void anAnswerBeyondTheLimitNamesTheSetting() {
        assertThatThrownBy(() -> memory.tryAllocate(1_000_001)).isInstanceOf(KafkaException.class);
        assertThat(memory.takeTooLong()).contains("1000001", "receive_message_max_bytes", "ws_dfat=true");
    }
}
