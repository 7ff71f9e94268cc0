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
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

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
        r.add("tupleElement", (a, c) -> element(a), Trait.HANDLES_NULLS, Trait.HANDLES_LOW_CARDINALITY);
        r.overload("concat", TupleFunctions::areTuples, (a, c) -> concat(a));
        r.overload("reverse", TupleFunctions::areTuples, (a, c) -> reverse(a));
        r.add("arrayZip", (a, c) -> zip("arrayZip", a, List.of()), Trait.HANDLES_NULLS, Trait.HANDLES_LOW_CARDINALITY,
                Trait.MAY_THROW);
    }

    private static Resolved tuple(List<Argument> a) {
        return new Resolved(new TupleType(a.stream().map(Argument::type).toList()),
                (columns, n) -> new TupleColumn(Arrays.stream(columns).map(Columns::full).toList(), n));
    }

    static boolean isTuple(Argument argument) {
        return TypeTraits.plain(argument.type()) instanceof TupleType;
    }

    static boolean areTuples(List<Argument> a) {
        return !a.isEmpty() && a.stream().allMatch(TupleFunctions::isTuple);
    }

    static TupleType tupleAt(String name, List<Argument> a, int index) {
        if (TypeTraits.plain(a.get(index).type()) instanceof TupleType tuple) {
            return tuple;
        }
        throw Signatures.illegal(name, a, index);
    }

    private static Resolved reverse(List<Argument> a) {
        Signatures.count("reverse", a, 1);
        TupleType tuple = tupleAt("reverse", a, 0);
        return new Resolved(new TupleType(tuple.elements().reversed(), tuple.names().reversed()),
                (columns, n) -> new TupleColumn(((TupleColumn) Columns.full(columns[0])).elements().reversed(), n));
    }

    /** One tuple with the members of all. */
    private static Resolved concat(List<Argument> a) {
        List<DataType> elements = a.stream().flatMap(x -> ((TupleType) x.type()).elements().stream()).toList();
        return new Resolved(new TupleType(elements), (columns, n) -> new TupleColumn(Arrays.stream(columns)
                .flatMap(column -> ((TupleColumn) Columns.full(column)).elements().stream())
                .toList(), n));
    }

    private static Resolved element(List<Argument> a) {
        Signatures.count("tupleElement", a, 2, 3);
        DataType given = a.getFirst().type();
        if (given.equals(NothingType.NULL)) {
            return new Resolved(given, (columns, n) -> columns[0]);
        }
        TupleType tuple = Subcolumn.tupleIn(given);
        if (tuple == null) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "First argument for function tupleElement must be Tuple or array of these. Actual " + given.text());
        }
        int place = place(a, tuple);
        return place < 0 ? otherwise(a)
                : Subcolumn.element(given, place).ofFirstArgument();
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
        long number = isName ? IntStream.range(0, size).mapToObj(tuple::nameAt).toList().indexOf(wanted.string()) + 1L
                : wanted.integer();
        if (number != 0 && number >= -size && number <= size) {
            return (int) (number > 0 ? number - 1 : size + number);
        }
        if (a.size() == 3) {
            return -1;
        }
        throw isName
                ? new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Tuple doesn't have element with name '" + wanted.string() + "'")
                : new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                        "Tuple doesn't have element with index '" + number + "'");
    }

    static Resolved zip(String name, List<Argument> a, List<String> names) {
        List<DataType> elements = new ArrayList<>();
        for (Argument argument : a) {
            if (!(argument.type() instanceof ArrayType array)) {
                throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT, "Argument " + (elements.size() + 1)
                        + " of function " + name + " must be array. Found " + argument.type().text() + " instead");
            }
            elements.add(array.element());
        }
        ArrayType type = new ArrayType(new TupleType(elements, names));
        return new Resolved(type, elements.isEmpty() ? (columns, n) -> Columns.defaults(type, n)
                : (columns, n) -> zipped(name, columns, n));
    }

    private static Column zipped(String name, Column[] columns, int rowCount) {
        ArrayColumn first = ColumnShapes.compact(columns[0]);
        List<Column> elements = new ArrayList<>();
        for (Column column : columns) {
            ArrayColumn array = ColumnShapes.compact(column);
            for (int row = 0; row < rowCount; row++) {
                if (array.lengthAt(row) != first.lengthAt(row)) {
                    throw new UserException(ErrorCode.SIZES_OF_ARRAYS_DONT_MATCH,
                            "The argument 1 and argument " + (elements.size() + 1)
                                    + " of function " + name + " have different array sizes");
                }
            }
            elements.add(array.elements());
        }
        return ColumnShapes.withElements(first, new TupleColumn(elements, first.elements().rowCount()));
    }
}
