package io.millrace.sql.function.tuple;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.StringInput;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.column.TupleColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/** Functions that read or give the names of a tuple's elements. */
public final class TupleNameFunctions implements FunctionFamily {
    private static final Trait[] RAW = {Trait.HANDLES_NULLS, Trait.HANDLES_LOW_CARDINALITY};

    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("getSubcolumn", (a, c) -> subcolumn(a), RAW);
        r.add("tupleNames", (a, c) -> names(only("tupleNames", a)), RAW);
        r.add("tupleToNameValuePairs", (a, c) -> pairs(only("tupleToNameValuePairs", a)));
        r.add("flattenTuple", (a, c) -> flatten(only("flattenTuple", a)), Trait.HANDLES_LOW_CARDINALITY);
        r.add("nested", (a, c) -> nested(a), Trait.HANDLES_NULLS, Trait.HANDLES_LOW_CARDINALITY, Trait.MAY_THROW);
    }

    private static TupleType only(String name, List<Argument> a) {
        Signatures.count(name, a, 1);
        return TupleFunctions.tupleAt(name, a, 0);
    }

    private static Resolved subcolumn(List<Argument> a) {
        Signatures.count("getSubcolumn", a, 2);
        String path = Signatures.constantString("getSubcolumn", a, 1);
        Subcolumn found = Subcolumn.find(a.getFirst().type(), path);
        if (found == null) {
            throw new UserException(ErrorCode.ILLEGAL_COLUMN,
                    "Type " + a.getFirst().type().text() + " has no subcolumn " + path);
        }
        return found.ofFirstArgument();
    }

    private static Column nameColumn(TupleType tuple) {
        return Kernels.strings(tuple.elements().size(), (i, out) -> out.put(tuple.nameAt(i)));
    }

    private static Resolved names(TupleType tuple) {
        Column names = new ArrayColumn(new int[] {0, tuple.elements().size()}, 0, 1, nameColumn(tuple));
        return new Resolved(new ArrayType(StringType.STRING), (columns, n) -> new ConstColumn(names, n));
    }

    private static Resolved pairs(TupleType tuple) {
        if (tuple.elements().stream().distinct().count() != 1) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "Function tupleToNameValuePairs needs elements of one type, got " + tuple.text());
        }
        Column names = nameColumn(tuple);
        ArrayType type = new ArrayType(new TupleType(List.of(StringType.STRING, tuple.elements().getFirst())));
        return new Resolved(type, (columns, n) -> {
            List<Column> values = ((TupleColumn) Columns.full(columns[0])).elements();
            ArrayColumnBuilder out = (ArrayColumnBuilder) type.newBuilder(n);
            TupleColumnBuilder pair = (TupleColumnBuilder) out.elements();
            for (int row = 0; row < n; row++) {
                for (int i = 0; i < values.size(); i++) {
                    pair.elements().get(0).appendFrom(names, i);
                    pair.elements().get(1).appendFrom(values.get(i), row);
                    pair.endRow();
                }
                out.endRow();
            }
            return out.build();
        });
    }

    private static Resolved flatten(TupleType tuple) {
        if (!tuple.hasNames()) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "Function flattenTuple needs a tuple with names, got " + tuple.text());
        }
        List<String> paths = leafPaths(tuple, "");
        List<Subcolumn> leaves = paths.stream()
                .map(path -> Objects.requireNonNull(Subcolumn.find(tuple, path)))
                .toList();
        return new Resolved(new TupleType(leaves.stream().map(Subcolumn::type).toList(), paths), (columns, n) -> {
            Column full = Columns.full(columns[0]);
            return new TupleColumn(leaves.stream().map(leaf -> leaf.reader().apply(full)).toList(), n);
        });
    }

    private static List<String> leafPaths(TupleType tuple, String prefix) {
        List<String> paths = new ArrayList<>();
        for (int i = 0; i < tuple.elements().size(); i++) {
            TupleType inner = Subcolumn.tupleIn(tuple.elements().get(i));
            String path = prefix + tuple.nameAt(i);
            paths.addAll(inner != null && inner.hasNames() ? leafPaths(inner, path + ".") : List.of(path));
        }
        return paths;
    }

    private static Resolved nested(List<Argument> a) {
        Signatures.count("nested", a, 2, Integer.MAX_VALUE);
        Column given = a.getFirst().constant();
        if (given == null || !a.getFirst().type().equals(new ArrayType(StringType.STRING))
                || ((ArrayColumn) given).lengthAt(0) != a.size() - 1) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The first argument of function nested must be a constant array of " + (a.size() - 1) + " names");
        }
        StringInput names = StringInput.of(ColumnShapes.compact(given).elements());
        Resolved zip = TupleFunctions.zip("nested", a.subList(1, a.size()),
                IntStream.range(0, a.size() - 1).mapToObj(names::string).toList());
        return new Resolved(zip.type(),
                (columns, n) -> zip.kernel().apply(Arrays.copyOfRange(columns, 1, columns.length), n));
    }
}
