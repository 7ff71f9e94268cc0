package io.millrace.sql.expression;

import io.millrace.sql.bulk.FewNumbers;
import io.millrace.sql.bulk.KeyIndex;
import io.millrace.values.column.Column;
import io.millrace.values.type.DataType;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The right side of IN: combinations of values. Filled once, then only read, by any threads; equal when the same combinations are in it. */
public final class ValueSet {
    private final List<DataType> types;
    private final KeyIndex index;
    private final @Nullable FewNumbers fewNumbers;
    private final Column[] values;
    private final int rowCount;
    private final int size;

    /** Columns of the given types, one per member of the tuple. */
    public ValueSet(List<DataType> types, Column[] columns, int rowCount) {
        this.types = List.copyOf(types);
        this.index = new KeyIndex(types);
        this.index.add(columns, rowCount);
        this.fewNumbers = columns.length == 1 ? FewNumbers.of(types.getFirst(), columns[0], rowCount).orElse(null)
                : null;
        this.values = columns.clone();
        this.rowCount = rowCount;
        this.size = index.size();
    }

    public List<DataType> types() {
        return types;
    }

    /** The members as they were given, perhaps repeated. */
    public Column values(int position) {
        return values[position];
    }

    public long sizeBytes() {
        return index.sizeBytes() + Arrays.stream(values).mapToLong(Column::sizeBytes).sum();
    }

    /** 1 where the row is in the set. Columns are of {@link #types()}. */
    byte[] contains(Column[] columns, int rowCount) {
        if (fewNumbers != null && FewNumbers.takes(columns[0])) {
            return fewNumbers.contains(columns[0], rowCount);
        }
        int[] numbers = index.find(columns, rowCount);
        byte[] out = new byte[rowCount];
        for (int i = 0; i < rowCount; i++) {
            out[i] = (byte) (~numbers[i] >>> 31);
        }
        return out;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        if (this == other) {
            return true;
        }
        if (!(other instanceof ValueSet that) || size != that.size || !types.equals(that.types)) {
            return false;
        }
        for (byte found : contains(that.values, that.rowCount)) {
            if (found == 0) {
                return false;
            }
        }
        return true;
    }

    @Override
    public int hashCode() {
        return types.hashCode() * 31 + size;
    }
}
