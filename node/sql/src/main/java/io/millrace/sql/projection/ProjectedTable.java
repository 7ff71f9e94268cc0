package io.millrace.sql.projection;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.operator.Operator;
import io.millrace.sql.operator.Run;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.UnionNode;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanEstimate;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableProjection;
import io.millrace.sql.table.TableSource;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What a plan reads in the place of a table. Its rows are in no order. Immutable. */
public abstract sealed class ProjectedTable implements TableSource permits ResortedTable, PregroupedTable {

    final TableProjection projection;
    private final TableDefinition definition;

    /** @param columns those that a scan may ask for */
    ProjectedTable(TableProjection projection, TableDefinition table, List<Field> columns) {
        this.projection = projection;
        this.definition = TableDefinition.plain(table.database(), table.name(), table.engine(), columns);
    }

    /** What a scan asks of the projection. */
    abstract ScanRequest ofProjection(ScanRequest request);

    /** What it asks of the parts without the projection. */
    abstract ScanRequest ofRest(ScanRequest request);

    /** The rows of the scan that come from the projection. The layout has the request's columns. */
    abstract PlanNode overProjection(TableSource projected, ScanRequest request);

    /** The same from the other parts. */
    abstract PlanNode overRest(TableSource rest, ScanRequest request);

    public final String projectionName() {
        return projection.name();
    }

    @Override
    public final TableDefinition definition() {
        return definition;
    }

    final TableProjection.Split split(ScanRequest request, QueryContext context) {
        return projection.split(ofRest(request), ofProjection(request).columns(), context);
    }

    final Schema schemaOf(ScanRequest request) {
        return new Schema(request.columns()
                .stream()
                .map(name -> new Field(name, definition.column(name).orElseThrow().type()))
                .toList());
    }

    /** Empty if no part has the projection. */
    @Override
    public final Optional<ScanEstimate> estimate(ScanRequest request, QueryContext context) {
        try (TableProjection.Split split = split(request, context)) {
            return split.projected().estimate(ofProjection(request), context).map(own -> {
                Optional<ScanEstimate> rest = split.rest().flatMap(table -> table.estimate(ofRest(request), context));
                ScanEstimate.Amount all = rest.map(ScanEstimate::all).orElse(ScanEstimate.Amount.NONE);
                ScanEstimate.Amount read = rest.map(ScanEstimate::read).orElse(ScanEstimate.Amount.NONE);
                return new ScanEstimate(own.all().plus(all),
                        List.of(new ScanEstimate.Stage("Projection (" + projectionName() + ")",
                                own.read().plus(read))));
            });
        }
    }

    @Override
    public final BlockStream scan(ScanRequest request, QueryContext context) {
        TableProjection.Split split = split(request, context);
        try {
            List<PlanNode> both = new ArrayList<>(List.of(overProjection(split.projected(), request)));
            split.rest().ifPresent(rest -> both.add(overRest(rest, request)));
            Schema schema = schemaOf(request);
            Operator rows = Operator.open(new UnionNode(both, both.getFirst().layout()), new Run(context));
            Supplier<@Nullable Block> blocks = () -> {
                Batch batch = rows.next();
                return batch == null ? null : new Block(schema, batch.columns(), batch.rowCount());
            };
            return BlockStream.of(schema, blocks, () -> {
                try (split) {
                    rows.close();
                }
            });
        } catch (RuntimeException | Error e) {
            split.close();
            throw e;
        }
    }
}
