package io.millrace.jmh.stage;

import io.millrace.formats.parquet.ParquetOptions;
import io.millrace.formats.parquet.ParquetWriter;
import io.millrace.jmh.workload.Workload;
import io.millrace.lake.api.LakeDescription;
import io.millrace.lake.api.LakePlace;
import io.millrace.lake.iceberg.FitRows;
import io.millrace.lake.schema.LakeTypes;
import io.millrace.lake.schema.MatchedColumns;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/** What an Iceberg table costs beyond its outbox, without any I/O. Rows a second; compare {@link ColumnBenchmark#encode}. */
@OperationsPerInvocation(Stages.BLOCK_ROWS)
@SuppressWarnings("NullAway.Init") // JMH calls open() first
public class LakeBenchmark extends Throughput {
    @Param({"github", "user"})
    public String events = "github";

    private final ByteSink out = new ByteSink(1 << 20);
    private List<Block> blocks;
    private FitRows fitRows;
    private ParquetWriter writer;
    private int next;

    @Setup
    public void open() {
        blocks = new Stages(Workload.named(events)).decodeAll();
        Schema columns = blocks.getFirst().schema();
        fitRows = new FitRows(new LakeDescription(columns, List.of(), new LakePlace.OnDisk(Path.of("unused")),
                LakeDescription.USUAL_FILE_BYTES, Duration.ZERO));
        writer = new ParquetWriter(new MatchedColumns(columns, LakeTypes.schemaOf(columns)).nodes(),
                ParquetOptions.ofDataFile(LakeDescription.USUAL_FILE_BYTES));
    }

    /** A block is checked, and becomes a data file. */
    @Benchmark
    public int dataFile() {
        next = (next + 1) % blocks.size();
        Block block = blocks.get(next);
        fitRows.check(block);
        out.clear();
        writer.begin(out);
        writer.write(block.columns(), block.rowCount(), out);
        writer.end(out);
        return out.length();
    }
}
