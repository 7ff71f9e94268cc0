package io.millrace.values.column;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * One value of each of {@code elements}. So far a type of queries only: {@link DataTypes#parse} does not know it, so no table
 * has it.
 */
public record TupleType(List<DataType> elements) implements DataType {
    public TupleType {
        elements = List.copyOf(elements);
    }

    /** What a table answers that is asked to keep tuples. */
    public static UserException notStored() {
        return new UserException(ErrorCode.NOT_IMPLEMENTED, "Not supported: a tuple in a table");
    }

    @Override
    public String text() {
        return elements.stream().map(DataType::text).collect(Collectors.joining(", ", "Tuple(", ")"));
    }

    @Override
    public ColumnBuilder newBuilder(int expectedRowCount) {
        return new TupleColumnBuilder(elements.stream().map(e -> e.newBuilder(expectedRowCount)).toList());
    }
}
