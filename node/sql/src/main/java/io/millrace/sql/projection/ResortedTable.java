package io.millrace.sql.projection;

import io.millrace.sql.expression.Layout;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.table.Granules;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanPredicate;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableProjection;
import io.millrace.sql.table.TableSource;
import java.util.Optional;
import java.util.OptionalLong;

/** The rows of a table, from a projection that has them in another order. Immutable. */
public final class ResortedTable extends ProjectedTable {

    private final Optional<ScanPredicate> ofKeys;

    /** @param ofKeys the filter of the scan over the columns of the projection, which has also the values of expressions */
    public ResortedTable(TableProjection projection, ScanNode scan, Optional<ScanPredicate> ofKeys) {
        super(projection, scan.table().definition(), scan.request()
                .columns()
                .stream()
                .map(projection.schema()::field)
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
        return new ScanNode(projected, ofProjection(request), Layout.of(schemaOf(request)));
    }

    @Override
    PlanNode overRest(TableSource rest, ScanRequest request) {
        return new ScanNode(rest, request, Layout.of(schemaOf(request)));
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
