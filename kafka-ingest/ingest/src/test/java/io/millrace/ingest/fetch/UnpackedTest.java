package io.millrace.ingest.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.junit.jupiter.api.Test;

final class UnpackedTest {
    private final List<Long> asked = new ArrayList<>();
    private final Unpacked unpacked = new Unpacked(asked::add);
    private final MemoryRecords records = MemoryRecords.withRecords(Compression.gzip().build(),
            new SimpleRecord(new byte[1 << 20]));

    @Test
    void asksBeforeItGrows() throws IOException {
        assertThat(unpacked.unpack((DefaultRecordBatch) records.firstBatch())).isTrue();
        assertThat(asked).isSorted().last().isEqualTo((long) unpacked.bytes().length);
    }

    @Test
    void refusesARecordThatClaimsTwoGigabytes() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        byte[] header = new byte[DefaultRecordBatch.RECORD_BATCH_OVERHEAD];
        records.buffer().get(header);
        bytes.write(header);
        try (DataOutputStream out = new DataOutputStream(new GZIPOutputStream(bytes))) {
            ByteUtils.writeVarint(2_000_000_000, out);
        }
        ByteBuffer batch = ByteBuffer.wrap(bytes.toByteArray())
                .putInt(Long.BYTES, bytes.size() - Long.BYTES - Integer.BYTES);

        assertThatThrownBy(
                () -> unpacked.admitRecords((DefaultRecordBatch) MemoryRecords.readableRecords(batch).firstBatch(), 1))
                .isInstanceOf(RecordTooLargeException.class)
                .hasMessageContaining("MILLRACE_HEAP");
        assertThat(asked).isEmpty();
    }

    @Test
    void theShortcutForZstdGivesWhatKafkasStreamGivesOrDeclines() throws IOException {
        Random random = new Random(2);
        for (int round = 0; round < 300; round++) {
            byte[] value = new byte[1 + random.nextInt(200_000)];
            random.ints(value.length / 20, 0, value.length).forEach(at -> value[at] = (byte) at);
            MemoryRecords zstd = MemoryRecords.withRecords(Compression.zstd().build(), new SimpleRecord(value));
            DefaultRecordBatch batch = (DefaultRecordBatch) zstd.firstBatch();
            byte[] source = zstd.buffer().array();
            int from = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;
            if (unpacked.bytes().length < value.length) {
                assertThat(unpacked.tryUnpackZstd(source, from, batch.sizeInBytes())).as("without room").isFalse();
            }
            assertThat(unpacked.unpack(batch)).isTrue();
            byte[] expected = Arrays.copyOf(unpacked.bytes(), unpacked.length());
            assertThat(unpacked.tryUnpackZstd(source, from, random.nextInt(from + 1, batch.sizeInBytes()))).isFalse();
            Arrays.fill(unpacked.bytes(), (byte) 1);
            assertThat(unpacked.tryUnpackZstd(source, from, batch.sizeInBytes())).isTrue();
            assertThat(Arrays.copyOf(unpacked.bytes(), unpacked.length())).isEqualTo(expected);
        }
    }

    @Test
    void theShortcutForLz4GivesWhatKafkasStreamGivesOrDeclines() throws IOException {
        Random random = new Random(1);
        for (int round = 0; round < 300; round++) {
            byte[] value = new byte[1000 + random.nextInt(200_000)];
            random.ints(value.length / 20, 0, value.length).forEach(at -> value[at] = (byte) at);
            MemoryRecords lz4 = MemoryRecords.withRecords(Compression.lz4().build(), new SimpleRecord(value));
            DefaultRecordBatch batch = (DefaultRecordBatch) lz4.firstBatch();
            assertThat(unpacked.unpack(batch)).isTrue(); // makes room
            byte[] source = lz4.buffer().array();
            int from = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;
            assertThat(unpacked.tryUnpackLz4(source, from, random.nextInt(from, batch.sizeInBytes()))).isFalse();
            boolean isDamaged = round % 2 == 1;
            if (isDamaged) {
                source[random.nextInt(from,
                        random.nextBoolean() ? from + 11 : batch.sizeInBytes())] ^= (byte) (1 << random.nextInt(8));
            }
            Arrays.fill(unpacked.bytes(), (byte) 1);
            if (unpacked.tryUnpackLz4(source, from, batch.sizeInBytes())) {
                byte[] quick = Arrays.copyOf(unpacked.bytes(), unpacked.length());
                assertThat(unpacked.unpack(batch)).isTrue();
                assertThat(quick).isEqualTo(Arrays.copyOf(unpacked.bytes(), unpacked.length()));
            } else {
                assertThat(isDamaged).as("round %d", round).isTrue();
            }
        }
    }
}
