package io.millrace.values.type.tuple;

import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.CastContext;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One value of each of {@code elements}. So far a type of queries only: the parser of types does not know it, so no table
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
    public Shape shape() {
        return new Shape.OfTuple(elements.stream().map(DataType::shape).toList());
    }

    @Override
    public ValueReader newReader(ReadContext context, ColumnBuilder to) {
        throw notStored();
    }

    @Override
    public ValueWriter newWriter(FormatSettings settings) {
        return new TupleWriter(elements.stream().map(e -> e.newWriter(settings)).toList(), settings);
    }

    @Override
    public @Nullable Conversion castFrom(DataType from, CastContext context) {
        if (!(from instanceof TupleType other) || other.elements.size() != elements.size()) {
            return null;
        }
        List<Conversion> conversions = IntStream.range(0, elements.size())
                .mapToObj(i -> context.between(other.elements.get(i), elements.get(i)))
                .toList();
        return column -> tuple((TupleColumn) column, conversions);
    }

    @Override
    public @Nullable DataType commonType(List<DataType> types, Function<List<DataType>, DataType> common) {
        if (!types.stream().allMatch(t -> t instanceof TupleType other && other.elements.size() == elements.size())) {
            return null;
        }
        return new TupleType(IntStream.range(0, elements.size())
                .mapToObj(i -> common.apply(types.stream().map(t -> t.innerTypes().get(i)).toList()))
                .toList());
    }

    @Override
    public List<DataType> innerTypes() {
        return elements;
    }

    @Override
    public DataType mapInnerTypes(UnaryOperator<DataType> replace) {
        return new TupleType(elements.stream().map(replace).toList());
    }

    private static Column tuple(TupleColumn column, List<Conversion> conversions) {
        List<Column> elements = new ArrayList<>();
        for (int i = 0; i < conversions.size(); i++) {
            elements.add(Columns.full(conversions.get(i).apply(column.elements().get(i))));
        }
        return new TupleColumn(elements, column.rowCount());
    }
}
