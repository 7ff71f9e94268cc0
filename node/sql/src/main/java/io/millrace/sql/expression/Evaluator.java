package io.millrace.sql.expression;

import io.millrace.sql.function.Trait;
import io.millrace.sql.function.logic.LogicFunctions;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.Shape;
import io.millrace.values.column.StringColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DictionaryEncoder;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.dynamic.DynamicType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates expressions over one batch; remembers every result, so that what occurs twice is computed once. Branches of if,
 * and, or and the like that may fail are evaluated only for the rows that reach them. Used by one thread.
 */
public final class Evaluator {
    /** Of more arguments hardly two are equal, and remembering all takes longer than computing one twice. */
    private static final int MANY = 64;

    /** Up to this part of the rows, decoding only those is quicker than decoding all. */
    private static final int FEW_ROWS_PART = 16;

    private static final Set<String> LAZY = Set.of("if", "multiIf", "and", "or", "coalesce", "ifNull");

    private final SlotValues batch;
    private final Map<Integer, Column> parameters;
    private final Map<Bound, Column> known = new HashMap<>();
    /** Those of {@link #known} that are coded, row by row. */
    private final Map<Bound, Column> spelledOut = new HashMap<>();
    /** Rows of the outer batch that this one's rows came from; null when they are the same. */
    private final @Nullable Evaluator outer;
    private final int @Nullable [] outerRows;
    /** What was computed for these rows before a filter picked them; null for anything else. */
    private Function<Bound, @Nullable Column> earlier = _ -> null;

    public Evaluator(Batch batch) {
        this(new SlotValues(batch.rowCount(), slot -> batch.column(slot.id())));
    }

    /** For expressions that read only this slot. */
    public Evaluator(Bound.Slot slot, Column values) {
        this(new Batch(new Layout(List.of(slot)), List.of(values), values.rowCount()));
    }

    public Evaluator(SlotValues batch) {
        this(batch, Map.of(), null, null);
    }

    Evaluator(SlotValues batch, Function<Bound, @Nullable Column> earlier) {
        this(batch);
        this.earlier = earlier;
    }

    private Evaluator(SlotValues batch, Map<Integer, Column> parameters, @Nullable Evaluator outer,
            int @Nullable [] outerRows) {
        this.batch = batch;
        this.parameters = parameters;
        this.outer = outer;
        this.outerRows = outerRows;
    }

    public int rowCount() {
        return outerRows == null ? batch.rowCount() : outerRows.length;
    }

    public Column evaluate(Bound expression) {
        Column column = evaluateCoded(expression);
        DictionaryColumn coded = asCoded(expression, column);
        return coded == null ? column : spelledOut.computeIfAbsent(expression, _ -> coded.copyFlat());
    }

    private static @Nullable DictionaryColumn asCoded(Bound expression, Column column) {
        return column instanceof DictionaryColumn coded && !(expression.type().shape() instanceof Shape.OfDictionary)
                ? coded
                : null;
    }

    /**
     * As {@link #evaluate}, but plain strings may stay coded, as they were stored: a {@link DictionaryColumn} whose entries may repeat.
     * So may a JSON path that has only strings, whatever type it is read as. A function of such a column and constants is computed once for each entry.
     */
    public Column evaluateCoded(Bound expression) {
        if (expression instanceof Bound.Constant) {
            return compute(expression);
        }
        Column found = known.get(expression);
        if (found == null) {
            found = expression instanceof Bound.Slot ? null : earlier.apply(expression);
            found = found == null ? ofOuter(expression) : found;
            found = found == null ? compute(expression) : found;
            known.put(expression, found);
        }
        return found;
    }

    /** Some rows of {@link #evaluateCoded}, which ascend. Of a column that is not read yet, few rows are read by themselves. */
    public Column evaluateAt(Bound expression, int[] rows) {
        return expression instanceof Bound.Slot slot && outer == null && batch.someRows() != null
                && rows.length <= rowCount() / FEW_ROWS_PART && !known.containsKey(slot)
                        ? batch.someRows().apply(slot, rows)
                        : evaluateCoded(expression).gather(rows, rows.length);
    }

    /** Null unless it has been computed, here or before a filter. */
    @Nullable
    Column ifComputed(Bound expression) {
        Column found = known.get(expression);
        return found == null ? earlier.apply(expression) : found;
    }

    /** A branch or a lambda takes its rows from a call that was computed for all rows. Null if there is none. */
    private @Nullable Column ofOuter(Bound expression) {
        if (outer == null || outerRows == null || !(expression instanceof Bound.Call)) {
            return null;
        }
        Column all = outer.ifComputed(expression);
        all = all == null ? outer.ofOuter(expression) : all;
        return all == null || Parts.readsOuterParameter(expression) ? null : all.gather(outerRows, outerRows.length);
    }

    private Column compute(Bound expression) {
        if (outer != null && outerRows != null && expression instanceof Bound.Call call
                && call.function().has(Trait.VOLATILE) && !Parts.any(call, p -> p instanceof Bound.Parameter)) {
            // One value in a row, in a lambda and in a branch, too.
            return outer.evaluate(expression).gather(outerRows, outerRows.length);
        }
        return switch (expression) {
            case Bound.Slot s -> outer != null && outerRows != null
                    ? outer.evaluate(s).gather(outerRows, outerRows.length)
                    : batch.columns().apply(s);
            case Bound.Constant c -> new ConstColumn(c.value(), rowCount());
            case Bound.Parameter p -> parameter(p);
            case Bound.Call c -> call(c);
            case Bound.HigherOrder h -> higherOrder(h);
            case Bound.Membership m -> Objects.requireNonNullElseGet(overEntries(m), () -> membership(m));
        };
    }

    private Column parameter(Bound.Parameter p) {
        Column own = parameters.get(p.id());
        if (own != null) {
            return own;
        }
        if (outer == null || outerRows == null) {
            throw new IllegalStateException("lambda parameter " + p.id() + " outside its lambda");
        }
        return outer.evaluate(p).gather(outerRows, outerRows.length);
    }

    /** Whether a function evaluates the arguments after its first only for the rows that need them. */
    public static boolean isLazy(String function) {
        return LAZY.contains(function);
    }

    private Column call(Bound.Call c) {
        List<Bound> arguments = c.arguments();
        boolean lazy = c.mayThrow() && arguments.size() > 1 && arguments.subList(1, arguments.size())
                .stream()
                .anyMatch(
                        Bound::mayThrow);
        if (lazy) {
            switch (c.function().name()) {
                case "if", "multiIf" -> {
                    return branches(c);
                }
                case "and", "or" -> {
                    return chain(c);
                }
                case "coalesce", "ifNull" -> {
                    return coalesce(c);
                }
                default -> {
                    // evaluated as any other function
                }
            }
        }
        Column ofEntries = c.isVolatile() ? null : overEntries(c);
        if (ofEntries != null) {
            return ofEntries;
        }
        Column[] columns = new Column[arguments.size()];
        for (int i = 0; i < columns.length; i++) {
            Bound argument = arguments.get(i);
            Column column = columns.length > MANY && !argument.isVolatile() ? compute(argument) : evaluate(argument);
            DictionaryColumn coded = asCoded(argument, column);
            columns[i] = coded == null ? column : coded.copyFlat();
        }
        return apply(c, columns);
    }

    /** Null unless all arguments are constants, but for one that is coded and has fewer entries than rows. */
    private @Nullable Column overEntries(Bound expression) {
        Bound varying = null;
        for (Bound argument : expression.children()) {
            if (!(argument instanceof Bound.Constant)) {
                if (varying != null) {
                    return null;
                }
                varying = argument;
            }
        }
        DictionaryColumn coded = varying == null ? null : asCoded(varying, evaluateCoded(varying));
        if (coded == null || coded.dictionary().rowCount() >= rowCount()) {
            return null;
        }
        Column entries = Casts.entries(coded);
        Evaluator ofEntries = new Evaluator(new SlotValues(entries.rowCount(), _ -> entries));
        ofEntries.known.put(varying, entries);
        Column results;
        try {
            results = ofEntries.compute(expression);
        } catch (UserException e) {
            return null; // Perhaps no row has that entry any more. If one has, the rows fail as well.
        }
        int from = coded.offset();
        if (results instanceof StringColumn) {
            return new DictionaryColumn(results, false, coded.codes(), from, rowCount());
        }
        int[] codes = from == 0 ? coded.codes() : Arrays.copyOfRange(coded.codes(), from, from + rowCount());
        return Allowance.leaving(Column::sizeBytes, () -> results.gather(codes, rowCount()));
    }

    private Column apply(Bound.Call c, Column[] arguments) {
        int n = rowCount();
        return Allowance.leaving(Column::sizeBytes, () -> {
            // Before the function: elements of arrays may be more rows than any batch has.
            Allowance.ask(8L * n);
            return c.kernel().apply(arguments, n);
        });
    }

    /** An evaluator over some of this one's rows. */
    private Evaluator over(int[] rows, int count) {
        return new Evaluator(batch, Map.of(), this, Arrays.copyOf(rows, count));
    }

    /** The expression's values at the given rows, defaults elsewhere. */
    private Column scattered(Bound expression, int[] rows, int count) {
        if (count == rowCount()) {
            return evaluate(expression);
        }
        if (expression instanceof Bound.Constant || !expression.mayThrow() || known.containsKey(expression)) {
            return evaluate(expression);
        }
        Column some = count == 0 ? null : Columns.full(over(rows, count).evaluate(expression));
        ColumnBuilder out = expression.type().newBuilder(rowCount());
        int at = 0;
        for (int i = 0; i < rowCount(); i++) {
            if (some != null && at < count && rows[at] == i) {
                out.appendFrom(some, at++);
            } else {
                out.appendDefault();
            }
        }
        return out.build();
    }

    private Column branches(Bound.Call c) {
        List<Bound> arguments = c.arguments();
        Column[] columns = new Column[arguments.size()];
        int n = rowCount();
        int[] open = ColumnShapes.sequence(n);
        int openCount = n;
        for (int k = 0; k + 1 < arguments.size(); k += 2) {
            Column condition = scattered(arguments.get(k), open, openCount);
            columns[k] = condition;
            byte[] truths = LogicFunctions.truths(condition, arguments.get(k).type(), n);
            int[] taken = new int[openCount];
            int takenCount = 0;
            int[] rest = new int[openCount];
            int restCount = 0;
            for (int i = 0; i < openCount; i++) {
                // Branch-free, as conditions are often hard to predict. Only a true value has its lowest bit set.
                int isTaken = truths[open[i]] & 1;
                taken[takenCount] = open[i];
                rest[restCount] = open[i];
                takenCount += isTaken;
                restCount += 1 - isTaken;
            }
            columns[k + 1] = scattered(arguments.get(k + 1), taken, takenCount);
            open = rest;
            openCount = restCount;
        }
        columns[columns.length - 1] = scattered(arguments.getLast(), open, openCount);
        return apply(c, columns);
    }

    private Column chain(Bound.Call c) {
        String name = c.function().name();
        byte decided = (byte) (name.equals("and") ? 0 : 1);
        List<Bound> arguments = c.arguments();
        int n = rowCount();
        byte[] out = LogicFunctions.truths(evaluate(arguments.getFirst()), arguments.getFirst().type(), n);
        for (int k = 1; k < arguments.size(); k++) {
            int[] rows = new int[n];
            int count = 0;
            for (int i = 0; i < n; i++) {
                if (out[i] != decided) {
                    rows[count++] = i;
                }
            }
            byte[] more = LogicFunctions.truths(scattered(arguments.get(k), rows, count), arguments.get(k).type(), n);
            LogicFunctions.combine(name, out, more);
        }
        byte[] nulls = new byte[n];
        for (int i = 0; i < n; i++) {
            if (out[i] == 2) {
                nulls[i] = 1;
                out[i] = 0;
            }
        }
        Column values = ColumnShapes.ofBytes(out, n);
        return c.type() instanceof NullableType ? ColumnShapes.withMask(values, nulls) : values;
    }

    private Column coalesce(Bound.Call c) {
        List<Bound> arguments = c.arguments();
        Column[] columns = new Column[arguments.size()];
        int n = rowCount();
        int[] open = ColumnShapes.sequence(n);
        int openCount = n;
        for (int k = 0; k < columns.length; k++) {
            columns[k] = scattered(arguments.get(k), open, openCount);
            int count = 0;
            int[] rest = new int[openCount];
            for (int i = 0; i < openCount; i++) {
                if (DynamicType.isNull(arguments.get(k).type(), columns[k], open[i])) {
                    rest[count++] = open[i];
                }
            }
            open = rest;
            openCount = count;
        }
        return apply(c, columns);
    }

    private Column higherOrder(Bound.HigherOrder h) {
        Column inSteps = ConstantArrays.evaluate(h, evaluate(h.arrays().getFirst()),
                some -> over(some, some.length).evaluate(h));
        if (inSteps != null) {
            return inSteps;
        }
        ArrayColumn[] arrays = new ArrayColumn[h.arrays().size()];
        for (int i = 0; i < arrays.length; i++) {
            arrays[i] = ColumnShapes.compact(evaluate(h.arrays().get(i)));
            for (int r = 0; r < rowCount() && i > 0; r++) {
                if (arrays[i].lengthAt(r) != arrays[0].lengthAt(r)) {
                    throw new UserException(ErrorCode.SIZES_OF_ARRAYS_DONT_MATCH, "Arrays passed to " + h.name()
                            + " must have equal size");
                }
            }
        }
        ArrayColumn first = arrays[0];
        Map<Integer, Column> own = new HashMap<>();
        for (int i = 0; i < arrays.length; i++) {
            own.put(h.parameters().get(i).id(), arrays[i].elements());
        }
        Column results = Columns.full(overElements(h.body(), first, own).evaluate(h.body()));
        DataType element = ((ArrayType) h.arrays().getFirst().type()).element();
        return Allowance.leaving(Column::sizeBytes,
                () -> h.function().apply(results, h.body().type(), first, element));
    }

    /** An evaluator for the body of a lambda. It knows the row of each element only if the body reads more than its parameters. */
    private Evaluator overElements(Bound body, ArrayColumn arrays, Map<Integer, Column> own) {
        int total = arrays.elements().rowCount();
        if (!body.isVolatile() && !Parts.any(body,
                part -> part instanceof Bound.Slot || part instanceof Bound.Parameter p && !own.containsKey(p.id()))) {
            return new Evaluator(new SlotValues(total, batch.columns()), own, null, null);
        }
        int[] rows = new int[Allowance.arrayLength(total, 4)];
        for (int r = 0; r < rowCount(); r++) {
            Arrays.fill(rows, arrays.startAt(r), arrays.endAt(r), r);
        }
        return new Evaluator(batch, own, this, rows);
    }

    private Column membership(Bound.Membership m) {
        if (m.type() instanceof LowCardinalityType low) {
            Column column = evaluate(m.values().getFirst());
            if (column instanceof DictionaryColumn d && !d.isNullable()
                    && m.set().types().getFirst().equals(TypeTraits.plain(m.values().getFirst().type()))) {
                // Each entry of the dictionary is looked up once.
                Column entries = d.dictionary();
                byte[] found = m.set().contains(new Column[] {entries}, entries.rowCount());
                for (int i = 0; i < found.length; i++) {
                    found[i] ^= (byte) (m.negated() ? 1 : 0);
                }
                return new DictionaryEncoder(low).remap(d, ColumnShapes.ofBytes(found, found.length));
            }
            DataType plain = low.inner();
            Column flat = membership(new Bound.Membership(m.values(), m.set(), m.negated(), plain));
            return new DictionaryEncoder(low).encode(Columns.full(flat));
        }
        int n = rowCount();
        Column[] columns = new Column[m.values().size()];
        byte[] nulls = null;
        boolean constant = true;
        for (int i = 0; i < columns.length; i++) {
            Bound value = m.values().get(i);
            Column column = evaluate(value);
            constant &= column instanceof ConstColumn;
            DataType wanted = m.set().types().get(i);
            if (value.type().isNullable()) {
                byte[] mask = ColumnShapes.nullMask(column);
                if (mask != null) {
                    nulls = nulls == null ? mask : or(nulls, mask);
                }
            }
            // Beyond LowCardinality, the types differ only for NULL and [], and in fragments of the previous release.
            columns[i] = wanted.equals(value.type()) ? column
                    : Casts.of(value.type(), wanted, java.time.ZoneOffset.UTC).apply(column);
        }
        byte[] out = constant && n > 1 ? m.set().contains(slices(columns), 1) : m.set().contains(columns, n);
        if (constant && n > 1) {
            byte one = out[0];
            out = new byte[n];
            Arrays.fill(out, one);
        }
        if (nulls != null && m.type() == NumberType.UINT8) {
            for (int i = 0; i < n; i++) {
                out[i] &= (byte) (1 - nulls[i]);
            }
        }
        if (m.negated()) {
            for (int i = 0; i < n; i++) {
                out[i] ^= 1;
            }
        }
        Column values = ColumnShapes.ofBytes(out, n);
        if (m.type() == NumberType.UINT8) {
            return values;
        }
        if (nulls != null) {
            for (int i = 0; i < n; i++) {
                out[i] &= (byte) (1 - nulls[i]);
            }
        }
        return ColumnShapes.withMask(values, nulls);
    }

    private static Column[] slices(Column[] columns) {
        Column[] out = new Column[columns.length];
        for (int i = 0; i < out.length; i++) {
            out[i] = columns[i].slice(0, 1);
        }
        return out;
    }

    private static byte[] or(byte[] a, byte[] b) {
        for (int i = 0; i < a.length; i++) {
            a[i] |= b[i];
        }
        return a;
    }

    /** Whether a type can be a condition. */
    public static boolean isCondition(DataType type) {
        return NumberRules.isNumber(TypeTraits.plain(type)) || NothingType.isNothing(type);
    }
}
