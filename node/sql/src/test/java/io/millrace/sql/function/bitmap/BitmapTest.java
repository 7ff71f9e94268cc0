package io.millrace.sql.function.bitmap;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.text.ByteSink;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.number.NumberType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class BitmapTest {
    private static final List<BitmapType> TYPES = Stream
            .of(NumberType.INT8, NumberType.UINT16, NumberType.INT32, NumberType.UINT32, NumberType.INT64)
            .map(BitmapType::new)
            .toList();

    private final Random random = new Random(26);

    /** Single values and runs, around the places where a container, a bucket or the sign changes. */
    private List<Long> someMembers(BitmapType type) {
        long[] edges = {0, 1L << 16, 1L << 31, 1L << 32, Long.MIN_VALUE};
        List<Long> members = new ArrayList<>();
        for (int runs = random.nextInt(8); runs > 0; runs--) {
            long first = edges[random.nextInt(edges.length)] + random.nextInt(-40, 40);
            LongStream.range(0, random.nextBoolean() ? 1 : random.nextInt(50))
                    .forEach(i -> members.add(type.member(first + i)));
        }
        return members;
    }

    private static Bitmap bitmap(List<Long> members) {
        return Bitmap.of(members.stream().mapToLong(member -> member));
    }

    private static List<Long> sorted(Stream<Long> members) {
        return members.distinct().sorted(Long::compareUnsigned).toList();
    }

    private static byte[] bytes(BitmapType type, Bitmap bitmap) {
        ByteSink out = new ByteSink(0);
        type.write(bitmap, out);
        return out.copyBytes();
    }

    /** The members after a trip through the bytes. */
    private static List<Long> stored(BitmapType type, Bitmap bitmap) {
        return sorted(type.readChecked(ByteBuffer.wrap(bytes(type, bitmap))).members().boxed());
    }

    @Test
    void behavesLikeASetAlsoAfterItIsStored() {
        for (int round = 0; round < 200; round++) {
            BitmapType type = TYPES.get(round % TYPES.size());
            List<Long> a = someMembers(type);
            List<Long> b = someMembers(type);
            Bitmap first = type.readChecked(ByteBuffer.wrap(bytes(type, bitmap(a))));
            Bitmap second = bitmap(b);
            Function<BiConsumer<Bitmap, Bitmap>, List<Long>> after = operation -> {
                Bitmap result = first.copy();
                operation.accept(result, second);
                return stored(type, result);
            };
            List<Long> all = sorted(Stream.concat(a.stream(), b.stream()));
            List<Long> common = sorted(a.stream().filter(b::contains));
            assertThat(after.apply(Bitmap::or)).isEqualTo(all);
            assertThat(after.apply(Bitmap::and)).isEqualTo(common);
            assertThat(after.apply(Bitmap::xor)).isEqualTo(sorted(all.stream().filter(each -> !common.contains(each))));
            assertThat(after.apply(Bitmap::andNot)).isEqualTo(sorted(a.stream().filter(each -> !b.contains(each))));
            assertThat(first.commonCount(second)).isEqualTo(common.size());
            assertThat(stored(type, second)).isEqualTo(sorted(b.stream()));
            int skipped = random.nextInt(40);
            int count = random.nextInt(60);
            assertThat(stored(type, first.part(skipped, count)))
                    .isEqualTo(sorted(first.members().skip(skipped).limit(count).boxed()));
            if (!all.isEmpty()) {
                long from = all.get(random.nextInt(all.size()));
                long to = all.get(random.nextInt(all.size()));
                assertThat(stored(type, first.between(from, to))).isEqualTo(sorted(a.stream()
                        .filter(each -> Long.compareUnsigned(from, each) <= 0 && Long.compareUnsigned(each, to) <= 0)));
            }
        }
    }

    @Test
    void damagedBytesAreRefusedOrAreASet() {
        int refused = 0;
        for (int round = 0; round < 1000; round++) {
            BitmapType type = TYPES.get(round % TYPES.size());
            byte[] bytes = bytes(type, bitmap(someMembers(type)));
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            try {
                Bitmap read = type.readChecked(ByteBuffer.wrap(bytes)).part(0, 300);
                assertThat(stored(type, read)).hasSize((int) read.size()).allMatch(each -> type.member(each) == each);
            } catch (ParseFailure e) {
                refused++;
            }
        }
        assertThat(refused).isBetween(100, 900);
    }
}
