package io.millrace.database.table.definition;

import io.millrace.formats.input.OmittedMask;
import io.millrace.sql.execution.BlockCast;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.dynamic.MixedType;
import io.millrace.values.type.nothing.NothingType;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Completes rows for one table: casts what was given, computes DEFAULT and MATERIALIZED columns, fills the rest with the types'
 * defaults. Immutable but for a cache; any thread.
 */
public final class TargetColumns {
    private final TableDefinition table;
    private final Schema stored;
    private final ZoneId zone;
    private final Supplier<QueryContext> contexts;
    private final NestedArrays nested;
    private final boolean isCopy;
    private final Map<Shape, Program> programs = new ConcurrentHashMap<>();

    public TargetColumns(TableDefinition table, ZoneId zone, Supplier<QueryContext> contexts) {
        this(table, zone, contexts, false);
    }

    /** @param isCopy the rows were stored before, so their MATERIALIZED values are kept */
    public TargetColumns(TableDefinition table, ZoneId zone, Supplier<QueryContext> contexts, boolean isCopy) {
        this.isCopy = isCopy;
        this.table = table;
        this.zone = zone;
        this.contexts = contexts;
        this.stored = table.storedSchema();
        this.nested = new NestedArrays(table.columns());
    }

    /**
     * What comes in: an insert, or a view, always has the same schema.
     *
     * @param hasOmitted whether cells of given columns want their DEFAULT
     */
    private record Shape(Schema given, boolean hasOmitted) {}

    /** What to do with blocks of one shape. */
    private record Program(BlockCast cast, List<Computed> computed, Optional<FromJson> fromJson) {}

    /** The computed columns that parse JSON and read only given columns. They are computed together, so that each text is parsed once. */
    private record FromJson(List<String> names, CompiledExpressions expressions) {
        void addTo(Map<String, Column> columns, Block rows) {
            List<Column> values;
            try {
                values = expressions.apply(rows);
            } catch (UserException e) {
                return; // They are then computed one by one, which fails in the same way and names the column.
            }
            for (int i = 0; i < names.size(); i++) {
                columns.put(names.get(i), values.get(i));
            }
        }
    }

    /** A column with an expression, which reads only columns that are complete before it. */
    private record Computed(String name, DataType type, Expression written, CompiledExpressions expression) {
        Column apply(Block rows) {
            return named(() -> expression.apply(rows).getFirst());
        }

        Optional<Column> constant(Block known) {
            return named(() -> expression.constants(known).getFirst());
        }

        private <T> T named(Supplier<T> computation) {
            try {
                return computation.get();
            } catch (UserException e) {
                throw e.withDetail(": while computing column " + name);
            }
        }
    }

    /**
     * The stored columns of the rows.
     *
     * @param given some of the table's columns, by name
     * @param omitted which cells of given columns have no value and want their DEFAULT; null for none
     * @throws UserException what cannot be cast, or is NULL where none can be; arrays of one nested table that differ in length
     */
    public Block complete(Block given, @Nullable OmittedMask omitted) {
        boolean hasOmitted = omitted != null && hasOmitted(omitted, given.schema().size());
        if (given.schema().equals(stored) && !hasOmitted && !hasMaterialized()) {
            nested.check(given);
            return given;
        }
        Program program = programs.computeIfAbsent(new Shape(given.schema(), hasOmitted), this::compile);
        Block cast = program.cast().apply(given);
        Map<String, Column> columns = new LinkedHashMap<>();
        for (int i = 0; i < cast.schema().size(); i++) {
            columns.put(cast.schema().field(i).name(), cast.column(i));
        }
        nested.fill(columns);
        Map<String, Column> early = new HashMap<>();
        program.fromJson().ifPresent(together -> together.addTo(early, cast));
        for (Computed c : program.computed()) {
            Column kept = columns.get(c.name());
            int at = given.schema().indexOf(c.name());
            if (kept == null || omitted != null && omitted.hasOmitted(at)) {
                Column computed = early.containsKey(c.name()) ? early.get(c.name())
                        : c.apply(block(columns, given.rowCount()));
                columns.put(c.name(), kept == null || omitted == null ? computed
                        : merged(c.type(), kept, computed, omitted, at));
            }
        }
        List<Column> all = new ArrayList<>();
        for (Field field : stored.fields()) {
            Column column = columns.get(field.name());
            all.add(column != null ? column : defaults(field.type(), given.rowCount()));
        }
        Block complete = new Block(stored, all, given.rowCount());
        nested.check(complete);
        return complete;
    }

    /**
     * One row with the columns that {@link #complete} gives the same value in all rows.
     *
     * @param known one row with those of the given columns that have the same value in all rows
     * @throws UserException what {@link #complete} would throw for every row
     */
    public Block constants(Schema given, Block known) {
        complete(
                new Block(given, given.fields().stream().<Column> map(f -> f.type().newBuilder(0).build()).toList(), 0),
                null);
        for (Field to : taken(given).fields()) {
            if (NothingType.isNothing(given.field(given.indexOf(to.name())).type()) && !to.type().isNullable()
                    && !(to.type() instanceof MixedType)) {
                throw new UserException(ErrorCode.CANNOT_CONVERT_TYPE,
                        "Cannot convert NULL to the type " + to.type().text() + " of column " + to.name());
            }
        }
        Block cast = castOf(known.schema()).apply(known);
        List<Field> fields = new ArrayList<>(cast.schema().fields());
        List<Column> values = new ArrayList<>(cast.columns());
        for (ColumnDefinition c : table.columns()) {
            if (c.expression() == null && given.indexOf(c.name()) < 0 && !nested.has(c)) {
                fields.add(new Field(c.name(), c.type()));
                values.add(defaults(c.type(), 1));
            }
        }
        for (Computed c : programs.computeIfAbsent(new Shape(given, false), this::compile).computed()) {
            c.constant(new Block(new Schema(fields), values, 1)).ifPresent(value -> {
                fields.add(new Field(c.name(), c.type()));
                values.add(value);
            });
        }
        return new Block(new Schema(fields), values, 1);
    }

    /** Whether a cell of the first columns wants its DEFAULT. */
    public static boolean hasOmitted(OmittedMask omitted, int columnCount) {
        for (int i = 0; i < columnCount; i++) {
            if (omitted.hasOmitted(i)) {
                return true;
            }
        }
        return false;
    }

    private boolean hasMaterialized() {
        return table.columns().stream().anyMatch(c -> c.kind() == ColumnDefinition.Kind.MATERIALIZED);
    }

    private static Column merged(DataType type, Column kept, Column computed, OmittedMask omitted, int at) {
        ColumnBuilder merged = type.newBuilder(kept.rowCount());
        for (int row = 0; row < kept.rowCount(); row++) {
            merged.appendFrom(omitted.isOmitted(at, row) ? computed : kept, row);
        }
        return merged.build();
    }

    private Program compile(Shape shape) {
        Schema taken = taken(shape.given());
        List<Computed> computed = order(taken, shape.hasOmitted());
        return new Program(castOf(shape.given()), computed, fromJson(taken, computed));
    }

    private Optional<FromJson> fromJson(Schema taken, List<Computed> computed) {
        // A given column that is also computed has omitted cells, so its values are not final yet.
        Set<String> whole = taken.fields().stream().map(Field::name).collect(Collectors.toCollection(HashSet::new));
        computed.forEach(c -> whole.remove(c.name()));
        List<Computed> chosen = computed.stream()
                .filter(c -> taken.indexOf(c.name()) < 0 && c.expression().gainsFromOthers()
                        && whole.containsAll(c.expression().requiredColumns()))
                .toList();
        return chosen.size() < 2 ? Optional.empty()
                : Optional.of(new FromJson(chosen.stream().map(Computed::name).toList(),
                        CompiledExpressions.compileWithDictionaries(chosen.stream().map(Computed::written).toList(),
                                chosen.stream().map(Computed::type).toList(), taken, contexts)));
    }

    private BlockCast castOf(Schema given) {
        return BlockCast.byName(given, taken(given), zone);
    }

    /** The columns of the table that take a given one. */
    private Schema taken(Schema given) {
        List<Field> target = new ArrayList<>();
        for (ColumnDefinition c : table.columns()) {
            boolean isInsertable = c.isOrdinary() || c.kind() == ColumnDefinition.Kind.EPHEMERAL
                    || (isCopy && c.isStored());
            if (isInsertable && given.indexOf(c.name()) >= 0) {
                target.add(new Field(c.name(), c.type()));
            }
        }
        return new Schema(target);
    }

    /**
     * Columns to compute, each after those that its expression reads; with {@code hasOmitted} also those that are given, since some
     * of their cells are not.
     */
    private List<Computed> order(Schema present, boolean hasOmitted) {
        Map<String, Field> available = new LinkedHashMap<>();
        List<ColumnDefinition> waiting = new ArrayList<>();
        for (ColumnDefinition c : table.columns()) {
            boolean isGiven = present.indexOf(c.name()) >= 0;
            boolean isComputed = c.expression() != null && c.kind() != ColumnDefinition.Kind.ALIAS;
            if (isComputed && (!isGiven || hasOmitted && c.kind() == ColumnDefinition.Kind.DEFAULT)) {
                waiting.add(c);
            } else if (isGiven || c.expression() == null) {
                available.put(c.name(), new Field(c.name(), c.type()));
            }
        }
        List<Computed> ordered = new ArrayList<>();
        while (!waiting.isEmpty()) {
            boolean isMoving = false;
            for (ColumnDefinition c : List.copyOf(waiting)) {
                CompiledExpressions expression = expression(c, available, waiting.size() > 1);
                if (expression != null) {
                    ordered.add(new Computed(c.name(), c.type(), Objects.requireNonNull(c.expression()), expression));
                    available.put(c.name(), new Field(c.name(), c.type()));
                    waiting.remove(c);
                    isMoving = true;
                }
            }
            if (!isMoving) {
                // An unknown name makes the more helpful error.
                waiting.forEach(c -> available.put(c.name(), new Field(c.name(), c.type())));
                waiting.forEach(c -> expression(c, available, false));
                throw new UserException(ErrorCode.CYCLIC_ALIASES, "Defaults of columns " + waiting.stream()
                        .map(ColumnDefinition::name)
                        .toList() + " in table " + table.fullName() + " depend on each other");
            }
        }
        return ordered;
    }

    /** Null when it reads a column that is still to be computed. */
    private @Nullable CompiledExpressions expression(ColumnDefinition column, Map<String, Field> available,
            boolean mayWait) {
        try {
            return CompiledExpressions.compileWithDictionaries(List.of(Objects.requireNonNull(column.expression())),
                    List.of(column.type()), new Schema(List.copyOf(available.values())), contexts);
        } catch (UserException e) {
            if (e.code() == ErrorCode.UNKNOWN_IDENTIFIER && mayWait) {
                return null;
            }
            throw e;
        }
    }

    /** Those columns so far, and the types' defaults of plain columns that were not given. */
    private Block block(Map<String, Column> columns, int rowCount) {
        List<Field> fields = new ArrayList<>();
        List<Column> values = new ArrayList<>();
        for (ColumnDefinition c : table.columns()) {
            Column column = columns.get(c.name());
            if (column != null) {
                fields.add(new Field(c.name(), c.type()));
                values.add(column);
            } else if (c.expression() == null) {
                fields.add(new Field(c.name(), c.type()));
                values.add(defaults(c.type(), rowCount));
            }
        }
        return new Block(new Schema(fields), values, rowCount);
    }

    private static Column defaults(DataType type, int rowCount) {
        return Columns.defaults(type, rowCount).copyFull();
    }
}
