package io.millrace.ingest.produce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.Test;

final class PackedMessagesTest {
    private static Block pack(List<OutgoingMessage> messages) {
        PackedMessages packed = new PackedMessages();
        messages.forEach(packed::add);
        return packed.build();
    }

    private static byte[] bytes(Random random) {
        return Integer.toString(random.nextInt(100)).repeat(random.nextInt(1 << random.nextInt(14))).getBytes(UTF_8);
    }

    @Test
    void messagesComeBackWhereverTheRowsAreCut() {
        for (int seed = 0; seed < 10; seed++) {
            Random random = new Random(seed);
            List<OutgoingMessage> messages = Stream
                    .generate(() -> new OutgoingMessage(random.nextBoolean() ? null : bytes(random),
                            random.nextBoolean() ? null : bytes(random),
                            random.nextBoolean() ? null : (Long) random.nextLong(),
                            Stream.<Header> generate(() -> new RecordHeader("näme", bytes(random)))
                                    .limit(random.nextInt(3))
                                    .toList()))
                    .limit(seed * 50L)
                    .toList();
            Block packed = pack(messages);
            int cut = random.nextInt(messages.size() + 1);
            List<String> read = new ArrayList<>();
            for (Block piece : List.of(packed.slice(0, cut), packed.slice(cut, messages.size()))) {
                PackedMessages.unpack(piece, message -> read.add(MessageColumnsTest.describe(message)));
            }
            assertThat(read).as("seed %d", seed)
                    .isEqualTo(messages.stream().map(MessageColumnsTest::describe).toList());
        }
    }

    @Test
    void theFirstVersionOfABundleStaysReadable() throws IOException {
        try (InputStream golden = getClass().getResourceAsStream("bundle-1.hex")) {
            StringColumnBuilder bundle = new StringColumnBuilder(1);
            bundle.append(HexFormat.of().parseHex(new String(golden.readAllBytes(), UTF_8).replaceAll("\\s", "")));
            List<String> read = new ArrayList<>();
            PackedMessages.unpack(
                    new Block(new Schema(List.of(PackedMessages.SCHEMA.field(2))), List.of(bundle.build()), 1),
                    message -> read.add(MessageColumnsTest.describe(message)));
            assertThat(read).containsExactly("k 1000 [h=x] v", "null null [] null");
        }
    }

    @Test
    void messagesThatCannotFitTheTopicAreRefused() {
        Block packed = pack(List.of(new OutgoingMessage(null, new byte[2000], null, List.of())));
        Map<String, Object> producer = new HashMap<>(Map.of("max.request.size", 5000, "buffer.memory", 5000));
        assertThat(new TopicRules(3000, false, TimestampWindow.ANY).refusal("t", packed, producer)).isEmpty();
        assertThat(new TopicRules(3000, true, TimestampWindow.ANY).refusal("t", packed, producer).orElseThrow())
                .hasMessageContaining("need keys");
        assertThat(new TopicRules(2000, false, TimestampWindow.ANY).refusal("t", packed, producer).orElseThrow())
                .hasMessageContaining("max.message.bytes");
        producer.put("compression.type", "lz4");
        assertThat(new TopicRules(2000, false, TimestampWindow.ANY).refusal("t", packed, producer)).isEmpty();
        producer.put("max.request.size", 2000);
        assertThat(TopicRules.UNKNOWN.refusal("t", packed, producer).orElseThrow())
                .hasMessageContaining("message_max_bytes");
    }
}
