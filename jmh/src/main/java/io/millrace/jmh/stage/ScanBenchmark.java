package io.millrace.jmh.stage;

import io.millrace.jmh.workload.Workload;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.ReadRequest;
import io.millrace.storage.table.TableScan;
import io.millrace.values.type.Block;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/** Reading four parts back. Rows a second. */
@OperationsPerInvocation(Stages.BLOCKS * Stages.BLOCK_ROWS)
@SuppressWarnings("NullAway.Init") // JMH calls open() first
public class ScanBenchmark extends Throughput {
    @Param({"github", "user"})
    public String events = "github";

    private Stages stages;
    private ScratchStore store;

    @Setup
    public void open() {
        stages = new Stages(Workload.named(events));
        store = new ScratchStore(stages);
        for (Block block : stages.decodeAll()) {
            store.publish(store.prepare(block));
        }
        System.out.printf("# %.1f bytes a row on disk, %.1f bytes a message%n",
                store.sizeBytes() / (double) stages.rowCount(), stages.messageBytes());
    }

    @TearDown
    public void close() {
        store.close();
    }

    /** Every column, decoded. */
    @Benchmark
    public long allColumns() {
        return scan(stages.layout().columns());
    }

    /** The first column of the sorting key. */
    @Benchmark
    public long oneColumn() {
        String name = stages.workload().sortingKey().getFirst();
        return scan(stages.layout().columns().stream().filter(column -> column.name().equals(name)).toList());
    }

    private long scan(List<TableColumn> columns) {
        long rows = 0;
        try (PartSnapshot snapshot = store.table().snapshot()) {
            TableScan scan = snapshot.scan(new ReadRequest(columns));
            for (Block block = scan.next(); block != null; block = scan.next()) {
                rows += block.rowCount();
            }
        }
        return rows;
    }
}
