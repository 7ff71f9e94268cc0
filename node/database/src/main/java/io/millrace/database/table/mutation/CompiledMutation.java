package io.millrace.database.table.mutation;

import io.millrace.coordination.log.MutationCommand;
import io.millrace.database.table.definition.NestedArrays;
import io.millrace.sql.access.Principal;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableResolver;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.number.NumberType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A program that is ready to run. Immutable; any thread. */
public final class CompiledMutation {
    private record Stage(List<MutationProgram.UsedColumn> inputs, CompiledExpressions values,
            List<MutationProgram.UsedColumn> targets) {}

    /** @param checked columns whose arrays must fit each other afterwards */
    private record Step(MutationProgram.Step written, Stage condition, List<Stage> stages,
            List<MutationProgram.UsedColumn> checked, NestedArrays arrays) {}

    private final MutationProgram program;
    private final int schemaVersion;
    private final Optional<Stage> filter;
    private final List<Step> steps;

    /** @param dictionaries for the columns that it computes again */
    public CompiledMutation(MutationCommand command, Optional<TableResolver> dictionaries) {
        this(MutationProgram.decode(command.program()), command.schemaVersion(), dictionaries);
    }

    CompiledMutation(MutationProgram program, int schemaVersion, Optional<TableResolver> dictionaries) {
        this.program = program;
        this.schemaVersion = schemaVersion;
        QueryContext context = QueryContext.builder(Principal.NODE)
                .serverZone(program.zone())
                .settings(program.settings())
                .build();
        TableResolver tables = dictionaries.map(program.constants()::withDictionaries).orElse(program.constants());
        this.filter = program.filter()
                .map(it -> condition(it.condition(),
                        QueryContext.builder(Principal.NODE).serverZone(it.zone()).build()));
        this.steps = program.steps().stream().map(step -> compile(step, context, tables)).toList();
    }

    private Stage condition(Expression where, QueryContext context) {
        Expression zero = Literal.IntegerLiteral.of(0);
        Expression holds = Expression.FunctionCall.of("ifNull",
                Expression.FunctionCall.of("notEquals", where, zero), zero);
        CompiledExpressions condition = CompiledExpressions.compileOnce(List.of(holds), List.of(NumberType.UINT8),
                program.schema(), context, program.constants());
        return new Stage(columns(condition.requiredColumns()::contains), condition, List.of());
    }

    private Step compile(MutationProgram.Step step, QueryContext context, TableResolver tables) {
        List<Stage> stages = new ArrayList<>();
        Set<String> assigned = new HashSet<>();
        for (Map<String, Expression> stage : step.stages()) {
            List<MutationProgram.UsedColumn> targets = columns(stage::containsKey);
            CompiledExpressions values = CompiledExpressions.compileOnce(
                    targets.stream().map(each -> Objects.requireNonNull(stage.get(each.field().name()))).toList(),
                    targets.stream().map(each -> each.field().type()).toList(), program.schema(), context, tables);
            stages.add(new Stage(columns(values.requiredColumns()::contains), values, targets));
            assigned.addAll(stage.keySet());
        }
        List<MutationProgram.UsedColumn> checked = columns(name -> assigned.contains(name)
                || (!nestedPrefix(name).isEmpty()
                        && assigned.stream().anyMatch(other -> other.startsWith(nestedPrefix(name)))));
        return new Step(step, condition(step.where(), context), stages,
                checked,
                new NestedArrays(checked.stream()
                        .map(each -> ColumnDefinition.plain(each.field().name(), each.field().declaredType()))
                        .toList()));
    }

    /** {@code goods.} for {@code goods.name}; empty for a name without a dot. */
    static String nestedPrefix(String name) {
        return name.substring(0, name.indexOf('.') + 1);
    }

    private List<MutationProgram.UsedColumn> columns(Predicate<String> byName) {
        return program.columns().stream().filter(each -> byName.test(each.field().name())).toList();
    }

    /** The name of a function that a replica with the previous release would compute in another way. */
    Optional<String> changedCall() {
        return steps.stream()
                .flatMap(step -> Stream.concat(Stream.of(step.condition()), step.stages().stream()))
                .flatMap(stage -> stage.values().changedCall().stream())
                .findFirst();
    }

    List<MutationProgram.UsedColumn> usedColumns() {
        Set<MutationProgram.UsedColumn> used = new HashSet<>();
        filter.ifPresent(stage -> used.addAll(stage.inputs()));
        for (Step step : steps) {
            used.addAll(step.condition().inputs());
            used.addAll(step.checked());
            step.stages().forEach(stage -> used.addAll(stage.inputs()));
        }
        return program.columns().stream().filter(used::contains).toList();
    }

    /** Whether it reads or assigns the column. A step that changes nothing stores the defaults of all columns. */
    public boolean uses(int columnId) {
        return usedColumns().stream().anyMatch(column -> column.id() == columnId)
                || steps.stream().anyMatch(step -> !step.written().isDelete() && step.stages().isEmpty());
    }

    /** Also true for a MATERIALIZED column that it computes again. */
    public boolean assigns(int columnId) {
        return steps.stream()
                .flatMap(step -> step.stages().stream())
                .flatMap(stage -> stage.targets().stream())
                .anyMatch(column -> column.id() == columnId);
    }

    /** Compiles nothing. */
    public static boolean hasUpdates(MutationCommand command) {
        return hasUpdates(MutationProgram.decode(command.program()));
    }

    private static boolean hasUpdates(MutationProgram program) {
        return program.steps().stream().anyMatch(step -> !step.stages().isEmpty());
    }

    public boolean hasUpdates() {
        return hasUpdates(program);
    }

    /** Whether it finds a row to change. Reads only the columns of the conditions. */
    public boolean matches(MutatedRows rows) {
        return steps.stream().anyMatch(step -> matching(step, rows).length > 0);
    }

    public void apply(MutatedRows rows) {
        for (Step step : steps) {
            int[] found = matching(step, rows);
            if (found.length > 0 && step.written().isDelete()) {
                rows.delete(found);
            } else if (found.length > 0) {
                update(step, rows, found);
            }
        }
    }

    private int[] matching(Step step, MutatedRows rows) {
        if (rows.rowCount() == 0 || !step.written().partition().map(rows.partition()::equals).orElse(true)) {
            return new int[0];
        }
        if (filter.isEmpty()) {
            return passing(step.condition(), rows);
        }
        int[] shown = passing(filter.get(), rows);
        if (shown.length == 0) {
            return shown;
        }
        ByteColumn holds = (ByteColumn) valuesAt(shown, step.condition(), rows).getFirst();
        return IntStream.range(0, shown.length).filter(i -> holds.valueAt(i) != 0).map(i -> shown[i]).toArray();
    }

    private int[] passing(Stage condition, MutatedRows rows) {
        ByteColumn holds = (ByteColumn) condition.values()
                .apply(rows.read(condition.inputs(), schemaVersion))
                .getFirst();
        return IntStream.range(0, rows.rowCount()).filter(row -> holds.valueAt(row) != 0).toArray();
    }

    private List<Column> valuesAt(int[] found, Stage stage, MutatedRows rows) {
        Block all = rows.read(stage.inputs(), schemaVersion);
        List<Column> inputs = all.schema()
                .fields()
                .stream()
                .map(field -> MutatedRows.copy(all.column(field.name()), field.type(), found))
                .toList();
        return stage.values().apply(new Block(all.schema(), inputs, found.length));
    }

    /** New values are computed only for the rows found, so the condition can guard them. */
    private void update(Step step, MutatedRows rows, int[] found) {
        for (Stage stage : step.stages()) {
            List<Column> values = valuesAt(found, stage, rows);
            for (int i = 0; i < values.size(); i++) {
                rows.update(stage.targets().get(i), schemaVersion, found, values.get(i));
            }
        }
        if (step.checked().stream().allMatch(rows::has)) {
            step.arrays().check(rows.read(step.checked(), schemaVersion).gather(found, found.length));
        }
    }
}
