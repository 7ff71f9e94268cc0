package io.millrace.database.table.projection;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.log.PartId;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.insert.TableFixture;
import io.millrace.database.table.mergetree.MergeTreeDefinition;
import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.execution.SelectResult;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.syntax.Expression;
import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import io.millrace.storage.part.ChunkDecoder;
import io.millrace.storage.part.IndexDirectory;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.PartScratch;
import io.millrace.storage.part.PartSpec;
import io.millrace.storage.part.PartWriter;
import io.millrace.storage.part.ProjectionManifest;
import io.millrace.storage.part.ProjectionRecipe;
import io.millrace.storage.part.ProjectionRows;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.part.TableLayout;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import java.io.IOException;
import java.io.InputStream;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class CompiledProjectionTest {

    private static final String COLUMNS = "SELECT toUInt32(number) AS k, concat('s', toString(number * 7 % 3)) AS s, nullIf(toInt8(number % 4), 0) AS n";
    private static final TableLayout LAYOUT = layout("""
            k UInt32, s String, n Nullable(Int8),
            PROJECTION grouped (SELECT count(), sum(n), uniq(k), uniq(s), median(k), quantileTDigest(k), topK(1)(n),
                countIf(n IN (1, 2)) GROUP BY upper(s)),
            PROJECTION sorted (SELECT k WHERE k > 2 ORDER BY s, n)""");

    /** The chunks of a part that are not its columns, by id and number. */
    private record Chunks(Map<List<Integer>, byte[]> all) {
        byte[] get(int id, int number) {
            return Objects.requireNonNull(all.get(List.of(id, number)));
        }

        ProjectionRows rows(ProjectionRecipe projection) {
            return new ProjectionRows(
                    IndexDirectory.decode(get(IndexDirectory.COLUMN_ID, 0)).find(projection).orElseThrow(),
                    (entry, number) -> get(entry.columnId(), number));
        }
    }

    private static TableLayout layout(String elements) {
        TableEntry table = Catalogs
                .table(Catalogs.after("CREATE TABLE t (" + elements + ") ENGINE = MergeTree ORDER BY tuple()"), "t");
        return CompiledProjection.addAll(table,
                MergeTreeDefinition.of(table, new Macros(Map.of("shard", "1", "replica", "n1"))).layout(), false,
                TableFixture.CONTEXTS);
    }

    private static Block select(String query) {
        List<Block> blocks = new ArrayList<>();
        try (SelectResult rows = SelectExecutor.execute(
                ((Expression.Subquery) SqlParser.parseExpression("(" + query + ")")).query(),
                TableFixture.CONTEXTS.get(), new TableFixture(Catalog.EMPTY))) {
            for (Block block = rows.next(); block != null; block = rows.next()) {
                blocks.add(block);
            }
        }
        return Columns.concat(blocks);
    }

    /** Id, number and bytes of each chunk. */
    private static byte[] write(TableLayout layout, Block rows) {
        return write(layout, rows, Allowance.unlimited());
    }

    private static byte[] write(TableLayout layout, Block rows, Allowance pieceMemory) {
        PartScratch scratch = new PartScratch();
        scratch.holdPiecesIn(pieceMemory);
        ByteWriter out = new ByteWriter(1024);
        PartWriter.write(new PartSpec(new PartId(1, 2), new UUID(3, 4), "all", layout, 0, List.of()), rows,
                SortKey.NONE,
                (key, value, length) -> {
                    int id = PartLayout.columnOf(key);
                    if (id >= 0xF000 && id != PartLayout.MANIFEST_COLUMN_ID) {
                        out.u16(id);
                        out.i32(java.nio.ByteBuffer.wrap(key).getInt(18));
                        out.sized(Arrays.copyOf(value, length));
                    }
                }, scratch);
        return out.copyBytes();
    }

    private static Chunks read(byte[] bytes) {
        Map<List<Integer>, byte[]> all = new HashMap<>();
        for (ByteReader in = new ByteReader(bytes); in.remaining() > 0;) {
            all.put(List.of(in.u16(), in.i32()), in.sized());
        }
        return new Chunks(all);
    }

    private static List<String> texts(DataType type, Column values) {
        return IntStream.range(0, values.rowCount()).mapToObj(row -> {
            ByteSink out = new ByteSink(16);
            type.newWriter(FormatSettings.defaults(ZoneOffset.UTC)).quoted(Columns.full(values), row, out);
            return out.copyString();
        }).toList();
    }

    /** The first granule of each column. */
    private static List<String> columns(ProjectionRows rows, List<Field> fields) {
        return fields.stream()
                .map(field -> String.join(" ", texts(field.type(), rows.read(field, 0, new ChunkDecoder()))))
                .toList();
    }

    /** Other fingerprints would retire what parts have stored, and other states would give wrong answers. */
    @Test
    void storedProjectionsAreFoundAndRead() throws IOException {
        Chunks golden;
        try (InputStream in = CompiledProjectionTest.class.getResourceAsStream("/golden/projections-v1.bin")) {
            golden = read(in.readAllBytes());
        }
        for (Chunks chunks : List.of(golden, read(write(LAYOUT, select(COLUMNS + " FROM numbers(10)"))))) {
            ProjectionRecipe sorted = LAYOUT.projections().getLast();
            assertThat(columns(chunks.rows(sorted), sorted.schema().fields())).containsExactly(
                    "'s0' 's0' 's0' 's1' 's1' 's2' 's2'", "1 2 3 3 NULL 1 NULL", "9 6 3 7 4 5 8");
            assertThat(answers(chunks)).containsExactly("'S0' 'S1' 'S2'", "4 3 3", "6 4 3", "4 3 3", "1 1 1", "4.5 4 5",
                    "[3] [1] [2]", "2 1 2");
        }
    }

    private static List<String> answers(Chunks chunks) {
        CompiledProjection grouped = (CompiledProjection) LAYOUT.projections().getFirst();
        ProjectionRows rows = chunks.rows(grouped);
        List<Field> fields = grouped.schema().fields();
        List<String> answers = new ArrayList<>(columns(rows, fields.subList(0, 1)));
        for (AggregateCall call : grouped.query().calls()) {
            Accumulator states = call.function().newAccumulator();
            states.addStates(Columns.full(rows.read(fields.get(answers.size()), 0, new ChunkDecoder())),
                    new int[] {0, 1, 2}, 3, 3);
            answers.add(String.join(" ", texts(call.function().type(), states.result(3))));
        }
        return answers;
    }

    @Test
    void piecesEndEarlyWhenOtherWritersHaveTheMemory() {
        TableLayout layout = layout("k UInt32, pad String, PROJECTION p (SELECT * ORDER BY k)");
        Block block = select(
                "SELECT toUInt32(number) AS k, concat(repeat('x', 200), toString(k)) AS pad FROM numbers(20000)");
        Allowance memory = new Allowance(new MemoryBudget(3 << 20), 0, 0, false);

        assertThat(read(write(layout, block, memory)).rows(layout.projections().getFirst()).manifest().pieceRows())
                .containsExactly(2 * PartLayout.GRANULE_ROWS, 20_000 - 2 * PartLayout.GRANULE_ROWS);
        assertThat(memory.peakBytes()).isPositive();
        assertThat(memory.recentBytes()).isZero();
    }

    @Test
    void largeStatesEndAPieceWithinAGranule() {
        TableLayout layout = layout("k UInt32, PROJECTION p (SELECT sumResample(0, 1000, 1)(k, k) GROUP BY k)");
        Block block = select("SELECT toUInt32(number) AS k FROM numbers(3000)");

        ProjectionManifest written = read(write(layout, block)).rows(layout.projections().getFirst()).manifest();
        assertThat(written.pieceRows()).hasSizeGreaterThan(1);
        assertThat(written.rowCount()).isEqualTo(3000);
    }

    @Test
    void aLargePartIsSortedInPiecesWithBoundsForEachGranule() {
        TableLayout layout = layout("k UInt32, pad String, PROJECTION p (SELECT * ORDER BY k)");
        int rowCount = 3 * PartLayout.GRANULE_ROWS + 5;
        Block block = select("SELECT toUInt32(" + rowCount
                + " - number) AS k, concat(repeat('x', 1100), toString(k)) AS pad FROM numbers(" + rowCount + ")");
        ProjectionRecipe projection = layout.projections().getFirst();
        ProjectionRows rows = read(write(layout, block)).rows(projection);
        Field key = projection.schema().field(0);
        Field pad = projection.schema().field(1);
        ChunkDecoder decoder = new ChunkDecoder();

        assertThat(rows.manifest().pieceRows()).containsExactly(2 * PartLayout.GRANULE_ROWS,
                PartLayout.GRANULE_ROWS + 5);
        List<String> least = texts(key.type(), rows.readBounds(key, false, decoder).orElseThrow());
        List<String> greatest = texts(key.type(), rows.readBounds(key, true, decoder).orElseThrow());
        assertThat(least).hasSize(13).startsWith("8198").endsWith("8193");
        for (int granule = 0; granule < least.size(); granule++) {
            assertThat(texts(key.type(), rows.read(key, granule, decoder))).isEqualTo(
                    IntStream.rangeClosed(Integer.parseInt(least.get(granule)), Integer.parseInt(greatest.get(granule)))
                            .mapToObj(Integer::toString)
                            .toList());
            assertThat(texts(pad.type(), rows.read(pad, granule, decoder).slice(0, 1)).getFirst())
                    .endsWith("x" + least.get(granule) + "'");
        }
    }
}
