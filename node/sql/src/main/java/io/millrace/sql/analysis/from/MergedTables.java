package io.millrace.sql.analysis.from;

import io.millrace.sql.analysis.binding.ExpressionBinder;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.FromClause;
import io.millrace.sql.analysis.scope.NamedColumn;
import io.millrace.sql.analysis.scope.QueryLine;
import io.millrace.sql.analysis.scope.ScopeTable;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.UnionNode;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.cast.Supertype;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.string.StringType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code merge([database,] 'regexp')}: the rows of all matching tables. A column that a table lacks has its type's default there. */
final class MergedTables {
    private static final DataType NAME_TYPE = new LowCardinalityType(StringType.STRING);

    private final ExpressionBinder binder;
    private final Analyzer analyzer;
    private final Map<QualifiedName, FromClause> members = new LinkedHashMap<>();
    private final Map<String, Bound.Slot> used = new LinkedHashMap<>();

    MergedTables(ExpressionBinder binder) {
        this.binder = binder;
        this.analyzer = binder.scope().analyzer();
    }

    FromClause analyze(FromItem.Function function, FromAnalyzer sources) {
        matching(function.call()).forEach(name -> members.put(name, sources.analyze(FromItem.Table.of(name))));
        Map<String, List<NamedColumn>> byName = members.values()
                .stream()
                .flatMap(member -> member.tables().getFirst().columns().stream())
                .collect(Collectors.groupingBy(NamedColumn::name, LinkedHashMap::new, Collectors.toList()));
        List<NamedColumn> columns = new ArrayList<>();
        byName.forEach((name,
                same) -> columns.add(column(name,
                        same.stream().map(NamedColumn::type).distinct().reduce(Supertype::of).orElseThrow(),
                        same.getFirst().inStar())));
        Stream.of("_database", "_table")
                .filter(name -> !byName.containsKey(name))
                .forEach(name -> columns.add(column(name, NAME_TYPE, false)));
        List<List<String>> qualifiers = function.alias() == null ? List.of() : List.of(List.of(function.alias()));
        return FromClause.of(new ScopeTable("table_function", qualifiers, "merge", columns), this::build,
                id -> used.values().stream().anyMatch(slot -> slot.id() == id), null);
    }

    private List<QualifiedName> matching(Expression.FunctionCall call) {
        Signatures.count(call.name(), call.arguments(), 1, 2);
        String written = call.arguments().size() == 1 ? ""
                : call.arguments().getFirst() instanceof Expression.Identifier name ? name.joined()
                        : ConstantValues.of(binder.bind(call.arguments().getFirst()), call).toString();
        String database = written.isEmpty() ? analyzer.context().currentDatabase() : written;
        analyzer.resolver().requireDatabase(database);
        Bound pattern = binder.bind(call.arguments().getLast());
        List<QualifiedName> names = analyzer.resolver()
                .tableNames(database)
                .stream()
                .filter(name -> ConstantValues.of(binder.calls().call("match", List.of(text(name), pattern)), call)
                        .equals(1L))
                .sorted()
                .map(name -> QualifiedName.of(database, name))
                .toList();
        if (names.isEmpty()) {
            throw new UserException(ErrorCode.CANNOT_EXTRACT_TABLE_STRUCTURE,
                    "No table of database " + database + " matches " + QueryLine.of(call.arguments().getLast()));
        }
        return names;
    }

    private NamedColumn column(String name, DataType type, boolean inStar) {
        return new NamedColumn(name, type, inStar, () -> used.computeIfAbsent(name, _ -> analyzer.newSlot(type, name)));
    }

    private PlanNode build(@Nullable Bound filter, long limit) {
        Layout layout = new Layout(List.copyOf(used.values()));
        List<PlanNode> inputs = new ArrayList<>();
        members.forEach((name, member) -> {
            Map<Bound, Bound> values = new LinkedHashMap<>();
            layout.slots().forEach(slot -> values.put(slot, analyzer.cast(value(name, member, slot), slot.type())));
            PlanNode rows = member.build().apply(filter == null ? null : filter.replace(values::get), limit);
            inputs.add(new ProjectNode(rows, List.copyOf(values.values()), layout));
        });
        return new UnionNode(inputs, layout);
    }

    private static Bound value(QualifiedName table, FromClause member, Bound.Slot slot) {
        return member.tables()
                .getFirst()
                .column(slot.name())
                .map(column -> column.value().get())
                .orElseGet(() -> switch (slot.name()) {
                    case "_database" -> text(Objects.requireNonNull(table.database()));
                    case "_table" -> text(table.name());
                    default -> new Bound.Constant(slot.type(), Columns.defaults(slot.type(), 1).single());
                });
    }

    private static Bound text(String value) {
        return new Bound.Constant(StringType.STRING, ColumnShapes.string(value));
    }
}
