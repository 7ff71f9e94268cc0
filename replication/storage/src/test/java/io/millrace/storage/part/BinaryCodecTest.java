package io.millrace.storage.part;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.Stored;
import io.millrace.coordination.failure.CorruptionException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class BinaryCodecTest {
    private sealed interface Message {
        @Stored(tag = 1)
        record Ping(boolean isFirst) implements Message {}

        @Stored(tag = 7)
        record Report(String node, Optional<UUID> table, List<Long> offsets, Map<String, Double> lags, int count)
                implements
                    Message {}
    }

    private static final BinaryCodec<Message> CODEC = BinaryCodec.of(Message.class).withVersion(3);

    @Test
    void bytesFollowTheComponents() {
        assertThat(HexFormat.of()
                .formatHex(CODEC.encode(new Message.Report("n", Optional.empty(), List.of(5L), Map.of(), 2))))
                .isEqualTo("03" + "07" + "010000006e" + "00" + "010000000500000000000000" + "00000000" + "02000000");
        assertThatThrownBy(() -> CODEC.decode(new byte[] {4, 1, 0})).hasMessageContaining("version 4");
        assertThatThrownBy(() -> CODEC.decode(new byte[] {3, 9})).isInstanceOf(CorruptionException.class);
    }

    @Test
    void randomValuesComeBackInBothEncodingsAndEveryTruncationIsCorruption() {
        JsonCodec<Message> json = JsonCodec.of("message", 1, Message.class);
        Random random = new Random(49);
        for (int round = 0; round < 200; round++) {
            Map<String, Double> lags = new HashMap<>();
            random.doubles(random.nextInt(4)).forEach(lag -> lags.put(text(random), lag));
            Message message = random.nextInt(5) == 0 ? new Message.Ping(random.nextBoolean())
                    : new Message.Report(text(random),
                            Optional.of(new UUID(random.nextLong(), random.nextLong()))
                                    .filter(_ -> random.nextBoolean()),
                            random.longs(random.nextInt(4)).boxed().toList(), lags, random.nextInt());
            byte[] bytes = CODEC.encode(message);
            assertThat(CODEC.decode(bytes)).isEqualTo(message);
            assertThat(json.decode(json.encode(message))).isEqualTo(message);
            byte[] cut = Arrays.copyOf(bytes, random.nextInt(bytes.length));
            assertThatThrownBy(() -> CODEC.decode(cut)).isInstanceOf(CorruptionException.class);
        }
    }

    private static String text(Random random) {
        int[] points = random.ints(random.nextInt(5), 0, 0x900).toArray();
        return new String(points, 0, points.length);
    }
}
