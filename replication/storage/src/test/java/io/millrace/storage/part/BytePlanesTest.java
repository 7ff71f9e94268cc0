package io.millrace.storage.part;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.storage.part.ColumnCodec.Transform;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BytePlanesTest {
    private static final Set<Transform> TRANSFORMS = EnumSet.complementOf(EnumSet.of(Transform.NONE));

    @Test
    void allBitPatternsComeBack() {
        Random random = new Random(1);
        for (Transform transform : TRANSFORMS) {
            for (int width : List.of(1, 2, 4, 8)) {
                long[] values = LongStream
                        .concat(LongStream.of(Long.MIN_VALUE, Long.MAX_VALUE, Long.MIN_VALUE, 0, -1), random.longs(500))
                        .map(value -> value >> (64 - 8 * width))
                        .toArray();
                byte[] bytes = BytePlanes.encode(transform, values, values.length, width);
                assertThat(decode(bytes, values.length, width)).as("%s of width %d", transform, width)
                        .isEqualTo(values);
                assertThatThrownBy(() -> decode(Arrays.copyOf(bytes, bytes.length - 1), values.length, width))
                        .isInstanceOf(CorruptionException.class);
            }
        }
    }

    private static long[] decode(byte[] bytes, int count, int width) {
        DataType type = DataTypes.parse("Int" + 8 * width);
        LongInput values = LongInput.of(new ChunkDecoder().decode(type, bytes, count), type);
        return IntStream.range(0, count).mapToLong(values::at).toArray();
    }

    @Test
    void theBytesStayAsTheyAre() throws IOException {
        String text = TRANSFORMS.stream()
                .map(transform -> transform + "\t"
                        + HexFormat.of().formatHex(BytePlanes.encode(transform, new long[] {256, 258, 260, -1}, 4, 2))
                        + "\n")
                .collect(Collectors.joining());
        GoldenFile.check("planes-1.tsv", text.getBytes(StandardCharsets.UTF_8));
    }
}
