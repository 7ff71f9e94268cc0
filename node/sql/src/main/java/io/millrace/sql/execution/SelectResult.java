package io.millrace.sql.execution;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.operator.Operator;
import io.millrace.sql.operator.Run;
import io.millrace.sql.operator.TotalsRow;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Rows of a query, pulled. Used by one thread; must be closed. */
public final class SelectResult implements BlockStream {
    private final List<String> names;
    private final ResultColumns columns;
    private final Run run;
    private final PlanNode plan;
    private final Operator operator;
    private final boolean wantsExtremes;
    private @Nullable Block extremes;

    SelectResult(List<String> names, ResultColumns columns, Run run, PlanNode plan) {
        this.names = names;
        this.columns = columns;
        this.run = run;
        this.plan = plan;
        QueryContext context = plan instanceof SettingsNode clause ? run.context().withSettings(clause.settings())
                : run.context();
        this.wantsExtremes = context.settings().get(QuerySettings.EXTREMES);
        this.operator = Operator.open(plan, run);
    }

    /** Names as the query gave them; an empty one is written in the schema as two quotes. */
    public List<String> names() {
        return names;
    }

    @Override
    public Schema schema() {
        return columns.schema();
    }

    @Override
    public @Nullable Block next() {
        return run.context().allowance().during(() -> {
            Batch batch = operator.next();
            Block block = batch == null ? null : columns.block(batch);
            if (block != null && wantsExtremes) {
                extremes = Extremes.including(extremes, block);
            }
            return block;
        });
    }

    /** Computes the row of WITH TOTALS. Valid after the end. */
    public Optional<Block> totals() {
        return run.context().allowance().during(() -> Optional.ofNullable(TotalsRow.of(plan, run)).map(columns::block));
    }

    /** The minima and the maxima, if the setting {@code extremes} is on and there were rows. Valid after the end. */
    public Optional<Block> extremes() {
        return Optional.ofNullable(extremes);
    }

    /** Rows there would have been without the outermost LIMIT, at least; empty when there was none. Valid after the end. */
    public Optional<Long> rowsBeforeLimit() {
        return run.rowsBeforeLimit() < 0 ? Optional.empty() : Optional.of(run.rowsBeforeLimit());
    }

    @Override
    public void close() {
        operator.close();
    }
}
