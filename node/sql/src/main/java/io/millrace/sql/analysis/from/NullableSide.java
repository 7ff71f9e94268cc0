package io.millrace.sql.analysis.from;

import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.FromClause;
import io.millrace.sql.analysis.scope.NamedColumn;
import io.millrace.sql.analysis.scope.ScopeTable;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.values.type.TypeTraits;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One side of an outer join under {@code join_use_nulls}. Its columns become Nullable, so their default is NULL. */
final class NullableSide {
    private final Analyzer analyzer;
    private final FromClause side;
    /** Of the values that the query has asked for. */
    private final Map<Bound, Bound.Slot> slots = new LinkedHashMap<>();

    private NullableSide(Analyzer analyzer, FromClause side) {
        this.analyzer = analyzer;
        this.side = side;
    }

    static FromClause of(Analyzer analyzer, FromClause side) {
        return new NullableSide(analyzer, side).clause();
    }

    private FromClause clause() {
        List<ScopeTable> tables = side.tables()
                .stream()
                .map(t -> t.withColumns(t.columns().stream().map(this::column).toList()))
                .toList();
        List<FromClause.StarColumn> star = side.star()
                .stream()
                .map(c -> new FromClause.StarColumn(
                        c.table() == null ? null : tables.get(side.tables().indexOf(c.table())), column(c.column())))
                .toList();
        return new FromClause(tables, star, values(side.using()), values(side.overlay()), this::build,
                side.owns().or(id -> slots.values().stream().anyMatch(slot -> slot.id() == id)), null);
    }

    private NamedColumn column(NamedColumn column) {
        return new NamedColumn(column.name(), TypeTraits.asNullable(column.type()), column.inStar(),
                () -> value(column.name(), column.value().get()), column.isFallback(), column.hiddenIn());
    }

    private Map<String, Bound> values(Map<String, Bound> byName) {
        Map<String, Bound> nullable = new LinkedHashMap<>(byName);
        nullable.replaceAll(this::value);
        return nullable;
    }

    private Bound value(String name, Bound plain) {
        Bound.Slot slot = slots.computeIfAbsent(plain,
                _ -> analyzer.newSlot(TypeTraits.asNullable(plain.type()), name));
        analyzer.origins().noteCopy(slot, () -> List.of(plain));
        return slot;
    }

    /** The plain columns stay, for USING. */
    private PlanNode build(@Nullable Bound filter, long limit) {
        Map<Bound, Bound> casts = new LinkedHashMap<>();
        slots.forEach((plain, slot) -> casts.put(slot, analyzer.cast(plain, slot.type())));
        PlanNode input = side.build().apply(filter == null ? null : filter.replace(casts::get), limit);
        return ProjectNode.adding(input, casts.values(), slots.values());
    }
}
