package io.millrace.storage.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.medium.IncomingFile;
import io.millrace.storage.part.PartSpec;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.rocks.StoreOptions;
import io.millrace.values.column.LongColumnBuilder;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Parts that come over the network, damaged at every place; none is taken in, and a good copy is. */
final class ReceivedPartsIT {
    private static final UUID TABLE = new UUID(11, 12);
    private static final Schema SCHEMA = new Schema(List.of(new Field("n", NumberType.UINT64)));
    private static final TableLayout LAYOUT = TableLayout.of(SCHEMA, List.of("n"));
    private static final int ROWS = 20_000;

    @TempDir
    private Path originDirectory;

    @TempDir
    private Path directory;

    private PartStore origin;
    private PartStore store;
    private PartFact fact;
    private byte[] bytes;

    @BeforeEach
    void writeThePart() throws IOException {
        origin = PartStore.open(originDirectory, StoreOptions.DEFAULT);
        store = PartStore.open(directory, StoreOptions.DEFAULT);
        LongColumnBuilder values = new LongColumnBuilder(ROWS);
        new Random(3).longs(ROWS).forEach(values::append);
        Block block = new Block(SCHEMA, List.of(values.build()), ROWS);
        try (Preparation preparation = origin.begin("token")) {
            var _ = preparation.write(new PartSpec(new PartId(7, 1), TABLE, "all", LAYOUT, 0, List.of()), block,
                    SortKey.of(block, List.of("n")), null, ROWS);
            StoredPart part = preparation.ingest().getFirst();
            fact = part.fact();
            bytes = Files.readAllBytes(part.file().orElseThrow());
        }
    }

    @AfterEach
    void close() {
        store.close();
        origin.close();
    }

    private void receive(byte[] whole, int from, int end) {
        try (IncomingFile file = store.receive(fact.partId())) {
            assertThat(file.sizeBytes()).isEqualTo(from);
            for (int at = from; at < end; at += 30_000) {
                file.append(whole, at, Math.min(30_000, end - at));
            }
            file.force();
        }
    }

    private Path received() {
        return directory.resolve("tmp").resolve(fact.partId() + ".sst");
    }

    private byte[] flipped(int at) {
        byte[] damaged = bytes.clone();
        damaged[at] ^= 1;
        return damaged;
    }

    private void isRefused() {
        assertThatThrownBy(() -> store.importPart(TABLE, fact)).isInstanceOf(CorruptionException.class)
                .hasMessageContaining("checksum");
        assertThat(received()).doesNotExist();
    }

    private void isTakenIn() {
        StoredPart part = store.importPart(TABLE, fact);
        part.newReader().verify();
        assertThat(part.file().orElseThrow()).hasBinaryContent(bytes);
        assertThat(received()).doesNotExist();
    }

    @Test
    void aByteThatChangedOnTheWayIsNoticedWhereverItIs() {
        Random random = new Random(5);
        for (int round = 0; round < 40; round++) {
            receive(flipped(random.nextInt(bytes.length)), 0, bytes.length);
            isRefused();
        }
        receive(flipped(bytes.length - 1), 0, bytes.length);
        isRefused();
        receive(bytes, 0, bytes.length);
        isTakenIn();
    }

    @Test
    void ofATransferThatWasResumedTheFirstHalfIsComparedToo() {
        receive(flipped(100), 0, bytes.length / 2);
        receive(bytes, bytes.length / 2, bytes.length);
        isRefused();
        receive(bytes, 0, bytes.length / 2);
        receive(bytes, bytes.length / 2, bytes.length);
        isTakenIn();
    }

    @Test
    void aFileThatTheDiskChangesAfterItCameIsNoticedByItsBlocks() throws IOException {
        Random random = new Random(6);
        for (int round = 0; round < 40; round++) {
            receive(bytes, 0, bytes.length);
            Files.write(received(), flipped(random.nextInt(bytes.length * 9 / 10)));
            assertThatThrownBy(() -> store.importPart(TABLE, fact)).isInstanceOf(CorruptionException.class);
        }
        receive(bytes, 0, bytes.length);
        Files.write(received(), java.util.Arrays.copyOf(bytes, bytes.length - 1));
        isRefused();
        receive(bytes, 0, bytes.length);
        isTakenIn();
    }

    @Test
    void aFileThatIsTooShortOrTooLongIsRefused() {
        receive(bytes, 0, bytes.length - 1);
        isRefused();
        receive(java.util.Arrays.copyOf(bytes, bytes.length + 1), 0, bytes.length + 1);
        isRefused();
        assertThat(store.records()).isEmpty();
    }
}
