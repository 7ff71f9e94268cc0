package io.millrace.values.type.state;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.DataType;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * {@code SimpleAggregateFunction(f, T)}: values of T, which {@code f} merges. It occurs only as a declared type: functions, keys,
 * formats and parts see its {@link #valueType()}.
 */
public record SimpleStateType(AggregateName function, DataType valueType) implements DataType {
    @Override
    public String text() {
        return "SimpleAggregateFunction(" + function.text() + ", " + valueType.text() + ")";
    }

    @Override
    public Shape shape() {
        return valueType.shape();
    }

    @Override
    public ValueReader newReader(ReadContext context, ColumnBuilder to) {
        return valueType.newReader(context, to);
    }

    @Override
    public ValueWriter newWriter(FormatSettings settings) {
        return valueType.newWriter(settings);
    }

    @Override
    public List<DataType> innerTypes() {
        return List.of(valueType);
    }

    @Override
    public DataType mapInnerTypes(UnaryOperator<DataType> replace) {
        return new SimpleStateType(function, replace.apply(valueType));
    }

    @Override
    public boolean isNullable() {
        return valueType.isNullable();
    }

    @Override
    public boolean canBeNullable() {
        return valueType.canBeNullable();
    }
}
