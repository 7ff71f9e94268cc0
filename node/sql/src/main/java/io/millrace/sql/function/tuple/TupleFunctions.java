package io.millrace.sql.function.tuple;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Tuples: building, taking apart, from arrays. */
public final class TupleFunctions implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("tuple", (a, c) -> tuple(a), Trait.HANDLES_NULLS, Trait.HANDLES_LOW_CARDINALITY);
        r.add("tupleConcat", (a, c) -> {
            Signatures.count("tupleConcat", a, 1, Integer.MAX_VALUE);
            if (!areTuples(a)) {
                throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                        "Illegal type of an argument of function tupleConcat: all must be tuples");
            }
            return concat(a);
        }, Trait.HANDLES_LOW_CARDINALITY);
        r.add("tupleElement", (a, c) -> element(a), Trait.HANDLES_LOW_CARDINALITY);
        r.add("arrayZip", (a, c) -> zip(a), Trait.HANDLES_NULLS, Trait.HANDLES_LOW_CARDINALITY, Trait.MAY_THROW);
    }

    private static Resolved tuple(List<Argument> a) {
        return new Resolved(new TupleType(a.stream().map(Argument::type).toList()),
                (columns, n) -> new TupleColumn(Arrays.stream(columns).map(Columns::full).toList(), n));
    }

    public static boolean areTuples(List<Argument> a) {
        return !a.isEmpty() && a.stream().allMatch(x -> x.type() instanceof TupleType);
    }

    /** One tuple with the members of all. */
    public static Resolved concat(List<Argument> a) {
        List<DataType> elements = a.stream().flatMap(x -> ((TupleType) x.type()).elements().stream()).toList();
        return new Resolved(new TupleType(elements), (columns, n) -> new TupleColumn(Arrays.stream(columns)
                .flatMap(column -> ((TupleColumn) Columns.full(column)).elements().stream())
                .toList(), n));
    }

    private static Resolved element(List<Argument> a) {
        Signatures.count("tupleElement", a, 2, 3);
        DataType given = a.getFirst().type();
        if (given instanceof ArrayType array && array.element() instanceof TupleType tuple) {
            int place = place(a, tuple);
            return place < 0 ? otherwise(a) : new Resolved(new ArrayType(tuple.elements().get(place)), (columns, n) -> {
                ArrayColumn rows = ColumnShapes.compact(columns[0]);
                return ColumnShapes.withElements(rows, ((TupleColumn) rows.elements()).elements().get(place));
            });
        }
        if (!(given instanceof TupleType tuple)) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "First argument for function tupleElement must be Tuple or array of these. Actual " + given.text());
        }
        int place = place(a, tuple);
        return place < 0 ? otherwise(a)
                : new Resolved(tuple.elements().get(place),
                        (columns, n) -> ((TupleColumn) Columns.full(columns[0])).elements().get(place));
    }

    /** The third argument stands for a member that is not there. */
    private static Resolved otherwise(List<Argument> a) {
        return new Resolved(a.get(2).type(), (columns, n) -> columns[2]);
    }

    /** From 0; -1 when there is none but a default for it. Negative numbers count from the end. */
    private static int place(List<Argument> a, TupleType tuple) {
        Argument wanted = a.get(1);
        boolean isName = StringType.isStringLike(wanted.type());
        if (!wanted.isConstant() || !isName && !NumberRules.isInteger(wanted.type())) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "Second argument to tupleElement must be a constant Int, UInt or String");
        }
        int size = tuple.elements().size();
        long number = isName ? 0 : wanted.integer();
        if (number != 0 && Math.abs(number) <= size) {
            return (int) (number > 0 ? number - 1 : size + number);
        }
        if (a.size() == 3) {
            return -1;
        }
        // No member has a name yet.
        throw isName
                ? new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Tuple doesn't have element with name '" + wanted.string() + "'")
                : new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                        "Tuple doesn't have element with index '" + number + "'");
    }

    private static Resolved zip(List<Argument> a) {
        List<DataType> elements = new ArrayList<>();
        for (Argument argument : a) {
            if (!(argument.type() instanceof ArrayType array)) {
                throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT, "Argument " + (elements.size() + 1)
                        + " of function arrayZip must be array. Found " + argument.type().text() + " instead");
            }
            elements.add(array.element());
        }
        ArrayType type = new ArrayType(new TupleType(elements));
        return new Resolved(type, elements.isEmpty() ? (columns, n) -> Columns.defaults(type, n)
                : TupleFunctions::zipped);
    }

    private static Column zipped(Column[] columns, int rowCount) {
        ArrayColumn first = ColumnShapes.compact(columns[0]);
        List<Column> elements = new ArrayList<>();
        for (Column column : columns) {
            ArrayColumn array = ColumnShapes.compact(column);
            for (int row = 0; row < rowCount; row++) {
                if (array.lengthAt(row) != first.lengthAt(row)) {
                    throw new UserException(ErrorCode.SIZES_OF_ARRAYS_DONT_MATCH,
                            "The argument 1 and argument " + (elements.size() + 1)
                                    + " of function arrayZip have different array sizes");
                }
            }
            elements.add(array.elements());
        }
        return ColumnShapes.withElements(first, new TupleColumn(elements, first.elements().rowCount()));
    }
}
