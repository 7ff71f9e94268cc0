package io.millrace.database.table.mutation;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.EngineArguments;
import io.millrace.catalog.definition.MergeVariant;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.definition.AliasColumns;
import io.millrace.database.table.definition.ExpressionTraits;
import io.millrace.sql.access.Principal;
import io.millrace.sql.access.RowFilter;
import io.millrace.sql.analysis.binding.PolicyCondition;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.function.Trait;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.TypeName;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableResolver;
import io.millrace.storage.part.TableLayout;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.dynamic.MixedType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Checks the commands of one statement and makes their program. Owned by the statement's thread; methods throw a UserException. */
public final class MutationPlanner {
    private static final Expression ALL_ROWS = Literal.IntegerLiteral.of(1);
    private static final Set<MergeVariant> WITH_SIGN_OR_VERSION = Set.of(MergeVariant.REPLACING,
            MergeVariant.COLLAPSING, MergeVariant.VERSIONED_COLLAPSING);

    private final TableEntry table;
    private final TableLayout layout;
    private final QueryContext context;
    /** Columns that decide the order of rows, their partition, or which of them a merge keeps. */
    private final Set<String> keyColumns;
    private final FixedTables constants = new FixedTables();
    private final ExpressionFixer fixer;
    /** For the expressions of columns. */
    private final ExpressionFixer defaultFixer;
    private final Optional<MutationProgram.Filter> filter;
    private final List<MutationProgram.Step> steps = new ArrayList<>();

    /** @param inKeys the columns that the sorting key or the partition key reads */
    public MutationPlanner(TableEntry table, TableLayout layout, Set<String> inKeys, QueryContext context,
            TableResolver tables) {
        this(table, layout, inKeys, context, tables, SharedValues.of(Map.of()));
    }

    public MutationPlanner(TableEntry table, TableLayout layout, Set<String> inKeys, QueryContext context,
            TableResolver tables, SharedValues shared) {
        this.table = table;
        this.layout = layout;
        this.context = context;
        this.keyColumns = new HashSet<>(inKeys);
        this.fixer = new ExpressionFixer(table, context, tables, constants, shared, false);
        this.defaultFixer = new ExpressionFixer(table, context, tables, constants, shared, true);
        EngineArguments engine = EngineArguments.of(table.engine().orElseThrow());
        if (WITH_SIGN_OR_VERSION.contains(engine.variant()) && !engine.ofVariant().isEmpty()
                && engine.ofVariant().getFirst() instanceof Expression.Identifier column) {
            keyColumns.add(column.joined());
        }
        this.filter = context.principal()
                .rowFilter(table.database(), table.name().name())
                .map(rows -> fixed(rows, tables));
    }

    /** It shares no values: the statement could have a subquery with the same text, which means other tables. */
    private MutationProgram.Filter fixed(RowFilter rows, TableResolver tables) {
        Expression all = PolicyCondition.joined(context, table.name(), rows,
                (written, clean) -> condition(written,
                        new ExpressionFixer(table, clean, tables, constants, SharedValues.of(Map.of()), false)),
                Expression.FunctionCall::of);
        return new MutationProgram.Filter(all, PolicyCondition.surroundings(context, table.name()).serverZone());
    }

    public void delete(Optional<String> partition, Expression where) {
        steps.add(new MutationProgram.Step(partition, condition(where, fixer), true, List.of()));
    }

    public void update(Optional<String> partition, List<AlterAction.Assignment> assignments, Expression where) {
        Map<String, Expression> values = new TreeMap<>();
        for (AlterAction.Assignment each : assignments) {
            CatalogColumn column = table.column(each.column())
                    .filter(this::isStored)
                    .orElseThrow(() -> missing(ErrorCode.NO_SUCH_COLUMN_IN_TABLE, each.column()));
            requireNoKey(column, ErrorCode.CANNOT_UPDATE_COLUMN, "UPDATE");
            if (isMaterialized(column)) {
                throw new UserException(ErrorCode.CANNOT_UPDATE_COLUMN,
                        "Cannot UPDATE column " + column.name() + ": it is MATERIALIZED");
            }
            if (each.value() instanceof Literal.NullLiteral && !column.type().isNullable()
                    && !(column.type() instanceof MixedType)) {
                throw new UserException(ErrorCode.CANNOT_CONVERT_TYPE,
                        "Cannot set column " + column.name() + " to NULL: its type is " + column.type().text());
            }
            if (values.put(column.name(), fixer.fix(each.value())) != null) {
                throw new UserException(ErrorCode.MULTIPLE_ASSIGNMENTS_TO_COLUMN,
                        "Column " + column.name() + " is assigned twice");
            }
        }
        assign(partition, condition(where, fixer), values);
    }

    /** @param name of a column, or of a nested table */
    public void clear(Optional<String> partition, String name, boolean ifExists) {
        List<CatalogColumn> columns = table.column(name).map(List::of).orElseGet(() -> nested(name + "."));
        if (columns.isEmpty() && !ifExists) {
            throw missing(ErrorCode.NOT_FOUND_COLUMN_IN_BLOCK, name);
        }
        Map<String, Expression> values = new TreeMap<>();
        for (CatalogColumn column : columns.stream().filter(this::isStored).toList()) {
            requireNoKey(column, ErrorCode.ALTER_OF_COLUMN_IS_FORBIDDEN, "CLEAR");
            values.put(column.name(),
                    defaultOf(column).map(defaultFixer::fix).orElseGet(() -> emptyValue(column, columns.size())));
        }
        if (!values.isEmpty()) {
            assign(partition, ALL_ROWS, values);
        }
    }

    /** An array stays as long as the others of its nested table, unless they are all cleared. */
    private Expression emptyValue(CatalogColumn column, int clearedCount) {
        Expression empty = constants.addValue(column.type(), Columns.defaults(column.type(), 1));
        boolean keepsLength = column.type() instanceof ArrayType
                && nested(CompiledMutation.nestedPrefix(column.name())).size() > clearedCount;
        return keepsLength
                ? Expression.FunctionCall.of("arrayResize", empty,
                        Expression.FunctionCall.of("length", Expression.Identifier.of(column.name())))
                : empty;
    }

    private List<CatalogColumn> nested(String prefix) {
        return table.columns()
                .stream()
                .filter(each -> !prefix.isEmpty() && each.name().startsWith(prefix) && each.type() instanceof ArrayType)
                .toList();
    }

    /** A MATERIALIZED column is computed again. A DEFAULT column keeps stored values; the rewrite stores the others. */
    public void materialize(Optional<String> partition, String name) {
        CatalogColumn column = table.column(name).orElseThrow(() -> missing(ErrorCode.NO_SUCH_COLUMN_IN_TABLE, name));
        requireNoKey(column, ErrorCode.CANNOT_UPDATE_COLUMN, "MATERIALIZE");
        Expression value = new AliasColumns(table).expressionOf(column);
        if (value == null) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Cannot MATERIALIZE column " + name + ": it has no DEFAULT or MATERIALIZED expression");
        }
        if (isStored(column)) {
            assign(partition, ALL_ROWS, isMaterialized(column) ? Map.of(name, defaultFixer.fix(value)) : Map.of());
        }
    }

    /** Refuses a program that some replica could not run. */
    @FunctionalInterface
    public interface ReplicaCheck {
        /** @param changedCall a function that the previous release would compute in another way */
        void require(List<Expression> expressions, List<TypeName> constantTypes, Optional<String> changedCall);
    }

    /** The program of the commands so far. */
    public String program(ReplicaCheck replicas) {
        List<MutationProgram.UsedColumn> stored = table.columns()
                .stream()
                .filter(this::isStored)
                .map(each -> new MutationProgram.UsedColumn(each.id(), new Field(each.name(), each.declaredType())))
                .toList();
        CompiledMutation checked = new CompiledMutation(
                new MutationProgram(stored, steps, constants, context.serverZone(), context.settings(), filter),
                table.schemaVersion(), context.dictionaries());
        String text = new MutationProgram(checked.usedColumns(), steps, constants, context.serverZone(),
                context.settings(), filter)
                .encode();
        var _ = new CompiledMutation(MutationProgram.decode(text), table.schemaVersion(), context.dictionaries()); // as every replica will
        replicas.require(steps.stream().flatMap(MutationProgram.Step::expressions).toList(), constants.types(),
                checked.changedCall());
        return text;
    }

    private Expression condition(Expression written, ExpressionFixer by) {
        Expression where = by.fix(written);
        ExpressionTraits.find(where, Trait.VOLATILE).ifPresent(call -> {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The condition of a mutation must be deterministic, but it calls " + call.name()
                            + ". Use a hash of a column");
        });
        DataType type = CompiledExpressions
                .compileOnce(List.of(where), null, layout.schema(), by.context().as(Principal.NODE), constants)
                .fields()
                .getFirst()
                .type();
        if (!(TypeTraits.plain(type) instanceof NumberType || TypeTraits.plain(type) instanceof BoolType
                || NothingType.isNothing(type))) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Condition " + SqlText.format(written) + " has type " + type.text() + ", but must be a number");
        }
        return where;
    }

    private void assign(Optional<String> partition, Expression where, Map<String, Expression> values) {
        List<Map<String, Expression>> stages = new ArrayList<>();
        for (Map<String, Expression> stage = values; !stage.isEmpty(); stage = dependents(stage.keySet())) {
            context.checkRunning();
            stages.add(stage);
        }
        steps.add(new MutationProgram.Step(partition, where, false, stages));
    }

    /** The MATERIALIZED columns that read one of these. */
    private Map<String, Expression> dependents(Set<String> changed) {
        Map<String, Expression> values = new TreeMap<>();
        for (CatalogColumn column : table.columns().stream().filter(MutationPlanner::isMaterialized).toList()) {
            defaultOf(column).filter(value -> !Collections.disjoint(changed, inputsOf(value))).ifPresent(value -> {
                requireNoKey(column, ErrorCode.CANNOT_UPDATE_COLUMN,
                        "change " + String.join(", ", changed) + " and with it the MATERIALIZED");
                values.put(column.name(), defaultFixer.fix(value));
            });
        }
        return values;
    }

    /** Empty also if it needs an EPHEMERAL column. */
    private Optional<Expression> defaultOf(CatalogColumn column) {
        return Optional.ofNullable(new AliasColumns(table).expressionOf(column))
                .filter(value -> inputsOf(value).stream().allMatch(name -> layout.column(name) != null));
    }

    private Set<String> inputsOf(Expression value) {
        Schema all = new Schema(table.columns().stream().map(each -> new Field(each.name(), each.type())).toList());
        return CompiledExpressions.compileWithDictionaries(List.of(value), null, all, () -> context.as(Principal.NODE))
                .requiredColumns();
    }

    private boolean isStored(CatalogColumn column) {
        return layout.column(column.name()) != null;
    }

    private static boolean isMaterialized(CatalogColumn column) {
        return column.written().defaultKind() == DdlStatement.DefaultKind.MATERIALIZED;
    }

    private void requireNoKey(CatalogColumn column, ErrorCode code, String action) {
        if (keyColumns.contains(column.name())) {
            throw new UserException(code, "Cannot " + action + " column " + column.name() + ": it is in a key of table "
                    + table.name() + ", or is its sign or version");
        }
    }

    private UserException missing(ErrorCode code, String name) {
        return new UserException(code, "Table " + table.name() + " has no stored column " + name);
    }
}
