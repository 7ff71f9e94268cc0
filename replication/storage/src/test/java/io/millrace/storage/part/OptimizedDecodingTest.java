package io.millrace.storage.part;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Decodes the numbers of small parts until the optimizing compiler has taken over, which the other tests run without. Its code depends on
 * all that a JVM has run, so each seed gets a new one. These seeds show the fault that {@code ArrayBytes} avoids.
 */
final class OptimizedDecodingTest {
    private static final int COLUMNS = 6_000;
    private static final int PARTS = 12_000;

    @ParameterizedTest
    @ValueSource(ints = {8, 14, 15})
    void numbersStayTheSame(int seed) throws Exception {
        Process jvm = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xbatch",
                "-XX:+UseSerialGC", "-cp", System.getProperty("java.class.path"), getClass().getName(), "" + seed)
                .redirectErrorStream(true)
                .start();
        String output = new String(jvm.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(jvm.waitFor()).as(output).isZero();
    }

    public static void main(String[] args) {
        Random random = new Random(Long.parseLong(args[0]));
        List<long[]> columns = Stream.generate(() -> column(random)).limit(COLUMNS).toList();
        List<byte[]> chunks = columns.stream().map(OptimizedDecodingTest::encoded).toList();
        for (int part = 0; part < PARTS; part++) {
            IntDecoder decoder = new IntDecoder();
            for (int i = 0; i < 4; i++) {
                int chosen = random.nextInt(COLUMNS);
                long[] values = columns.get(chosen);
                long[] decoded = decoder.longs(new ByteReader(chunks.get(chosen)), values.length);
                if (!Arrays.equals(decoded, values)) {
                    throw new AssertionError(
                            "part " + part + ": " + Arrays.toString(values) + " became " + Arrays.toString(decoded));
                }
            }
        }
    }

    private static byte[] encoded(long[] values) {
        ByteWriter out = new ByteWriter(64);
        new IntCodec().encode(values, values.length, Long.BYTES, out);
        return out.copyBytes();
    }

    /** The topic partitions, the offsets or the ids of a small block. */
    private static long[] column(Random random) {
        int rowCount = 40 + random.nextInt(60);
        int runCount = 2 + random.nextInt(2);
        int first = 2 * random.nextInt(3);
        LongUnaryOperator run = row -> (row + 3) * runCount / (rowCount + 3);
        LongUnaryOperator value = switch (random.nextInt(3)) {
            case 0 -> row -> first + (1L << run.applyAsLong(row)) - 1;
            case 1 -> row -> 1000 + row - 57 * run.applyAsLong(row);
            default -> row -> 5000 + row * 3 + random.nextInt(3);
        };
        return LongStream.range(0, rowCount).map(value).toArray();
    }
}
