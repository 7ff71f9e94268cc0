package io.millrace.storage.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.SourceRange;
import io.millrace.storage.part.FileHash;
import io.millrace.storage.part.GoldenFile;
import io.millrace.storage.part.IndexDirectory;
import io.millrace.storage.part.PartSpec;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.rocks.StoreOptions;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.ColumnFixtures;
import io.millrace.values.column.ColumnFixtures.Draw;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.ValueText;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreFormatIT {
    private static final UUID TABLE = new UUID(21, 22);

    @TempDir
    private Path directory;

    private static Path receivePath(Path directory, PartId part) {
        return directory.resolve("tmp").resolve(part + ".sst");
    }

    @Test
    void partRecordOfVersionOneStaysReadableAndTheSame() throws Exception {
        PartFact fact = new PartFact(new PartId(1, 2), "202511", 3, 4, new ContentChecksum(5, 6), "hash", 7, 8, 9, 10,
                List.of(
                        new SourceRange("id", "topic", 11, 12, 13)));
        PartRecord record = new PartRecord(TABLE, fact, PartState.LOCAL, "token", "origin", 14);
        PartRecord standIn = record.withState(PartState.STAND_IN, 15).withLineage(record.lineage() + 16);
        GoldenFile.check("part-record-2.bin", standIn.encode());
        assertThat(PartRecord.decode(GoldenFile.read("part-record-2.bin"))).isEqualTo(standIn);
        GoldenFile.check("part-record-1.bin", record.encode());
        assertThat(PartRecord.decode(GoldenFile.read("part-record-1.bin"))).isEqualTo(record);
        PartRecord cold = new PartRecord(TABLE, fact.placed(Optional.of(new ColdPlace("s3", "c0ffee/t/"))),
                PartState.LOCAL, "token", "origin", 14).advancedTo(20);
        GoldenFile.check("part-record-4.bin", cold.encode());
        assertThat(PartRecord.decode(GoldenFile.read("part-record-4.bin"))).isEqualTo(cold);
    }

    @Test
    void aKeptTailOfVersionOneStaysReadableAndTheSame() throws Exception {
        byte[] tail = {1, 2, 3};
        GoldenFile.check("kept-tail-1.bin", KeptTails.encode(tail));
        assertThat(KeptTails.decode(GoldenFile.read("kept-tail-1.bin"))).isEqualTo(tail);
    }

    /** The file itself is RocksDB's and has its own times in it; what counts is that it can be taken in and read. */
    @Test
    void aPartFileOfVersionOneStaysReadable() throws Exception {
        Random random = new Random(5);
        Schema schema = new Schema(List.of(new Field("n", NumberType.UINT64), new Field("s", StringType.STRING)));
        Block block = new Block(schema, List.of(ColumnFixtures.column(NumberType.UINT64, 500, Draw.GROWING, random),
                ColumnFixtures.column(StringType.STRING, 500, Draw.FEW, random)), 500);
        checkGoldenPart("part-1", block);
    }

    @Test
    void aPartWithJsonAndDynamicStaysReadable() throws Exception {
        Schema schema = new Schema(List.of(new Field("n", NumberType.UINT64),
                new Field("v", DataTypes.parse("Tuple(JSON(t.u UInt8, l LowCardinality(String), SKIP x), Dynamic)"))));
        List<String> rows = List.of("('{}', NULL)", "('{\"t\":{\"u\":7,\"v\":-1.5},\"l\":\"a\",\"x\":1}', [1, NULL])",
                "('{\"r\":[{\"b\":[true,{}]}],\"d\":\"2020-01-02\",\"l\":\"\",\"s\":\"" + "s".repeat(200)
                        + "\"}', '2020-01-02 03:04:05.6')");
        checkGoldenPart("json-part-1", schema, rows);
    }

    @Test
    void aPartWithAVariantStaysReadable() throws Exception {
        Schema schema = new Schema(List.of(new Field("n", NumberType.UINT64),
                new Field("v", DataTypes.parse("Variant(UInt8, LowCardinality(String), Array(Variant(Date, Bool)))"))));
        checkGoldenPart("variant-part-1", schema, List.of("NULL", "7", "x", "[true,NULL,'2020-01-02']"));
    }

    @Test
    void aPartWithTimesOfDayStaysReadable() throws Exception {
        Schema schema = new Schema(List.of(new Field("n", NumberType.UINT64),
                new Field("v", DataTypes.parse("Tuple(Time, Time64(6), Variant(Time, UInt8))"))));
        checkGoldenPart("time-part-1", schema,
                List.of("('08:15:00','-999:59:59.999999','23:00:01')", "('-00:00:01','00:00:00.000001',7)"));
    }

    private void checkGoldenPart(String name, Schema schema, List<String> rows) throws Exception {
        ValueText text = new ValueText(schema.field(1).type(), FormatSettings.defaults(ZoneOffset.UTC));
        ColumnBuilder values = text.type().newBuilder(500);
        for (int row = 0; row < 500; row++) {
            byte[] bytes = rows.get(row % rows.size()).getBytes(StandardCharsets.UTF_8);
            text.parse(bytes, 0, bytes.length, values);
        }
        checkGoldenPart(name, new Block(schema,
                List.of(ColumnFixtures.column(NumberType.UINT64, 500, Draw.GROWING, new Random(1)), values.build()),
                500));
    }

    private void checkGoldenPart(String name, Block block) throws Exception {
        Schema schema = block.schema();
        PartId id = new PartId(31, 32);
        try (PartStore store = PartStore.open(directory, StoreOptions.DEFAULT)) {
            if (Boolean.getBoolean("golden.write")) {
                try (Preparation preparation = store.begin("token")) {
                    preparation.write(
                            new PartSpec(id, TABLE, "all", TableLayout.of(schema, List.of("n")), 0, List.of()), block,
                            SortKey.of(block, List.of("n")), null, 500);
                    Files.createDirectories(Path.of("src/test/resources/golden"));
                    byte[] file = Files.readAllBytes(receivePath(directory, id));
                    Files.write(Path.of("src/test/resources/golden", name + ".sst"), file);
                    Files.writeString(Path.of("src/test/resources/golden", name + ".content"),
                            preparation.ingest()
                                    .getFirst()
                                    .fact()
                                    .contentChecksum()
                                    .toString());
                    return;
                }
            }
            byte[] golden = GoldenFile.read(name + ".sst");
            Path received = receivePath(directory, id);
            Files.write(received, golden);
            ContentChecksum content = ContentChecksum.parse(new String(GoldenFile.read(name + ".content"),
                    StandardCharsets.US_ASCII));
            PartFact fact = PartFact.inserted(id, "all", 500, golden.length, content, FileHash.of(received), 0,
                    List.of());
            StoredPart part = store.importPart(TABLE, fact);
            part.newReader().verify();
            part.doom();
            part.release();
            store.useSecondLayout(); // and once more, from the file itself
            Files.write(received, golden);
            StoredPart pending = store.importPart(TABLE, fact);
            assertThat(store.pending().count()).isEqualTo(1);
            pending.newReader().verify();
            assertThat(pending.readIndexes()).isEqualTo(IndexDirectory.EMPTY);
            store.pending().ingestDue(Duration.ZERO);
            part = pending;
            assertThat(ColumnFixtures.plainValues(part.newReader().read(0, 0)))
                    .isEqualTo(ColumnFixtures.plainValues(block.column(0)));
            assertThat(ColumnFixtures.plainValues(part.newReader().read(1, 0)))
                    .isEqualTo(ColumnFixtures.plainValues(block.column(1)));
        }
    }
}
