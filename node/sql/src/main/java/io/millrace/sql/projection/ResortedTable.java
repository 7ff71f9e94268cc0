package io.millrace.sql.projection;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.table.Granules;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanPredicate;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableProjection;
import io.millrace.sql.table.TableSource;
import io.millrace.values.type.Field;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/** The rows of a table, from a projection that has them in another order. Immutable. */
public final class ResortedTable extends ProjectedTable {

    private final Optional<ScanPredicate> ofKeys;

    /** @param ofKeys the filter of the scan over the columns of the projection, which has also the values of expressions */
    public ResortedTable(TableProjection projection, ScanNode scan, Optional<ScanPredicate> ofKeys) {
        super(projection, scan.table().definition(), scan.request()
                .columns()
                .stream()
                .map(name -> projection.schema().field(projection.schema().indexOf(name)))
                .toList());
        this.ofKeys = ofKeys;
    }

    @Override
    ScanRequest ofProjection(ScanRequest request) {
        return new ScanRequest(request.columns(), ofKeys, OptionalLong.empty(), false, Optional.empty());
    }

    @Override
    ScanRequest ofRest(ScanRequest request) {
        return request;
    }

    @Override
    PlanNode overProjection(TableSource projected, ScanRequest request) {
        return new ScanNode(projected, ofProjection(request), layoutOf(request));
    }

    @Override
    PlanNode overRest(TableSource rest, ScanRequest request) {
        return new ScanNode(rest, request, layoutOf(request));
    }

    private Layout layoutOf(ScanRequest request) {
        List<Field> fields = schemaOf(request).fields();
        return new Layout(IntStream.range(0, fields.size())
                .mapToObj(i -> new Bound.Slot(i, fields.get(i).type(), fields.get(i).name()))
                .toList());
    }

    /** Only if all parts have the projection. */
    @Override
    public Optional<Granules> granules(ScanRequest request, QueryContext context) {
        try (TableProjection.Split split = split(request, context)) {
            return split.rest().isEmpty() ? split.projected().granules(ofProjection(request), context)
                    : Optional.empty();
        }
    }
}
