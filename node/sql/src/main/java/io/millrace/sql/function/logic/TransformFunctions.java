package io.millrace.sql.function.logic;

import io.millrace.sql.bulk.KeyIndex;
import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.values.cast.Casts;
import io.millrace.values.cast.Supertype;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberType;
import java.util.List;

/** transform, and functions that look at the block they are in. */
public final class TransformFunctions implements FunctionFamily {

    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("transform", (a, c) -> transform(a, c), Trait.HANDLES_NULLS);
        r.add("rowNumberInBlock",
                (a, c) -> new Resolved(NumberType.UINT64, (columns, n) -> Kernels.longs(NumberType.UINT64, n,
                        row -> row)),
                Trait.VOLATILE);
        r.add("rowNumberInAllBlocks", (a, c) -> {
            long[] before = new long[1];
            return new Resolved(NumberType.UINT64, (columns, n) -> {
                long start = before[0];
                before[0] += n;
                return Kernels.longs(NumberType.UINT64, n, row -> start + row);
            });
        }, Trait.VOLATILE);
        r.add("blockSize",
                (a, c) -> new Resolved(NumberType.UINT64,
                        (columns, n) -> ColumnShapes.constantLong(NumberType.UINT64, n, n)),
                Trait.VOLATILE);
    }

    /** transform(x, from, to[, default]): both arrays constant. */
    private static Resolved transform(List<Argument> a, FunctionContext c) {
        Signatures.count("transform", a, 3, 4);
        DataType from = Signatures.element("transform", a, 1);
        DataType to = Signatures.element("transform", a, 2);
        Column fromConstant = a.get(1).constant();
        Column toConstant = a.get(2).constant();
        if (fromConstant == null || toConstant == null) {
            throw new UserException(ErrorCode.ILLEGAL_COLUMN,
                    "Second and third arguments of function transform must be constant arrays.");
        }
        DataType keyType = Supertype.of(a.getFirst().type(), from);
        DataType type = Supertype.of(to, a.size() == 4 ? a.get(3).type() : a.getFirst().type());
        Conversion toKey = Casts.of(a.getFirst().type(), keyType, c.serverZone());
        Conversion fallback = Casts.of(a.size() == 4 ? a.get(3).type() : a.getFirst().type(), type, c.serverZone());
        ArrayColumn keys = ColumnShapes.compact(fromConstant);
        ArrayColumn values = ColumnShapes.compact(toConstant);
        if (keys.lengthAt(0) != values.lengthAt(0)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Second and third arguments of function transform must be arrays of same "
                            + "size");
        }
        Column keyColumn = Columns.full(Casts.of(a.get(1).type(), new ArrayType(keyType), c.serverZone()).apply(keys));
        Column valueColumn = Columns.full(Casts.of(a.get(2).type(), new ArrayType(type), c.serverZone()).apply(values));
        KeyIndex index = new KeyIndex(List.of(keyType));
        Column keyElements = ColumnShapes.compact(keyColumn).elements();
        int[] numbers = index.add(new Column[] {keyElements}, keyElements.rowCount());
        int[] rowOf = new int[index.size()];
        for (int i = numbers.length - 1; i >= 0; i--) {
            rowOf[numbers[i]] = i;
        }
        Column valueElements = ColumnShapes.compact(valueColumn).elements();
        return new Resolved(type, (columns, n) -> {
            int[] found = index.find(new Column[] {Columns.full(toKey.apply(columns[0]))}, n);
            Column otherwise = fallback.apply(columns[a.size() == 4 ? 3 : 0]);
            ColumnBuilder out = type.newBuilder(n);
            for (int i = 0; i < n; i++) {
                if (found[i] >= 0) {
                    out.appendFrom(valueElements, rowOf[found[i]]);
                } else {
                    out.appendFrom(otherwise, i);
                }
            }
            return out.build();
        });
    }
}
