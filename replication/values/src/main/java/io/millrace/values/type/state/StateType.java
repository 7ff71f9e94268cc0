package io.millrace.values.type.state;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.CastContext;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * {@code AggregateFunction(f, types…)}: each value is a state in the bytes that RowBinary has for it. A value of no bytes is the
 * default; it stands for the state of no rows.
 *
 * @param sentVersion the version of the states that the reader expects; a column always holds the format's version
 */
public record StateType(AggregateName function, List<DataType> arguments, StateFormat format,
        int sentVersion) implements DataType {
    public StateType {
        arguments = List.copyOf(arguments);
    }

    /** The type by which to read a column of Native data. There, a type's text without a version means version 0. */
    public static DataType inNative(DataType type, String text) {
        if (!isIn(type) || text.contains("AggregateFunction(1,")) {
            return type;
        }
        return type instanceof StateType s ? new StateType(s.function, s.arguments, s.format, 0)
                : type.mapInnerTypes(inner -> inNative(inner, text));
    }

    /** Whether the type is a state or has one inside. Such values cannot be compared. */
    public static boolean isIn(DataType type) {
        return TypeTraits.contains(type, t -> t instanceof StateType);
    }

    @Override
    public List<DataType> argumentTypes() {
        return arguments;
    }

    @Override
    public String text() {
        return "AggregateFunction(" + (format.version() == 0 ? "" : format.version() + ", ") + function.text()
                + arguments.stream().map(t -> ", " + t.text()).collect(Collectors.joining()) + ")";
    }

    @Override
    public Shape shape() {
        return new Shape.OfBytes();
    }

    @Override
    public ValueReader newReader(ReadContext context, ColumnBuilder to) {
        return new StateReader(context, to, this);
    }

    @Override
    public ValueWriter newWriter(FormatSettings settings) {
        return new StateWriter(settings, format.copyEmptyState());
    }

    @Override
    public @Nullable Conversion castFrom(DataType from, CastContext context) {
        return hasLayoutOf(from) ? column -> column : null;
    }

    @Override
    public @Nullable DataType commonType(List<DataType> types, Function<List<DataType>, DataType> common) {
        return types.stream().allMatch(this::hasLayoutOf) ? this : null;
    }

    private boolean hasLayoutOf(DataType other) {
        return other instanceof StateType state && state.format.layout().equals(format.layout());
    }

    @Override
    public boolean canBeNullable() {
        return false;
    }

    /** The function and its arguments decide what a column holds. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof StateType that && function.equals(that.function) && arguments.equals(that.arguments);
    }

    @Override
    public int hashCode() {
        return Objects.hash(function, arguments);
    }
}
