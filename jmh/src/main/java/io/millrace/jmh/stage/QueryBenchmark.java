package io.millrace.jmh.stage;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogMachine;
import io.millrace.catalog.definition.Completion;
import io.millrace.database.table.TableLifecycle;
import io.millrace.database.table.insert.TableWriter;
import io.millrace.database.table.mergetree.InsertLimits;
import io.millrace.jmh.workload.Workload;
import io.millrace.sql.access.Principal;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.execution.SelectResult;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.column.LongColumn;
import io.millrace.values.type.Block;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.ToLongFunction;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/** SELECT over four parts, from the statement's text to its last block. Rows of the table a second. */
@OperationsPerInvocation(Stages.BLOCKS * Stages.BLOCK_ROWS)
@SuppressWarnings("NullAway.Init") // JMH calls open() first
public class QueryBenchmark extends Throughput {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Param({"github", "user"})
    public String events = "github";

    private ScratchNode node;
    private String filter;
    private String groupBy;

    @Setup
    public void open() throws IOException {
        Workload workload = Workload.named(events);
        node = new ScratchNode();
        // Neither column is in the sorting key: no granule can be left out.
        switch (workload) {
            case GITHUB -> {
                filter = "SELECT repo_name, number, title FROM events WHERE action = 'opened'";
                groupBy = "SELECT actor_login, count() FROM events GROUP BY actor_login";
            }
            case USER -> {
                filter = "SELECT UserID, EventDate FROM events WHERE Action = 'purchase'";
                groupBy = "SELECT Action, count() FROM events GROUP BY Action";
            }
        }
        Stages stages = new Stages(workload);
        insert(workload, stages.decodeAll());
        long passed = filter();
        long counted = run(groupBy, QueryBenchmark::sumOfCounts);
        if (passed == 0 || passed >= stages.rowCount() || counted != stages.rowCount()) {
            throw new IllegalStateException(
                    "rows=" + stages.rowCount() + " passed=" + passed + " counted=" + counted);
        }
    }

    private void insert(Workload workload, List<Block> blocks) {
        DdlStatement create = new Completion(Catalog.EMPTY, Catalog.DEFAULT_DATABASE, UUID::randomUUID, _ -> List.of())
                .complete((DdlStatement) SqlParser.parse(workload.createTarget("events")).statement());
        Catalog catalog = CatalogMachine.apply(Catalog.EMPTY, create).next();
        new TableLifecycle(node.tables()).start(catalog);
        TableWriter writer = node.tables()
                .inserts()
                .writer(catalog.require(QualifiedName.of(Catalog.DEFAULT_DATABASE, "events")),
                        new TableWriter.Options(false, "", 0, true, TIMEOUT, true, InsertLimits.NONE));
        blocks.forEach(block -> writer.write(block, null));
    }

    @TearDown
    public void close() {
        node.close();
    }

    /** WHERE reads all rows and lets few of them pass. */
    @Benchmark
    public long filter() {
        return run(filter, Block::rowCount);
    }

    /** GROUP BY a column of few or many texts, with count(). */
    @Benchmark
    public long groupBy() {
        return run(groupBy, Block::rowCount);
    }

    private long run(String statement, ToLongFunction<Block> number) {
        Statement.SelectStatement parsed = (Statement.SelectStatement) SqlParser.parse(statement).statement();
        QueryContext context = QueryContext.builder(Principal.NODE).build();
        long sum = 0;
        try (SelectResult result = SelectExecutor.execute(parsed.query(), context, node.tables())) {
            for (Block block = result.next(); block != null; block = result.next()) {
                sum += number.applyAsLong(block);
            }
        }
        return sum;
    }

    private static long sumOfCounts(Block groups) {
        LongColumn counts = (LongColumn) groups.column(1);
        long sum = 0;
        for (int i = 0; i < counts.rowCount(); i++) {
            sum += counts.valueAt(i);
        }
        return sum;
    }
}
