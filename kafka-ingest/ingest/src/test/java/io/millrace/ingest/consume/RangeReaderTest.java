package io.millrace.ingest.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.SourceRange;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.ingest.settings.SettingValue;
import io.millrace.ingest.source.RangeClient;
import io.millrace.ingest.source.TopicIds;
import io.millrace.storage.partrepair.NotReplayableException;
import io.millrace.values.column.LongColumn;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

final class RangeReaderTest {
    private static final TopicIds SAME_TOPIC = _ -> Optional.of("id");
    private static final List<SourceRange> RANGE = List.of(new SourceRange("id", "t", 0, 5, 8));

    private final MockConsumer<ByteBuffer, ByteBuffer> client = new MockConsumer<>("none");

    private Block read(String errorMode, TopicIds topics, List<SourceRange> ranges) {
        KafkaTableSettings settings = KafkaTableSettings.parse(
                Stream.of("broker:1", "t", "g", "CSV").map(SettingValue::string).toList(),
                Map.of("kafka_handle_error_mode", SettingValue.string(errorMode)),
                KafkaTableSettings.SessionDefaults.CLICKHOUSE);
        return new RangeReader(settings, "queue", new Schema(List.of(new Field("a", NumberType.UINT64))),
                Set.of("a", "_offset"),
                FormatSettings.defaults(ZoneOffset.UTC), Duration.ofSeconds(1))
                .read(new RangeClient(_ -> client), topics, ranges);
    }

    private void deliver(int partition, long firstOffset, String... values) {
        client.schedulePollTask(() -> IntStream.range(0, values.length)
                .forEach(i -> client.addRecord(
                        new ConsumerRecord<>("t", partition, firstOffset + i, null,
                                ByteBuffer.wrap(values[i].getBytes(StandardCharsets.UTF_8))))));
    }

    private static long[] values(Block block, String column) {
        return IntStream.range(0, block.rowCount()).mapToLong(((LongColumn) block.column(column))::valueAt).toArray();
    }

    @Test
    void readsExactlyTheRangesInTheOrderOfABlock() {
        deliver(0, 5, "1", "broken", "2\n3", "99");
        deliver(1, 0, "4", "99");
        Block block = read("default", SAME_TOPIC, List.of(new SourceRange("id", "t", 1, 0, 1), RANGE.getFirst()));
        assertThat(values(block, "a")).containsExactly(1, 2, 3, 4);
        assertThat(values(block, "_offset")).containsExactly(5, 7, 7, 0);
    }

    @Test
    void aBrokenMessageIsARowInStreamMode() {
        deliver(0, 5, "1", "broken", "2");
        assertThat(values(read("stream", SAME_TOPIC, RANGE), "a")).containsExactly(1, 0, 2);
    }

    @Test
    void aSilentBrokerIsNoLoss() {
        deliver(0, 5, "1");
        assertThatThrownBy(() -> read("default", SAME_TOPIC, RANGE)).isInstanceOf(RetriableException.class);
    }

    @Test
    void expiredMessagesAndRecreatedTopicsAreGone() {
        assertThatThrownBy(() -> read("default", _ -> Optional.of("other"), RANGE))
                .isInstanceOf(NotReplayableException.class);
        client.updateBeginningOffsets(Map.of(new TopicPartition("t", 0), 6L));
        deliver(0, 6, "1", "2");
        assertThatThrownBy(() -> read("default", SAME_TOPIC, RANGE)).isInstanceOf(NotReplayableException.class);
    }
}
