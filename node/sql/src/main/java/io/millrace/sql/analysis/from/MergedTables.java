package io.millrace.sql.analysis.from;

import io.millrace.sql.access.Need;
import io.millrace.sql.analysis.binding.ExpressionBinder;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.FromClause;
import io.millrace.sql.analysis.scope.NamedColumn;
import io.millrace.sql.analysis.scope.QueryLine;
import io.millrace.sql.analysis.scope.ScopeTable;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.function.CastSettings;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.logic.LogicFunctions;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.UnionNode;
import io.millrace.sql.plan.ValuesNode;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TablePattern;
import io.millrace.sql.table.TableSpread;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.string.StringType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A Merge table, or {@code merge([database,] 'regexp')}: the rows of all matching tables. A column that a table lacks has its type's
 * default there. Used once.
 */
final class MergedTables {
    private static final DataType NAME_TYPE = new LowCardinalityType(StringType.STRING);

    private final ExpressionBinder binder;
    private final Analyzer analyzer;
    private final FromAnalyzer sources;
    private final Map<QualifiedName, FromClause> members = new LinkedHashMap<>();
    private final Map<String, NamedColumn> columns = new LinkedHashMap<>();
    private final Map<String, Bound.Slot> used = new LinkedHashMap<>();

    /** The context of the policy that reads a column, unless the query itself reads it too. */
    private final Map<String, QueryContext> onlyOfPolicy = new HashMap<>();

    MergedTables(ExpressionBinder binder, FromAnalyzer sources) {
        this.binder = binder;
        this.analyzer = binder.scope().analyzer();
        this.sources = sources;
    }

    /** It has the columns of all its tables. */
    FromClause ofFunction(FromItem.Function function) {
        List<Expression> arguments = function.call().arguments();
        Signatures.count("merge", arguments, 1, 2);
        TablePattern pattern = new TablePattern(
                arguments.size() == 1 ? new Literal.StringLiteral("") : arguments.getFirst(), arguments.getLast());
        matching(pattern).forEach(name -> addMember(name, function.isFinal(), null));
        if (members.isEmpty()) {
            throw new UserException(ErrorCode.CANNOT_EXTRACT_TABLE_STRUCTURE,
                    "No table matches " + QueryLine.of(function.call()));
        }
        addColumnsOfMembers(_ -> true);
        List<List<String>> qualifiers = function.alias() == null ? List.of() : List.of(List.of(function.alias()));
        return clause(new ScopeTable("table_function", qualifiers, "merge", List.copyOf(columns.values())));
    }

    /** It has its own columns, and the virtual columns of its tables. */
    FromClause ofTable(FromItem.Table written, TableDefinition table, TablePattern pattern,
            List<List<String>> qualifiers) {
        QualifiedName self = QualifiedName.of(table.database(), table.name());
        matching(pattern).stream()
                .filter(name -> !name.equals(self))
                .forEach(name -> addMember(name, written.isFinal(), written.sample()));
        return withColumnsOf(table, _ -> false, qualifiers);
    }

    /** A Buffer or Distributed table is a Merge table of its destination, so that the grants and policies of that hold. */
    FromClause ofDestination(FromItem.Table written, TableDefinition table, QualifiedName destination,
            List<List<String>> qualifiers) {
        addMember(destination, written.isFinal(), written.sample());
        if (table.virtualColumns().stream().anyMatch(column -> column.name().equals(TableSpread.SHARD_NUMBER))
                && table.column(TableSpread.SHARD_NUMBER).isEmpty()) {
            columns.put(TableSpread.SHARD_NUMBER, ClusterFunction.FIRST_SHARD);
        }
        ScopeTable stored = Objects.requireNonNull(members.get(destination)).tables().getFirst();
        return withColumnsOf(table, column -> column.expression() != null && stored.column(column.name()).isEmpty(),
                qualifiers);
    }

    /** @param isMissing whether a stored column reads as its default expression */
    private FromClause withColumnsOf(TableDefinition table, Predicate<ColumnDefinition> isMissing,
            List<List<String>> qualifiers) {
        for (ColumnDefinition column : table.columns()) {
            if (column.isStored() ? !isMissing.test(column) : isLeftToMembers(column)) {
                addColumn(column.name(), column.declaredType(), column.isOrdinary());
            } else if (column.isStored() || column.kind() == ColumnDefinition.Kind.ALIAS) {
                columns.put(column.name(),
                        new NamedColumn(column.name(), column.type(), column.isOrdinary(),
                                () -> computed(column, table)));
            }
        }
        addColumnsOfMembers(column -> !column.inStar() && column.name().startsWith("_"));
        return clause(new ScopeTable("table", qualifiers, table.fullName(), List.copyOf(columns.values())));
    }

    /** An ALIAS column that all tables have too needs only its own grant there, if they compute it. */
    private boolean isLeftToMembers(ColumnDefinition column) {
        return !members.keySet().stream().allMatch(analyzer.tables()::seesWhole) && isAliasOfAll(column);
    }

    private boolean isAliasOfAll(ColumnDefinition column) {
        return column.kind() == ColumnDefinition.Kind.ALIAS
                && members.keySet().stream().allMatch(member -> new TableGuard(analyzer, member).grantsAlike(column));
    }

    private List<QualifiedName> matching(TablePattern pattern) {
        Predicate<String> isWanted = matcher(pattern.tables());
        return databases(pattern.database()).stream()
                .flatMap(database -> analyzer.resolver()
                        .tableNames(database)
                        .stream()
                        .filter(isWanted)
                        .filter(name -> analyzer.context().principal().maySee(database, name)
                                || analyzer.tables().isOpenToAll(QualifiedName.of(database, name)))
                        .sorted()
                        .map(name -> QualifiedName.of(database, name)))
                .toList();
    }

    private List<String> databases(Expression written) {
        Optional<Expression> regexp = TablePattern.regexpOf(written);
        if (regexp.isPresent()) {
            requireNoneLeftOut(GrantTarget.ALL);
            return analyzer.resolver().databaseNames().stream().filter(matcher(regexp.get())).sorted().toList();
        }
        String name = written instanceof Expression.Identifier word ? word.joined()
                : ConstantValues.of(binder.bind(written), Expression.FunctionCall.of("merge", written)).toString();
        String database = name.isEmpty() ? analyzer.context().currentDatabase() : name;
        requireNoneLeftOut(GrantTarget.database(database));
        if (analyzer.context().principal().maySee(database)) {
            analyzer.resolver().requireDatabase(database);
        }
        return List.of(database);
    }

    /** A row policy that silently missed a table would let rows through NOT IN. */
    private void requireNoneLeftOut(GrantTarget tables) {
        if (analyzer.context().isOfPolicy()) {
            analyzer.context().principal().require(new Need(Privilege.SHOW_TABLES, tables));
        }
    }

    private Predicate<String> matcher(Expression regexp) {
        Bound pattern = binder.bind(regexp);
        Expression.FunctionCall call = Expression.FunctionCall.of("merge", regexp);
        return name -> {
            Bound matches = binder.calls().call("match", List.of(Bound.Constant.of(name), pattern));
            return ConstantValues.of(matches, call).equals(1L);
        };
    }

    private void addMember(QualifiedName name, boolean isFinal, FromItem.@Nullable Sample sample) {
        analyzer.context().checkRunning();
        members.put(name, sources.analyze(new FromItem.Table(name, null, isFinal && sources.takesFinal(name), sample)));
    }

    private void addColumnsOfMembers(Predicate<NamedColumn> isWanted) {
        members.values()
                .stream()
                .flatMap(member -> member.tables().getFirst().columns().stream())
                .filter(column -> isWanted.test(column) && !columns.containsKey(column.name()))
                .collect(Collectors.groupingBy(NamedColumn::name, LinkedHashMap::new, Collectors.toList()))
                .forEach((name, same) -> addColumn(name, commonType(same), same.getFirst().inStar()));
        Stream.of("_database", "_table")
                .filter(name -> !columns.containsKey(name))
                .forEach(name -> addColumn(name, NAME_TYPE, false));
    }

    private DataType commonType(List<NamedColumn> same) {
        List<DataType> types = same.stream().map(NamedColumn::type).distinct().toList();
        return types.size() == 1 ? types.getFirst() : CastSettings.commonOrVariant(types, analyzer.context());
    }

    private void addColumn(String name, DataType type, boolean inStar) {
        GrantTarget hiddenIn = members.values()
                .stream()
                .flatMap(member -> member.tables().getFirst().column(name).map(NamedColumn::hiddenIn).stream())
                .findFirst()
                .orElse(null);
        columns.put(name, new NamedColumn(name, type.valueType(), inStar, () -> use(name, type), false, hiddenIn));
    }

    private Bound use(String column, DataType type) {
        if (analyzer.context().isOfPolicy()) {
            // Checks the grants now, since each policy that uses the column has a definer of its own.
            for (FromClause member : members.values()) {
                var _ = member.tables().getFirst().column(column).map(own -> own.value().get());
            }
            if (!used.containsKey(column)) {
                onlyOfPolicy.put(column, analyzer.context());
            }
        } else {
            onlyOfPolicy.remove(column);
        }
        Bound.Slot slot = used.computeIfAbsent(column, _ -> analyzer.newSlot(type, column));
        analyzer.origins().noteCopy(slot, () -> inEachTable(slot));
        return slot;
    }

    private Bound computed(ColumnDefinition alias, TableDefinition table) {
        boolean isOfPolicy = analyzer.context().isOfPolicy();
        if (isOfPolicy && isAliasOfAll(alias)) {
            return use(alias.name(), alias.declaredType());
        }
        List<NamedColumn> others = columns.values()
                .stream()
                .filter(column -> !column.name().equals(alias.name()))
                .map(column -> isOfPolicy ? TableGuard.withoutLending(column) : column)
                .toList();
        ScopeTable own = new ScopeTable("table", List.of(), table.fullName(), others);
        return analyzer.cast(
                ExpressionBinder.over(analyzer, own).bind(Objects.requireNonNull(alias.expression())), alias.type());
    }

    private FromClause clause(ScopeTable table) {
        return FromClause.of(table, this::build, id -> used.values().stream().anyMatch(slot -> slot.id() == id), null);
    }

    /** What an expression is in each of the tables; nothing if it reads no column of this table. */
    List<Bound> inEachTable(Bound expression) {
        return !Parts.any(expression, used::containsValue) ? List.of()
                : members.keySet()
                        .stream()
                        .map(table -> expression.replace(
                                part -> part instanceof Bound.Slot slot && used.containsValue(slot) ? value(table, slot)
                                        : null))
                        .toList();
    }

    private PlanNode build(@Nullable Bound filter, long limit) {
        Layout layout = new Layout(List.copyOf(used.values()));
        List<PlanNode> inputs = new ArrayList<>();
        members.forEach((name, member) -> {
            if (filter == null || !rulesOut(filter, name)) {
                Map<Bound, Bound> values = new LinkedHashMap<>();
                layout.slots().forEach(slot -> values.put(slot, analyzer.cast(value(name, slot), slot.type())));
                PlanNode rows = member.build().apply(filter == null ? null : filter.replace(values::get), limit);
                inputs.add(new ProjectNode(rows, List.copyOf(values.values()), layout));
            }
        });
        return inputs.isEmpty() ? new ValuesNode(layout, List.of()) : new UnionNode(inputs, layout);
    }

    /** Whether the name of a table says that none of its rows can pass. */
    private boolean rulesOut(Bound filter, QualifiedName table) {
        Map<Bound, Bound> names = new HashMap<>();
        for (Bound.Slot slot : used.values()) {
            if (slot.name().matches("_database|_table") && value(table, slot) instanceof Bound.Constant name) {
                names.put(slot, analyzer.cast(name, slot.type()));
            }
        }
        return Parts.conjuncts(filter.replace(names::get))
                .stream()
                .filter(part -> !part.isVolatile() && JoinCondition.isOf(part, _ -> false))
                .anyMatch(part -> {
                    Column holds = new Evaluator(ValuesNode.oneRow().batches().getFirst()).evaluate(part);
                    return LogicFunctions.truths(holds, part.type(), 1)[0] != 1;
                });
    }

    private Bound value(QualifiedName table, Bound.Slot slot) {
        return Objects.requireNonNull(members.get(table))
                .tables()
                .getFirst()
                .column(slot.name())
                .map(column -> analyzer.within(onlyOfPolicy.getOrDefault(slot.name(), analyzer.context()),
                        column.value()))
                .orElseGet(() -> switch (slot.name()) {
                    case "_database" -> Bound.Constant.of(Objects.requireNonNull(table.database()));
                    case "_table" -> Bound.Constant.of(table.name());
                    default -> Bound.Constant.defaultOf(slot.type());
                });
    }
}
