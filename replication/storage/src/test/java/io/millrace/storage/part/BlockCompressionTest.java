package io.millrace.storage.part;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.Zstd;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class BlockCompressionTest {
    @Test
    void aUsedContextOfZstdWritesWhatANewOneWrites() {
        Random random = new Random(90);
        for (int round = 0; round < 100; round++) {
            byte[] block = new byte[1 + random.nextInt(1 << random.nextInt(19))];
            random.ints(block.length / 5, 0, block.length).forEach(at -> block[at] = (byte) (at % 7));
            int level = 1 + random.nextInt(4);
            byte[] out = new byte[BlockCompression.maxLength(block.length)];
            int size = BlockCompression.compress(
                    new ColumnCodec(ColumnCodec.Transform.NONE, ColumnCodec.Compression.ZSTD, level), block, 0,
                    block.length, out, 0);
            assertThat(Arrays.copyOf(out, size)).isEqualTo(Zstd.compress(block, level));
        }
    }
}
