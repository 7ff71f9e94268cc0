package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ReadLimits;
import io.millrace.sql.table.ScannedPaths;
import io.millrace.values.type.Block;
import org.jspecify.annotations.Nullable;

/** Reads the blocks of a table. */
final class ScanOperator implements Operator {
    private final ScanNode node;
    private final Run run;
    private final QueryContext context;
    private final ScannedPaths paths;
    private final BlockStream stream;
    private final ReadLimits limits;
    private boolean isEnough;

    ScanOperator(ScanNode node, Run run) {
        this.node = node;
        this.run = run;
        this.context = run.context();
        this.paths = new ScannedPaths(node.table(), node.request());
        this.stream = node.table().scan(paths.stored(), context);
        this.limits = new ReadLimits(context);
    }

    @Override
    public @Nullable Batch next() {
        boolean isTimeUp = run.allowance().isTimeUp();
        run.allowance().nextBatch(); // checked afterwards, so that a timeout is not mistaken for the end of the input
        Block block = isEnough || isTimeUp ? null : stream.next();
        if (block == null) {
            return null;
        }
        isEnough = !limits.allowMore();
        return new Batch(node.layout(), paths.extract(block.columns()), block.rowCount());
    }

    @Override
    public void close() {
        stream.close();
    }
}
