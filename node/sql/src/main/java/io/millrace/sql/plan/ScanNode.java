package io.millrace.sql.plan;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.SizeLimit;
import io.millrace.sql.table.TableSource;
import io.millrace.values.type.Block;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads a table. The layout's slots stand for the request's columns, in the same order. */
public record ScanNode(TableSource table, ScanRequest request, Layout layout) implements PlanNode {
    @Override
    public List<PlanNode> inputs() {
        return List.of();
    }

    @Override
    public Operator open(Run run) {
        QueryContext context = run.context();
        BlockStream stream = table.scan(request, context);
        SizeLimit limit = SizeLimit.of(SizeLimit.Kind.READ, context);
        return new Operator() {
            private boolean isEnough;

            @Override
            public @Nullable Batch next() {
                run.allowance().nextBatch();
                Block block = isEnough || run.allowance().isTimeUp() ? null : stream.next();
                if (block == null) {
                    return null;
                }
                isEnough = !limit.allows(context.readRows(), context.readBytes());
                return new Batch(layout, block.columns(), block.rowCount());
            }

            @Override
            public void close() {
                stream.close();
            }
        };
    }
}
