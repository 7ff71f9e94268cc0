package io.millrace.jmh.stage;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.jmh.workload.Workload;
import io.millrace.storage.part.PartManifest;
import io.millrace.storage.part.PartScratch;
import io.millrace.storage.part.PartWriter;
import io.millrace.storage.part.SortKey;
import io.millrace.values.column.Column;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.DictionaryColumnBuilder;
import io.millrace.values.column.StringColumn;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import java.util.ArrayList;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/** The cost of columns alone, without parsing messages or writing files. Rows a second. */
@OperationsPerInvocation(Stages.BLOCK_ROWS)
@SuppressWarnings("NullAway.Init") // JMH calls open() first
public class ColumnBenchmark extends Throughput {
    private static final DataType LOW_CARDINALITY = DataTypes.parse("LowCardinality(String)");

    @Param({"github", "user"})
    public String events = "github";

    private Stages stages;
    private List<Block> blocks;
    /** For each block, the columns that {@link #dictionary} encodes. */
    private List<List<StringColumn>> repeating;
    private List<Block> inOrder;
    private final PartScratch scratch = new PartScratch();
    private int next;
    private long partNumber;

    @Setup
    public void open() {
        stages = new Stages(Workload.named(events));
        blocks = stages.decodeAll();
        repeating = blocks.stream().map(this::repeating).toList();
        inOrder = blocks.stream().map(stages::inOrder).toList();
        requireRows(builders().rowCount());
        requireRows(encode().rowCount());
        requireRows(dictionary().getFirst().rowCount());
    }

    private void requireRows(long rows) {
        if (rows != blocks.getFirst().rowCount()) {
            throw new IllegalStateException("rows=" + rows + " of " + blocks.getFirst().rowCount());
        }
    }

    /** The texts of LowCardinality columns as messages have them; user events have no such column, but one that might be. */
    private List<StringColumn> repeating(Block block) {
        return switch (stages.workload()) {
            case GITHUB -> block.columns()
                    .stream()
                    .filter(DictionaryColumn.class::isInstance)
                    .map(column -> (StringColumn) ((DictionaryColumn) column).copyFlat())
                    .toList();
            case USER -> List.of((StringColumn) block.column("Action"));
        };
    }

    private int nextBlock() {
        next = (next + 1) % blocks.size();
        return next;
    }

    /** Values that were parsed before, row by row into the builders of all columns. */
    @Benchmark
    public Block builders() {
        Block from = blocks.get(nextBlock());
        List<Column> columns = from.columns();
        BlockBuilder builder = new BlockBuilder(from.schema(), from.rowCount());
        for (int row = 0; row < from.rowCount(); row++) {
            for (int i = 0; i < columns.size(); i++) {
                builder.column(i).appendFrom(columns.get(i), row);
            }
        }
        return builder.build();
    }

    /** Texts into the dictionaries of LowCardinality columns. */
    @Benchmark
    public List<Column> dictionary() {
        List<Column> built = new ArrayList<>();
        for (StringColumn from : repeating.get(nextBlock())) {
            DictionaryColumnBuilder builder = (DictionaryColumnBuilder) LOW_CARDINALITY.newBuilder(from.rowCount());
            for (int row = 0; row < from.rowCount(); row++) {
                builder.append(from.bytes(), from.startAt(row), from.lengthAt(row));
            }
            built.add(builder.build());
        }
        return built;
    }

    /** The chunks of a part, in memory, of rows that are in order: without a key there is nothing to sort. */
    @Benchmark
    public PartManifest encode() {
        return PartWriter.write(stages.newPart(++partNumber), inOrder.get(nextBlock()), SortKey.NONE, (_, _, _) -> {
        }, scratch);
    }
}
