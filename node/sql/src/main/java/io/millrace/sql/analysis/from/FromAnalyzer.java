package io.millrace.sql.analysis.from;

import io.millrace.sql.analysis.binding.ExpressionBinder;
import io.millrace.sql.analysis.binding.PolicyCondition;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.FromClause;
import io.millrace.sql.analysis.scope.NamedColumn;
import io.millrace.sql.analysis.scope.PlannedQuery;
import io.millrace.sql.analysis.scope.ScopeTable;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.plan.ArrayJoinNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.BuiltInTables;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.TablePattern;
import io.millrace.sql.table.TableSource;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** FROM: tables, subqueries and ARRAY JOIN. Joins and table functions are passed on. */
public final class FromAnalyzer {
    private final SelectScope scope;
    private final Analyzer analyzer;
    private final ExpressionBinder binder;
    private final List<ScanColumns> finalScans = new ArrayList<>();
    private final List<MergedTables> merges = new ArrayList<>();
    /** The tables whose own tables are being analysed. */
    private final Set<String> openTables = new LinkedHashSet<>();
    /** The aliases of the ARRAY JOIN clauses that are being analyzed. */
    private final List<String> comingElements = new ArrayList<>();

    public FromAnalyzer(ExpressionBinder binder) {
        this.scope = binder.scope();
        this.analyzer = scope.analyzer();
        this.binder = binder;
    }

    public FromClause analyze(@Nullable FromItem from) {
        return switch (from) {
            case null -> FromClause.nothing();
            case FromItem.Table t -> table(t, false);
            case FromItem.Function f -> new TableFilters(analyzer)
                    .apply(analyzer.indirectly(() -> new TableFunctionCalls(scope, binder, this).analyze(f)), f);
            case FromItem.QuerySource q ->
                subquery(q.isView() ? analyzer.indirectly(() -> analyzer.plan(q.query(), scope))
                        : analyzer.plan(q.query(), scope), q.alias(), List.of());
            case FromItem.ArrayJoin a -> arrayJoin(a);
            case FromItem.Join j -> new JoinAnalyzer(scope, binder, this).analyze(j);
        };
    }

    /**
     * On a shard, for the source of a fragment. The initiator has checked the grants of a table that it names, since only it knows which of
     * the columns the user reads, and which a policy or an ALIAS. Row policies, and the grants of tables behind it, are checked here.
    */
    public FromClause analyzeForInitiator(@Nullable FromItem from) {
        if (!(from instanceof FromItem.Table t)) {
            return analyze(from);
        }
        if (analyzer.tables().find(t.name()).filter(table -> !table.destinations().isEmpty()).isEmpty()) {
            // The grant may have been revoked since the initiator's check, and the policy then dropped. Destinations are opened anyway.
            analyzer.tables().open(t.name());
        }
        return table(t, true);
    }

    /** @param isGranted whether the reader may read all its columns, whatever its grants on the table */
    FromClause table(FromItem.Table t, boolean isGranted) {
        QualifiedName name = t.name();

        Supplier<PlannedQuery> common = name.database() == null ? scope.commonTable(name.name()) : null;
        if (common != null) {
            refuseSample(t);
            if (t.isFinal() && !analyzer.isMaterializedView()) {
                throw new UserException(ErrorCode.UNSUPPORTED_METHOD,
                        "FINAL is not supported for subquery " + name.name() + "; write it after the table inside");
            }
            List<List<String>> names = t.alias() == null ? List.of(List.of(name.name()))
                    : List.of(List.of(t.alias()), List.of(name.name()));
            return subquery(common.get(), names.getFirst().getFirst(), names);
        }
        String database = name.inDatabase(analyzer.context().currentDatabase()).database();
        String found = database == null ? "" : database;
        QualifiedName full = QualifiedName.of(found, name.name());
        Optional<TableSource> temporary = analyzer.context().temporaryTable(name);
        TableSource opened = temporary.or(() -> open(full, isGranted)).orElseThrow(() -> unknownTable(t, found));
        analyzer.context().usage().addTable(full);
        TableSource source = temporary.isEmpty() && analyzer.setting(QuerySettings.WAIT_FOR_KAFKA)
                ? openAfterWait(full, isGranted).orElseThrow(() -> unknownTable(t, found))
                : opened;
        List<List<String>> qualifiers = qualifiers(t.alias(), found, name.name());
        FromClause rows = analyzer.indirectly(() -> temporary.isPresent() ? read(t, source, qualifiers)
                : guarded(t, full, source, qualifiers, isGranted));
        return withViewColumns(new TableFilters(analyzer).apply(rows, found, t), source);
    }

    private Optional<TableSource> open(QualifiedName name, boolean isGranted) {
        return (isGranted ? analyzer.tables().find(name) : analyzer.tables().open(name))
                .or(() -> BuiltInTables.system(Objects.requireNonNull(name.database()), name.name()));
    }

    /** The messages that the query waits for may bring new columns, so the table is opened again after them. */
    private Optional<TableSource> openAfterWait(QualifiedName name, boolean isGranted) {
        analyzer.awaitKafka(name);
        return open(name, isGranted);
    }

    /** What the reader may see of a table. */
    private FromClause guarded(FromItem.Table t, QualifiedName name, TableSource source, List<List<String>> qualifiers,
            boolean isGranted) {
        TableGuard guard = new TableGuard(analyzer, name);
        FromClause rows = guard.filtered(
                source.target().isPresent() && !seesWholeBehind(source) ? ofTarget(t, name, source, qualifiers)
                        : read(t, source, qualifiers),
                owner -> openTables.contains(owner.toString()) || source.target().equals(Optional.of(owner)));
        if (isGranted || source.isOpenToAll()) {
            return rows;
        }
        TableSource stored = behindMaterializedViews(source);
        FromItem.Sample sample = t.sample();
        if (sample != null) {
            stored.samplingKey().ifPresent(key -> guard.requireSample(sample, key));
        }
        return guard.granted(rows, column -> !column.inStar() && stored.viewQuery().isEmpty()
                && stored.definition().column(column.name()).isEmpty());
    }

    /** Whether the targets of a materialized view may be read in its place without a guard. */
    private boolean seesWholeBehind(TableSource view) {
        Set<QualifiedName> seen = new HashSet<>();
        Optional<QualifiedName> next = view.target();
        while (next.filter(seen::add).isPresent()) {
            if (!analyzer.tables().seesWhole(next.get())) {
                return false;
            }
            next = analyzer.tables().find(next.get()).flatMap(TableSource::target);
        }
        return true;
    }

    private FromClause ofTarget(FromItem.Table t, QualifiedName name, TableSource view, List<List<String>> qualifiers) {
        QualifiedName target = view.target().orElseThrow();
        boolean isLent = view.lendsTarget();
        TableSource source = open(target, isLent)
                .orElseThrow(() -> unknownTable(FromItem.Table.of(target), Objects.requireNonNull(target.database())));
        return once(name.toString(), () -> guarded(t, target, source, qualifiers, isLent));
    }

    /**
     * The {@code *} of a materialized view has its own columns; the others of its target can still be named. Stored materialized views
     * may rely on getting all.
     */
    private FromClause withViewColumns(FromClause rows, TableSource source) {
        List<String> own = source.target().isPresent() && !analyzer.isMaterializedView() && scope.hasMatcher()
                ? source.viewColumns()
                : List.of();
        return own.isEmpty() ? rows : rows.shownAs(rows.tables().getFirst().withStar(own));
    }

    private FromClause read(FromItem.Table t, TableSource source, List<List<String>> qualifiers) {
        TableSource stored = behindMaterializedViews(source);
        stored.snapshotCheck().ifPresent(analyzer.context().usage()::checkSnapshots);

        List<QualifiedName> destinations = stored.destinations();
        if (stored.spread().isPresent()) {
            requireShardsCanFilter(destinations);
            if (!destinations.isEmpty() && (analyzer.context().isOfPolicy() || waitsBehind(destinations.getLast()))) {
                // The shards would leave out what the definer may not see. Here that is an error. Nor do they wait for Kafka.
                FromAnalyzer here = new FromAnalyzer(ExpressionBinder.apart(analyzer));
                here.openTables.addAll(openTables);
                here.once(stored.definition().fullName(),
                        () -> here.analyze(FromItem.Table.of(destinations.getLast())));
            }
            // The shards check this too, but only when the query runs.
            destinations.forEach(table -> analyzer.context()
                    .principal()
                    .rowFilter(Objects.requireNonNull(table.database()), table.name())
                    .ifPresent(filter -> PolicyCondition.requireNamedDefiner(analyzer.context(), table, filter)));
        } else if (!destinations.stream().allMatch(analyzer.tables()::seesWhole)) {
            return once(stored.definition().fullName(),
                    () -> newMerge().ofDestination(t, stored.definition(), destinations.getFirst(), qualifiers));
        }
        Optional<TablePattern> merged = stored.mergedTables();
        if (merged.isPresent()) {
            return once(stored.definition().fullName(),
                    () -> newMerge().ofTable(t, stored.definition(), merged.get(), qualifiers));
        }
        if (stored.samplingKey().isEmpty()) {
            refuseSample(t);
        }
        if (stored.supportsFinal() && (t.isFinal() || isFinalUnasked(stored))) {
            return scan(stored, "table", t.alias(), qualifiers, true, t.sample());
        }
        // Other engines ignore FINAL, because stored views may have it. After a plain view it does not reach the view's tables.
        if (t.isFinal() && isMergeTree(stored) && !analyzer.isMaterializedView()) {
            throw new UserException(ErrorCode.ILLEGAL_FINAL, "Storage " + stored.definition().engine()
                    + " doesn't support FINAL: table " + stored.definition().fullName());
        }
        if (t.sample() != null || readsLikeItsViews(stored)) {
            return scan(stored, "table", t.alias(), qualifiers, false, t.sample());
        }
        Optional<Query> view = source.viewQuery();
        return view.isPresent()
                ? subquery(analyzer.planView(view.get(),
                        source.target().isEmpty() ? source.definer() : Optional.empty(), null), t.alias(), qualifiers)
                : scan(source, "table", t.alias(), qualifiers, false, null);
    }

    private boolean isFinalUnasked(TableSource table) {
        return table.isAlwaysFinal() || (analyzer.isSet(QuerySettings.FINAL) ? analyzer.setting(QuerySettings.FINAL)
                : table.isFinalByDefault());
    }

    /** Whether the query waits for Kafka, and this table only reads others. */
    private boolean waitsBehind(QualifiedName name) {
        return analyzer.setting(QuerySettings.WAIT_FOR_KAFKA) && analyzer.tables()
                .find(name)
                .filter(table -> table.viewQuery().isPresent() || table.mergedTables().isPresent())
                .isPresent();
    }

    /** The shards read the last of the tables behind a Distributed table, and know nothing of those on the way. */
    private void requireShardsCanFilter(List<QualifiedName> destinations) {
        for (int i = 0; i < destinations.size(); i++) {
            QualifiedName name = destinations.get(i);
            analyzer.tables().open(name);
            if (i + 1 < destinations.size()) {
                analyzer.context().principal().requireUnfiltered(Objects.requireNonNull(name.database()), name.name());
            }
        }
    }

    MergedTables newMerge() {
        merges.add(new MergedTables(binder, this));
        return merges.getLast();
    }

    /** Analyzes the tables behind a table, which must not lead to it again. */
    private FromClause once(String table, Supplier<FromClause> behind) {
        if (!openTables.add(table)) {
            throw new UserException(ErrorCode.TOO_DEEP_RECURSION,
                    "Table " + table + " reads itself: " + String.join(" -> ", openTables) + " -> " + table);
        }
        try {
            return behind.get();
        } finally {
            openTables.remove(table);
        }
    }

    /** Whether FINAL after this table's name has an effect. */
    boolean takesFinal(QualifiedName name) {
        return Optional.of(name)
                .filter(analyzer.tables()::mayOpen)
                .flatMap(analyzer.tables()::find)
                .map(this::behindMaterializedViews)
                .filter(table -> table.supportsFinal() || table.mergedTables().isPresent())
                .isPresent();
    }

    /** A view is not asked for its definition: that takes another analyzer, which would not see a cycle of views. */
    private static boolean isMergeTree(TableSource table) {
        return table.viewQuery().isEmpty() && table.definition().engine().endsWith("MergeTree");
    }

    /** A materialized view is {@code SELECT *} of its target. Without that subquery, the filter reaches the target's indexes. */
    private static boolean readsLikeItsViews(TableSource target) {
        return isMergeTree(target)
                && target.definition().columns().stream().allMatch(ColumnDefinition::isOrdinary);
    }

    private static void refuseSample(FromItem.Table t) {
        if (t.sample() != null) {
            throw new UserException(ErrorCode.SAMPLING_NOT_SUPPORTED,
                    "Storage " + t.name().name() + " doesn't support sampling");
        }
    }

    TableSource behindMaterializedViews(TableSource table) {
        Set<QualifiedName> seen = new HashSet<>();
        TableSource last = table;
        while (true) {
            Optional<TableSource> target = last.target()
                    .filter(seen::add)
                    .flatMap(analyzer.tables()::find);
            if (target.isEmpty()) {
                return last;
            }
            last = target.get();
        }
    }

    /** ClickHouse applies PREWHERE before FINAL. Here it runs afterwards, which is the same only for elements of the sorting key. */
    public void checkPrewhere(Bound prewhere) {
        if (analyzer.setting(QuerySettings.APPLY_PREWHERE_AFTER_FINAL)) {
            return;
        }
        merges.forEach(merge -> merge.inEachTable(prewhere).forEach(this::checkPrewhere));
        for (ScanColumns scan : finalScans) {
            scan.columnOutsideSortingKey(prewhere).ifPresent(slot -> {
                throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                        "PREWHERE with FINAL is supported only for columns and expressions of the sorting key, not for "
                                + slot.name() + ". Use WHERE, which filters after FINAL");
            });
        }
    }

    static List<List<String>> qualifiers(@Nullable String alias, String database, String name) {
        List<List<String>> out = new ArrayList<>();
        if (alias != null) {
            out.add(List.of(alias));
        }
        out.add(List.of(name));
        out.add(List.of(database, name));
        return out;
    }

    private UserException unknownTable(FromItem.Table t, String database) {
        String name = t.name().name();
        analyzer.resolver().requireDatabase(database);
        List<String> similar = analyzer.resolver()
                .similarTables(database, name)
                .stream()
                .filter(near -> !analyzer.context().isOfPolicy()
                        && analyzer.context().principal().maySee(database, near.substring(database.length() + 1)))
                .toList();
        return new UserException(ErrorCode.UNKNOWN_TABLE, "Unknown table expression identifier '"
                + SqlText.name(t.name())
                + "' in scope " + scope.line() + (similar.isEmpty() ? ""
                        : similar.stream().limit(1).collect(Collectors.joining("", ". Maybe you meant ", "?"))));
    }

    FromClause scan(TableSource source, String kind, @Nullable String alias,
            List<List<String>> qualifiers, boolean isFinal, FromItem.@Nullable Sample sample) {
        ScanColumns scan = new ScanColumns(analyzer, source, isFinal, alias);
        if (sample != null) {
            scan.sample(sample);
        }
        if (isFinal) {
            finalScans.add(scan);
        }
        if (kind.equals("table")) {
            analyzer.noteNamed(source);
        }
        if (source.spread().isPresent() && merges.isEmpty() && !scope.isBesideTable()) {
            scope.useSpread(scan.asSpread());
        }
        ScopeTable table = new ScopeTable(kind, qualifiers, source.definition().fullName(), scan.columns());
        return FromClause.of(table, scan::build, scan::owns, isFinal || sample != null ? null : source);
    }

    FromClause subquery(PlannedQuery planned, @Nullable String alias, List<List<String>> known) {
        List<List<String>> qualifiers = new ArrayList<>(known);
        if (alias != null && known.isEmpty()) {
            qualifiers.add(List.of(alias));
        }
        List<NamedColumn> columns = new ArrayList<>();
        for (int i = 0; i < planned.outputs().size(); i++) {
            Bound.Slot slot = planned.outputs().get(i);
            String name = planned.names().get(i);
            columns.add(new NamedColumn(name, slot.type(), true,
                    () -> new Bound.Slot(slot.id(), slot.declaredType(), name)));
        }
        ScopeTable table = new ScopeTable("subquery", qualifiers, alias == null ? "" : alias, columns);
        return FromClause.of(table, (filter, limit) -> planned.node(),
                id -> planned.outputs().stream().anyMatch(o -> o.id() == id), null);
    }

    private FromClause arrayJoin(FromItem.ArrayJoin a) {
        List<String> elements = a.arrays().stream().map(Expression::alias).filter(Objects::nonNull).toList();
        comingElements.addAll(elements);
        FromClause left = analyze(a.left());
        scope.use(left);
        List<String> renaming = scope.aliases().names().stream().filter(this::renamesComingElement).toList();
        elements.forEach(comingElements::remove);
        Map<String, Bound> overlay = new LinkedHashMap<>(left.overlay());
        List<Bound> arrays = new ArrayList<>();
        List<Bound.Slot> slots = new ArrayList<>();
        for (Expression expression : a.arrays()) {
            unfold(expression, renaming, arrays, slots, overlay);
        }
        return new FromClause(left.tables(), left.star(), left.using(), overlay, (filter, limit) -> {
            PlanNode input = left.build().apply(null, Long.MAX_VALUE);
            return new ArrayJoinNode(input, arrays, input.layout().plus(slots), a.keepEmpty());
        }, id -> left.owns().test(id) || slots.stream().anyMatch(s -> s.id() == id), null);
    }

    /** Whether an alias of the SELECT is only another name for an element that no ARRAY JOIN has made yet. */
    private boolean renamesComingElement(String alias) {
        Set<String> seen = new HashSet<>();
        String name = alias;
        while (seen.add(name) && scope.aliasOf(name) instanceof Expression.Identifier other) {
            name = other.parts().getFirst();
        }
        String last = name;
        return !last.equals(alias) && comingElements.contains(last) && scope.aliasOf(last) == null
                && !scope.from().overlay().containsKey(last) && scope.outerNamed(last) == null
                && scope.from()
                        .tables()
                        .stream()
                        .noneMatch(
                                table -> table.column(last).isPresent() || table.qualifiers().contains(List.of(last)));
    }

    /** Among several tables the name keeps its table, so that it does not hide a column of another. */
    private String withoutTable(Expression.Identifier name) {
        List<ScopeTable> tables = scope.from().tables();
        int length = tables.size() == 1 && tables.getFirst().column(name.joined()).isEmpty()
                ? tables.getFirst().qualifierLength(name.parts())
                : 0;
        return String.join(".", name.parts().subList(length, name.parts().size()));
    }

    /** After {@code ARRAY JOIN t.a} of plain values, {@code a} is still the array. Not so in ClickHouse, but stored views rely on it. */
    private String unfoldedName(Expression written, DataType element) {
        if (written instanceof Expression.Identifier i) {
            return element instanceof TupleType ? withoutTable(i) : i.joined();
        }
        String alias = written.alias();
        return alias != null ? alias : SqlText.expression(written);
    }

    private void unfold(Expression written, List<String> renaming, List<Bound> arrays, List<Bound.Slot> slots,
            Map<String, Bound> overlay) {
        Expression expression = written.withoutAlias();
        // An alias that only renames the result (SELECT tag AS tags … ARRAY JOIN tags AS tag) hides no column here.
        List<String> passedOver = new ArrayList<>(renaming);
        if (expression instanceof Expression.Identifier i
                && Expression.Identifier.of(Objects.requireNonNullElse(written.alias(), i.joined()))
                        .equals(scope.aliasOf(i.joined()))) {
            passedOver.add(i.joined());
        }
        Bound array = binder.calls().unfoldable(scope.aliases().withoutAll(passedOver, () -> binder.bind(expression)));
        DataType type = ((ArrayType) array.type()).element();
        String name = unfoldedName(written, type);
        Bound.Slot slot = analyzer.newSlot(type, name);
        arrays.add(array);
        slots.add(slot);
        overlay.put(name, slot);
        if (slot.type() instanceof TupleType tuple) {
            // The elements hide the arrays of a Nested column, which have the same names.
            for (String element : tuple.names()) {
                overlay.put(name + "." + element, Objects.requireNonNull(binder.calls().subcolumn(slot, element)));
            }
        }
    }
}
