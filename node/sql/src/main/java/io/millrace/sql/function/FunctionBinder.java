package io.millrace.sql.function;

import io.millrace.values.cast.Casts;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DictionaryEncoder;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.nothing.NothingType;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Resolves a function and puts around its kernel what most functions have in common: constants, dictionaries, NULLs. */
public final class FunctionBinder {
    private FunctionBinder() {}

    /** For a function that is made of the built-in function {@code name}. */
    public static Resolved bind(String name, List<Argument> arguments, FunctionContext context) {
        return bind(Objects.requireNonNull(context.functions().find(name), name), arguments, context);
    }

    public static Resolved bind(FunctionDefinition function, List<Argument> arguments, FunctionContext context) {
        FunctionDefinition definition = context.functions().overloadFor(function, arguments);
        Resolved resolved = DynamicCall.isOne(definition, arguments) ? DynamicCall.bind(function, arguments, context)
                : definition.has(Trait.HANDLES_LOW_CARDINALITY)
                        ? withNulls(definition, arguments, context)
                        : withDictionaries(definition, arguments, context);
        boolean foldable = !definition.has(Trait.VOLATILE);
        Kernel kernel = resolved.kernel();
        Kernel folding = (columns, rowCount) -> {
            if (!foldable || rowCount == 1 || columns.length == 0) {
                return kernel.apply(columns, rowCount);
            }
            for (Column c : columns) {
                if (!(c instanceof ConstColumn)) {
                    return kernel.apply(columns, rowCount);
                }
            }
            Column[] ones = new Column[columns.length];
            for (int i = 0; i < ones.length; i++) {
                ones[i] = columns[i].slice(0, 1);
            }
            return new ConstColumn(Columns.full(kernel.apply(ones, 1)), rowCount);
        };
        return new Resolved(resolved.type(),
                kernel instanceof ByTypeKernel byType ? new ByTypeKernel(byType.place(), folding) : folding);
    }

    private static Resolved withDictionaries(FunctionDefinition definition, List<Argument> arguments,
            FunctionContext context) {
        List<Argument> plain = arguments.stream().map(Argument::withoutLowCardinality).toList();
        Resolved inner = withNulls(definition, plain, context);
        if (plain.equals(arguments)) {
            return inner;
        }
        boolean[] isLow = new boolean[arguments.size()];
        for (int i = 0; i < isLow.length; i++) {
            isLow[i] = !plain.get(i).type().equals(arguments.get(i).type());
        }
        List<Argument> varying = arguments.stream().filter(a -> !a.isConstant()).toList();
        Predicate<Argument> isCoded = a -> a.type() instanceof LowCardinalityType;
        boolean alone = varying.size() <= 1 && varying.stream().allMatch(isCoded)
                && arguments.stream().anyMatch(isCoded);
        if (!alone || !inner.type().canBeLowCardinality() || definition.has(Trait.PLAIN_RESULT)
                || definition.has(Trait.VOLATILE)) {
            return new Resolved(inner.type(),
                    (columns, rowCount) -> inner.kernel().apply(undictionaried(columns, isLow), rowCount));
        }
        LowCardinalityType type = new LowCardinalityType(inner.type());
        int dictionaryAt = varying.isEmpty() ? -1 : arguments.indexOf(varying.getFirst());
        return new Resolved(type, (columns, rowCount) -> {
            DictionaryColumn source = dictionaryAt >= 0 && columns[dictionaryAt] instanceof DictionaryColumn d ? d
                    : null;
            Supplier<Column> byRows = () -> new DictionaryEncoder(type)
                    .encode(Columns.full(inner.kernel().apply(undictionaried(columns, isLow), rowCount)));
            if (source == null || source.dictionary().rowCount() > rowCount) {
                return byRows.get();
            }
            int entries = source.dictionary().rowCount();
            Column[] over = new Column[columns.length];
            for (int i = 0; i < columns.length; i++) {
                over[i] = i == dictionaryAt ? Casts.entries(source)
                        : new ConstColumn(Columns.full(ColumnShapes.withoutDictionary(columns[i]).slice(0, 1)),
                                entries);
            }
            return Casts.byEntriesOrRows(
                    () -> new DictionaryEncoder(type).remap(source, inner.kernel().apply(over, entries)), byRows);
        });
    }

    private static Column[] undictionaried(Column[] columns, boolean[] isLow) {
        Column[] out = columns.clone();
        for (int i = 0; i < out.length; i++) {
            if (isLow[i]) {
                out[i] = ColumnShapes.withoutDictionary(out[i]);
            }
        }
        return out;
    }

    private static Resolved withNulls(FunctionDefinition definition, List<Argument> arguments,
            FunctionContext context) {
        if (definition.has(Trait.HANDLES_NULLS) || arguments.stream().noneMatch(a -> a.type().isNullable())) {
            return definition.function().resolve(arguments, context);
        }
        if (arguments.stream().anyMatch(a -> NothingType.isNothing(a.type()) && a.type().isNullable())) {
            return Kernels.defaults(NothingType.NULL);
        }
        List<Argument> plain = arguments.stream().map(Argument::withoutNullable).toList();
        Resolved inner = definition.function().resolve(plain, context);
        DataType type = definition.has(Trait.KEEPS_NULLS) ? Signatures.nullable(inner.type())
                : TypeTraits.asNullable(inner.type());
        boolean guarded = definition.has(Trait.MAY_THROW) || !type.isNullable();
        return new Resolved(type, (columns, rowCount) -> overNulls(inner, type, columns, rowCount, guarded));
    }

    private static Column overNulls(Resolved inner, DataType type, Column[] columns, int rowCount, boolean guarded) {
        byte[] mask = null;
        Column[] values = new Column[columns.length];
        for (int i = 0; i < columns.length; i++) {
            byte[] nulls = ColumnShapes.nullMask(columns[i]);
            values[i] = ColumnShapes.withoutNulls(columns[i]);
            if (nulls != null) {
                if (mask == null) {
                    mask = nulls;
                } else {
                    for (int r = 0; r < rowCount; r++) {
                        mask[r] |= nulls[r];
                    }
                }
            }
        }
        if (mask == null) {
            Column result = inner.kernel().apply(values, rowCount);
            return type.isNullable() ? mask(result, null) : result;
        }
        if (!guarded) {
            try {
                return mask(inner.kernel().apply(values, rowCount), mask.clone());
            } catch (UserException e) {
                // The failure may come from a value under a NULL. The retry below sees only the other rows.
            }
        }
        // The values at NULLs mean nothing, and the kernel might refuse them: it does not get to see them.
        int[] rows = new int[rowCount];
        int n = 0;
        for (int r = 0; r < rowCount; r++) {
            if (mask[r] == 0) {
                rows[n++] = r;
            }
        }
        for (int i = 0; i < values.length; i++) {
            values[i] = values[i].gather(rows, n);
        }
        Column some = n == 0 ? null : Columns.full(inner.kernel().apply(values, n));
        ColumnBuilder out = type.newBuilder(rowCount);
        int at = 0;
        for (int r = 0; r < rowCount; r++) {
            if (mask[r] != 0 || some == null) {
                out.appendDefault();
            } else {
                out.appendFrom(some, at++);
            }
        }
        return out.build();
    }

    /** A result that may have NULLs of its own. */
    private static Column mask(Column result, byte @org.jspecify.annotations.Nullable [] mask) {
        Column full = Columns.full(result);
        byte[] own = ColumnShapes.nullMask(full);
        if (own != null && mask != null) {
            for (int r = 0; r < own.length; r++) {
                mask[r] |= own[r];
            }
        }
        return ColumnShapes.withMask(ColumnShapes.withoutNulls(full), mask == null ? own : mask);
    }
}
