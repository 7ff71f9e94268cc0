package io.millrace.sql.execution;

import io.millrace.sql.analysis.QueryPlanner;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.PlannedQuery;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.function.ValueSettings;
import io.millrace.sql.operator.Operator;
import io.millrace.sql.operator.Run;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.ArrayJoinNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.ViewSettings;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ReadLimits;
import io.millrace.sql.table.SizeLimit;
import io.millrace.sql.table.SubplanCache;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableResolver;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A materialized view's query over blocks of its source table. Wherever the query names the source table, also in a subquery or
 * a join, it reads the block alone. Other tables, and the source behind a plain view, are read as they are then. A query that only picks and renames columns passes
 * them on without looking at a row. Immutable, thread-safe.
 */
public final class CompiledView {
    private static final ScopedValue<LongConsumer> GROWTH = ScopedValue.newInstance();

    private static final ScopedValue<Pool> POOL = ScopedValue.newInstance();
    /** Each slice of a block is planned anew, which does not pay for fewer rows. */
    private static final int LEAST_SLICE_ROWS = 4096;
    private static final int MOST_SLICES = 64;

    /** Threads of the caller's. */
    @FunctionalInterface
    public interface Pool {
        /** The results of the pieces 0 to {@code count - 1}, in that order. Throws what the first failed piece did. */
        <T> List<T> map(int count, IntFunction<T> piece);
    }

    private final Query query;
    private final TableDefinition source;
    private final TableResolver resolver;
    private final Supplier<QueryContext> contexts;
    private final Schema schema;
    private final Set<String> required;
    /** Whether the query reads more than the rows of the block as they pass. Its constants may then change from block to block. */
    private final boolean looksAside;
    /** The source column of each result column that is merely passed on, by the result's position. */
    private final Map<Integer, String> picked;
    /** Whether the query over a block is the query over its slices, one after another. */
    private final boolean isRowByRow;
    private final boolean takesPieces;
    private final Map<String, List<List<String>>> jsonPaths;
    /** Gives the view's use of the cache for a block; null if nothing is kept between blocks. */
    private final @Nullable Supplier<SubplanCache.Use> subplans;

    private CompiledView(Query query, TableDefinition source, TableResolver resolver, Supplier<QueryContext> contexts) {
        this.query = query;
        this.source = source;
        this.resolver = resolver;
        this.contexts = contexts;
        this.subplans = null;
        BlockInFlight empty = new BlockInFlight(source, emptyBlock(source));
        Set<String> others = new HashSet<>();
        Analyzer analyzer = analyzer(contexts.get(), empty, others::add);
        PlannedQuery planned = analyzer.planMaterializedView(query);
        PlanNode _ = analyzer.parseJsonOnce(planned.node());
        this.jsonPaths = Map.copyOf(empty.jsonPaths());
        this.looksAside = !others.isEmpty() || !empty.read().isEmpty();
        this.schema = ResultColumns.ofTable(planned).schema();
        Set<String> names = new LinkedHashSet<>(empty.read());
        planned.node().steps().forEach(step -> {
            if (step instanceof ScanNode scan && scan.table().equals(empty)) {
                names.addAll(scan.request().columns());
            }
        });
        this.required = Set.copyOf(names);
        this.picked = picks(planned);
        List<PlanNode> steps = withoutSpentSettings(planned.node()).steps().toList();
        this.takesPieces = !looksAside && steps.stream().anyMatch(AggregateNode.class::isInstance)
                && steps.stream()
                        .allMatch(step -> isRowByRow(step) || (step instanceof AggregateNode && isStable(step)));
        this.isRowByRow = !looksAside && steps.stream().allMatch(CompiledView::isRowByRow)
                && !SyntaxTrees.any(query,
                        node -> node instanceof Expression.FunctionCall call && call.name().equals("randConstant"));
    }

    private CompiledView(CompiledView compiled, TableResolver resolver, @Nullable Supplier<SubplanCache.Use> subplans) {
        this.subplans = subplans;
        this.query = compiled.query;
        this.source = compiled.source;
        this.resolver = resolver;
        this.contexts = compiled.contexts;
        this.schema = compiled.schema;
        this.required = compiled.required;
        this.looksAside = compiled.looksAside;
        this.picked = compiled.picked;
        this.isRowByRow = compiled.isRowByRow;
        this.takesPieces = compiled.takesPieces;
        this.jsonPaths = compiled.jsonPaths;
    }

    /**
     * @param source the source table: stored and virtual columns are all readable, and blocks must have those that are
     *        {@linkplain #requiredSourceColumns required}
     * @param contexts asked once now, and for each block
     * @throws io.millrace.values.error.UserException what is wrong with the query
     */
    public static CompiledView compile(Query query, TableDefinition source, TableResolver resolver,
            Supplier<QueryContext> contexts) {
        return new CompiledView(query, source, resolver, contexts);
    }

    /** The same query over other rows of the tables beside its block. The change must leave their columns as they are. */
    public CompiledView reading(UnaryOperator<TableResolver> change) {
        return looksAside ? new CompiledView(this, change.apply(resolver), subplans) : this;
    }

    /** The same query, which keeps what it builds from other tables for as long as these do not change. Each block is still planned anew. */
    public CompiledView keepingIn(SubplanCache cache) {
        Object view = new Object();
        return looksAside ? new CompiledView(this, resolver, () -> cache.forBlock(view)) : this;
    }

    /** Names and types of what {@link #apply} gives. */
    public Schema schema() {
        return schema;
    }

    /** Names of the source's columns, virtual ones included, that the query reads. */
    public Set<String> requiredSourceColumns() {
        return required;
    }

    /** By column of the source: the paths that its JSON functions read. */
    Map<String, List<List<String>>> jsonPaths() {
        return jsonPaths;
    }

    /**
     * One row with the columns of the result that have the same value in all rows. Only its literals if the query reads other tables
     * or has run a subquery.
     *
     * @param known the same of the source
     * @throws UserException what the query would throw for every row
     */
    public Block constants(Block known) {
        if (looksAside) {
            return literals();
        }
        PlannedQuery planned = plan(contexts.get(), new BlockInFlight(source, emptyBlock(source)));
        KnownValues values = KnownValues.after(planned.node(), known);
        List<Field> fields = new ArrayList<>();
        List<Column> columns = new ArrayList<>();
        for (int i = 0; i < schema.size(); i++) {
            Optional<Column> value = values.valueOf(planned.outputs().get(i));
            if (value.isPresent()) {
                fields.add(schema.field(i));
                columns.add(value.get());
            }
        }
        return new Block(new Schema(fields), columns, 1);
    }

    /** The literal columns. A plan cannot tell them from the results of subqueries, so they are taken from the query text. */
    private Block literals() {
        Map<String, Expression> written = new LinkedHashMap<>();
        if (query instanceof Query.Select select) {
            for (Expression column : select.columns()) {
                if (column instanceof Expression.Aliased(Literal literal, String name)) {
                    written.put(name, literal);
                }
            }
        }
        Block oneRow = new Block(new Schema(List.of()), List.of(), 1);
        List<Field> fields = written.keySet().stream().map(schema::field).toList();
        return new Block(new Schema(fields), CompiledExpressions.compile(List.copyOf(written.values()),
                fields.stream().map(Field::type).toList(), oneRow.schema(), contexts).apply(oneRow), 1);
    }

    /** Runs work during which each view reports how many bytes its result takes. {@code growth} may throw to stop it. */
    public static <T> T watching(LongConsumer growth, Supplier<T> work) {
        return ScopedValue.where(GROWTH, growth).call(work::get);
    }

    /** Runs work during which views that treat each row alone divide large blocks among these threads. Their rows stay the same. */
    public static <T> T sharing(Pool pool, Supplier<T> work) {
        return ScopedValue.where(POOL, pool).call(work::get);
    }

    /** The results for the slices of a block, on the threads of {@link #sharing}. Without them, the block is one slice. */
    static <T> List<T> mapSlices(Block block, Function<Block, T> work) {
        int sliceCount = Math.min(MOST_SLICES, block.rowCount() / LEAST_SLICE_ROWS);
        return sliceCount > 1 && POOL.isBound()
                ? POOL.get().map(sliceCount, slice -> work.apply(sliceOf(block, slice, sliceCount)))
                : List.of(work.apply(block));
    }

    private static Block sliceOf(Block block, int slice, int sliceCount) {
        long rowCount = block.rowCount();
        return block.slice((int) (rowCount * slice / sliceCount), (int) (rowCount * (slice + 1) / sliceCount));
    }

    /** All rows of the query over one block; perhaps none. Columns of the block may be shared by the result. */
    public Block apply(Block block) {
        if (picked.size() == schema.size()) {
            return new Block(schema, IntStream.range(0, schema.size()).mapToObj(i -> pick(block, i)).toList(),
                    block.rowCount());
        }
        LongConsumer growth = GROWTH.orElse(_ -> {});
        int sliceCount = Math.min(MOST_SLICES, block.rowCount() / LEAST_SLICE_ROWS);
        return isRowByRow && sliceCount > 1 && POOL.isBound() ? applyInSlices(block, sliceCount, POOL.get(), growth)
                : run(cachedSlices(block), contexts.get(), growth);
    }

    /**
     * Each JSON function goes over all texts for its own value. That takes half the time if they are still in the processor's cache. Other
     * views do not gain what it costs to join their results.
     */
    private List<Block> cachedSlices(Block block) {
        int sliceCount = block.rowCount() / LEAST_SLICE_ROWS;
        return isRowByRow && !jsonPaths.isEmpty() && sliceCount > 1
                ? IntStream.range(0, sliceCount).mapToObj(slice -> sliceOf(block, slice, sliceCount)).toList()
                : List.of(block);
    }

    /** Whether the query aggregates, and cannot tell a block from its pieces. */
    public boolean takesPieces() {
        return takesPieces;
    }

    /**
     * As {@link #apply} for the block that these pieces make together. They need not be joined, and each one's small dictionaries make
     * its groups cheap to find. The groups may come in another order.
     *
     * @param pieces at least one
     */
    public Block applyToPieces(List<Block> pieces) {
        QueryContext context = contexts.get();
        // Limits are checked between blocks, so they could leave out pieces.
        if (!takesPieces || new ReadLimits(context).mayEndScans()
                || SizeLimit.of(SizeLimit.Kind.GROUP_BY, context).isSet()) {
            return apply(Columns.concat(pieces));
        }
        // One table of groups takes the rows in their order, as it does for one block.
        return run(pieces,
                context.withSettings(context.settings().with(QuerySettings.GROUP_BY_TWO_LEVEL_THRESHOLD, "0")),
                GROWTH.orElse(_ -> {}));
    }

    private Column pick(Block block, int position) {
        return Columns.full(block.column(Objects.requireNonNull(picked.get(position))));
    }

    private Block applyInSlices(Block block, int sliceCount, Pool pool, LongConsumer growth) {
        // Made on this thread, which knows the time of the block.
        List<QueryContext> ofSlices = Stream.generate(contexts).limit(sliceCount).toList();
        long[] sizeBytes = new long[sliceCount];
        List<Block> results = pool.map(sliceCount, slice -> {
            Block rows = sliceOf(block, slice, sliceCount);
            try (Allowance heap = Allowance.unlimited()) {
                return heap.during(() -> run(List.of(rows), ofSlices.get(slice), bytes -> {
                    synchronized (sizeBytes) {
                        sizeBytes[slice] = bytes;
                        growth.accept(Arrays.stream(sizeBytes).sum());
                    }
                }));
            }
        });
        return new Block(schema, pool.map(schema.size(), i -> picked.containsKey(i) ? pick(block, i)
                : Columns.concat(schema.field(i).type(), results.stream().map(result -> result.column(i)).toList())),
                results.stream().mapToInt(Block::rowCount).sum());
    }

    private Block run(List<Block> pieces, QueryContext context, LongConsumer growth) {
        if (subplans != null) {
            context.useSubplans(subplans.get());
        }
        Analyzer analyzer = analyzer(context, new BlockInFlight(source, pieces), _ -> {});
        PlannedQuery planned = analyzer.planMaterializedView(query);
        // Optimizer rules pay off where tables are read. A view that reads only its block is planned too often for them.
        PlanNode node = looksAside ? analyzer.optimize(planned.node()).plan() : analyzer.parseJsonOnce(planned.node());
        ResultColumns result = ResultColumns.ofTable(planned);
        List<Block> blocks = new ArrayList<>();
        long sizeBytes = 0;
        try (Operator operator = Operator.open(UnreadSlots.marked(node), new Run(context))) {
            Batch batch;
            while ((batch = operator.next()) != null) {
                blocks.add(result.block(batch));
                sizeBytes += blocks.getLast().sizeBytes();
                growth.accept(blocks.size() == 1 ? sizeBytes : 2 * sizeBytes); // several are joined in a copy
            }
        }
        context.subplans().ifPresent(SubplanCache.Use::finish);
        return concatenated(blocks);
    }

    /** The first column of the result that cannot be computed for these rows. Empty if there is none, or the query fails before its columns. */
    public Optional<String> failingColumn(Block block) {
        QueryContext context = contexts.get();
        String column = null;
        try {
            PlannedQuery planned = plan(context, new BlockInFlight(source, block));
            if (withoutSpentSettings(planned.node()) instanceof ProjectNode project) {
                drain(project.input(), context);
                for (int i = 0; i < planned.outputs().size(); i++) {
                    Bound.Slot output = planned.outputs().get(i);
                    Bound expression = project.valueOf(output);
                    if (!(expression instanceof Bound.Slot)) {
                        column = planned.names().get(i);
                        drain(new ProjectNode(project.input(), List.of(expression), new Layout(List.of(output))),
                                context);
                    }
                }
            }
            return Optional.empty();
        } catch (UserException e) {
            return Optional.ofNullable(column); // the caller has the error already
        }
    }

    private static void drain(PlanNode node, QueryContext context) {
        try (Operator operator = Operator.open(node, new Run(context))) {
            while (operator.next() != null) {
                context.checkRunning();
            }
        }
    }

    /** The settings about a view's errors and its target do not change its rows, and those of functions are in its bound calls already. */
    private static PlanNode withoutSpentSettings(PlanNode node) {
        return node instanceof SettingsNode clause
                && clause.settings()
                        .without(name -> name.startsWith("materialized_view") || name.equals(ViewSettings.LEAVING_OUT)
                                || ValueSettings.has(name))
                        .isEmpty()
                                ? clause.input()
                                : node;
    }

    private Block concatenated(List<Block> blocks) {
        if (blocks.size() == 1) {
            return new Block(schema, blocks.getFirst().columns(), blocks.getFirst().rowCount());
        }
        List<Column> columns = new ArrayList<>();
        for (int c = 0; c < schema.size(); c++) {
            int at = c;
            columns.add(blocks.isEmpty() ? schema.field(c).type().newBuilder(0).build()
                    : Columns.concat(schema.field(c).type(), blocks.stream().map(b -> b.column(at)).toList()));
        }
        return new Block(schema, columns, blocks.stream().mapToInt(Block::rowCount).sum());
    }

    private PlannedQuery plan(QueryContext context, BlockInFlight block) {
        return analyzer(context, block, _ -> {}).planMaterializedView(query);
    }

    /** @param others gets the name of each other table that is opened */
    private Analyzer analyzer(QueryContext context, BlockInFlight block, Consumer<String> others) {
        return QueryPlanner.analyzer(context, new ViewTables(block, resolver, others));
    }

    private static Block emptyBlock(TableDefinition source) {
        List<Field> fields = new ArrayList<>();
        source.columns().stream().filter(c -> c.isStored()).forEach(c -> fields.add(new Field(c.name(), c.type())));
        fields.addAll(source.virtualColumns());
        List<Column> columns = fields.stream().map(f -> f.type().newBuilder(0)).map(ColumnBuilder::build).toList();
        return new Block(new Schema(fields), columns, 0);
    }

    private static boolean isRowByRow(PlanNode step) {
        return (step instanceof ScanNode || step instanceof ProjectNode || step instanceof FilterNode
                || step instanceof ArrayJoinNode)
                && isStable(step);
    }

    /** A function that looks at other rows or at the block counts as volatile. */
    private static boolean isStable(PlanNode step) {
        return step.expressions().stream().noneMatch(Bound::isVolatile);
    }

    /** Empty unless the plan is a projection over the scan. */
    private static Map<Integer, String> picks(PlannedQuery planned) {
        Map<Integer, String> names = new HashMap<>();
        if (withoutSpentSettings(planned.node()) instanceof ProjectNode project
                && project.input() instanceof ScanNode scan
                && scan.table() instanceof BlockInFlight) {
            for (int i = 0; i < planned.outputs().size(); i++) {
                if (project.valueOf(planned.outputs().get(i)) instanceof Bound.Slot slot
                        && scan.layout().has(slot.id())) {
                    names.put(i, scan.columnOf(slot));
                }
            }
        }
        return Map.copyOf(names);
    }
}
