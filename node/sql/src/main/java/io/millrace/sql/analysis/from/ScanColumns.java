package io.millrace.sql.analysis.from;

import io.millrace.sql.aggregate.registry.AggregateRegistry;
import io.millrace.sql.analysis.binding.ExpressionBinder;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.NamedColumn;
import io.millrace.sql.analysis.scope.PlannedQuery;
import io.millrace.sql.analysis.scope.ScopeTable;
import io.millrace.sql.analysis.scope.SpreadSelect;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.ExchangeNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.rule.RangePredicate;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.Sampling;
import io.millrace.sql.table.ScanFilter;
import io.millrace.sql.table.ScanPredicate;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.sql.table.TextIndexDefinition;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects the columns that a query reads of one table, and computes ALIAS columns from others. */
final class ScanColumns {
    /** Virtual columns that earlier releases lack. They must not change what a name in an existing JOIN means. */
    private static final Set<String> FALLBACKS = Set.of("_part", "_partition_id", "_part_offset", "_block_number",
            "_block_offset");

    private final Analyzer analyzer;
    private final TableSource source;
    private final boolean isFinal;
    private final Map<String, Bound.Slot> used = new LinkedHashMap<>();
    private final List<NamedColumn> columns = new ArrayList<>();
    /** Of the tables behind a spread table. Their shards cannot tell which columns only a policy reads, so the grants are checked here. */
    private final List<TableGuard> onShards;
    /** The columns, before those guards. */
    private final List<NamedColumn> unguarded = new ArrayList<>();
    private @Nullable Bound inSample;
    private double sampleFactor = 1;

    ScanColumns(Analyzer analyzer, TableSource source, boolean isFinal, @Nullable String alias) {
        this.analyzer = analyzer;
        this.source = source;
        this.isFinal = isFinal;
        this.onShards = source.spread().isEmpty() ? List.of()
                : source.destinations()
                        .stream()
                        .filter(name -> !analyzer.tables().isOpenToAll(name))
                        .map(name -> new TableGuard(analyzer, name))
                        .toList();
        TableDefinition definition = source.definition();
        String qualifier = alias != null ? alias + "."
                : definition.database().isEmpty() || definition.database()
                        .startsWith("_") ? "" : definition.fullName() + ".";
        for (ColumnDefinition c : definition.columns()) {
            if (c.kind() == ColumnDefinition.Kind.ALIAS) {
                columns.add(new NamedColumn(c.name(), c.type(), false, () -> computed(c)));
                unguarded.add(columns.getLast());
            } else if (c.isStored()) {
                columns.add(stored(c.name(), c.declaredType(), c.isOrdinary(), qualifier));
            }
        }
        for (Field f : definition.virtualColumns()) {
            NamedColumn column = stored(f.name(), f.type(), false, qualifier);
            columns.add(FALLBACKS.contains(f.name()) ? column.asFallback() : column);
        }
        if (source.samplingKey().isPresent() && definition.column("_sample_factor").isEmpty()) {
            columns.add(new NamedColumn("_sample_factor", NumberType.FLOAT64, false,
                    () -> new Bound.Constant(NumberType.FLOAT64,
                            ColumnShapes.ofDoubles(NumberType.FLOAT64, new double[] {sampleFactor}, 1))));
        }
    }

    /** Leaves only the rows of the sample. The table has a sampling key. */
    void sample(FromItem.Sample sample) {
        Expression key = source.samplingKey().orElseThrow();
        Sampling.of(sample, key, binderOver(columns).bind(key).type(), Sampling.countsRows(sample) ? rowCount() : 0)
                .ifPresent(sampling -> {
                    inSample = binderOver(columns).bind(sampling.condition());
                    sampleFactor = sampling.factor();
                });
    }

    private long rowCount() {
        if (source.spread().isEmpty()) {
            return source.exactRowCount().orElse(0L);
        }
        Bound.Slot count = analyzer.newSlot(NumberType.UINT64, "count");
        PlanNode counting = new AggregateNode(
                new ScanColumns(analyzer, source, false, null).build(null, Long.MAX_VALUE), List.of(),
                List.of(new AggregateCall(AggregateRegistry.builtIn().bind("count", List.of(), List.of()), List.of(),
                        count)),
                new Layout(List.of(count)), true);
        Column rows = analyzer.run(new PlannedQuery(counting, List.of(count), List.of(count.name())), 1)[0];
        return LongInput.of(rows, count.type()).at(0);
    }

    /** For a spread table that comes first in its SELECT. */
    SpreadSelect asSpread() {
        return new SpreadSelect(analyzer, source, (name, type) -> used.computeIfAbsent(name,
                _ -> analyzer.newSlot(type, name.substring(ExchangeNode.ON_SHARD.length()))));
    }

    List<NamedColumn> columns() {
        return columns;
    }

    private NamedColumn stored(String name, DataType type, boolean inStar, String qualifier) {
        NamedColumn column = new NamedColumn(name, type.valueType(), inStar,
                () -> used.computeIfAbsent(name, n -> newSlot(type, qualifier + n)));
        unguarded.add(column);
        for (TableGuard guard : onShards) {
            column = guard.guarded(column, source.definition().column(name).isEmpty());
        }
        return column;
    }

    private Bound.Slot newSlot(DataType type, String name) {
        Bound.Slot slot = analyzer.newSlot(type, name);
        analyzer.origins().noteColumn(slot, this::textIndexOn);
        return slot;
    }

    private Optional<TextIndexDefinition> textIndexOn(Bound value) {
        return source.textIndexes()
                .stream()
                .filter(index -> used.keySet().containsAll(index.columns())
                        && withPlainCasts(bindUnread(index.expression())).equals(withPlainCasts(value)))
                .findFirst();
    }

    /** ALIAS columns and views cast their values, each in its own way, and often to the type that these have already. */
    private Bound withPlainCasts(Bound value) {
        return value.replace(part -> part.isCall("CAST") || part.isCall("_CAST")
                ? analyzer.cast(withPlainCasts(part.children().getFirst()), part.type())
                : null);
    }

    /** An expression of the table's definition, to compare it with those of the query. No column is read because of it. */
    private Bound bindUnread(Expression expression) {
        return binderOver(unguarded.stream()
                .map(column -> new NamedColumn(column.name(), column.type(), false,
                        () -> Objects.requireNonNullElseGet(used.get(column.name()),
                                () -> analyzer.newSlot(column.type(), column.name()))))
                .toList()).bind(expression);
    }

    private Bound computed(ColumnDefinition column) {
        Expression expression = column.expression();
        if (expression == null) {
            throw new UserException(ErrorCode.LOGICAL_ERROR, "ALIAS column " + column.name() + " has no expression");
        }
        List<NamedColumn> others = (!onShards.isEmpty()
                && onShards.stream().allMatch(guard -> guard.grantsAlike(column)) ? unguarded : columns).stream()
                .filter(c -> !c.name().equals(column.name()))
                .map(c -> analyzer.context().isOfPolicy() ? TableGuard.withoutLending(c) : c)
                .toList();
        return analyzer.cast(binderOver(others).bind(expression), column.type());
    }

    private ExpressionBinder binderOver(List<NamedColumn> visible) {
        ScopeTable table = new ScopeTable("table", List.of(), source.definition().fullName(), visible);
        return ExpressionBinder.over(analyzer, table);
    }

    boolean owns(int slot) {
        return used.values().stream().anyMatch(s -> s.id() == slot);
    }

    /** A column of this table that the expression reads outside the elements of the sorting key. */
    Optional<Bound.Slot> columnOutsideSortingKey(Bound expression) {
        List<Expression> key = source.sortingKey();
        Set<Bound> plain = used.entrySet()
                .stream()
                .filter(column -> key.contains(Expression.Identifier.of(column.getKey())))
                .map(Map.Entry::getValue)
                .collect(Collectors.toSet());
        // A Distributed table may lack columns of the key, so the key is bound only if its plain columns do not suffice.
        return columnOutside(plain, expression).flatMap(
                _ -> columnOutside(key.stream().map(this::bindUnread).collect(Collectors.toSet()), expression));
    }

    private Optional<Bound.Slot> columnOutside(Set<Bound> allowed, Bound expression) {
        Bound rest = expression.replace(part -> allowed.contains(part) ? Bound.Constant.defaultOf(part.type()) : null);
        return Parts.slotsOf(List.of(rest)).stream().filter(slot -> owns(slot.id())).findFirst();
    }

    PlanNode build(@Nullable Bound filter, long limit) {
        if (inSample == null) {
            return scan(filter, limit);
        }
        Bound both = filter == null ? inSample : binderOver(columns).calls().call("and", List.of(inSample, filter));
        return new FilterNode(scan(both, Long.MAX_VALUE), inSample);
    }

    private PlanNode scan(@Nullable Bound filter, long limit) {
        if (used.isEmpty()) {
            // Rows are counted by some column: the narrowest.
            NamedColumn narrowest = columns.stream()
                    .sorted(Comparator.comparing(NamedColumn::isHidden).thenComparingInt(ScanColumns::cost))
                    .filter(c -> isStored(c.name()))
                    .findFirst()
                    .orElseThrow(() -> new UserException(ErrorCode.EMPTY_LIST_OF_COLUMNS_QUERIED,
                            "Table " + source.definition()
                                    .fullName() + " has no columns to read"));
            used.put(narrowest.name(), analyzer.newSlot(narrowest.type(), narrowest.name()));
        }
        Map<Integer, String> names = new HashMap<>();
        used.forEach((name, slot) -> names.put(slot.id(), name));
        Optional<ScanPredicate> predicate = filter == null ? Optional.empty()
                : RangePredicate.of(filter, names, ExpressionBinder.apart(analyzer).calls(),
                        analyzer.context().serverZone());
        ScanRequest request = new ScanRequest(List.copyOf(used.keySet()), predicate,
                limit == Long.MAX_VALUE ? OptionalLong.empty()
                        : OptionalLong.of(limit),
                isFinal, Optional.ofNullable(filter).map(condition -> new ScanFilter(condition, names)));
        return new ScanNode(source, request, new Layout(List.copyOf(used.values())));
    }

    private boolean isStored(String name) {
        return source.definition().column(name).map(ColumnDefinition::isStored).orElse(true);
    }

    private static int cost(NamedColumn column) {
        int width = TypeTraits.widthBytes(column.type());
        return width == 0 ? 1000 : width;
    }
}
