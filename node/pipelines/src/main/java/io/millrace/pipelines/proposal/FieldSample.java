package io.millrace.pipelines.proposal;

import io.millrace.formats.infer.ColumnRules;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.tuple.TupleType;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * The values that one field has in a sample. A missing value is NULL.
 *
 * @param type as it was inferred
 */
record FieldSample(String name, DataType type, Column values) {
    private static final FormatSettings TEXTS = FormatSettings.defaults(ZoneOffset.UTC);

    static List<FieldSample> of(Schema columns, Block rows) {
        return columns.fields()
                .stream()
                .map(field -> new FieldSample(field.name(), field.type(), rows.column(field.name())))
                .toList();
    }

    static Optional<FieldSample> find(List<FieldSample> fields, String name) {
        return fields.stream().filter(field -> field.name.equals(name)).findFirst();
    }

    DataType plainType() {
        return TypeTraits.plain(type);
    }

    FieldSample renamed(String other) {
        return new FieldSample(other, type, values);
    }

    List<String> words() {
        return ColumnRules.words(name);
    }

    int nullCount() {
        return (int) IntStream.range(0, values.rowCount()).filter(values::isNull).count();
    }

    /** Of one row; empty for NULL. */
    IntFunction<Optional<String>> textByRow() {
        ValueWriter writer = type.newWriter(TEXTS);
        ByteSink text = new ByteSink(64);
        return row -> {
            if (values.isNull(row)) {
                return Optional.empty();
            }
            text.clear();
            writer.text(values, row, text);
            return Optional.of(text.copyString());
        };
    }

    /** Of all values that are not NULL. */
    List<String> texts() {
        return IntStream.range(0, values.rowCount()).mapToObj(textByRow()).flatMap(Optional::stream).toList();
    }

    /** The fields of an object; none for other values. */
    List<FieldSample> members() {
        if (!(plainType() instanceof TupleType tuple
                && ColumnShapes.withoutNulls(values) instanceof TupleColumn columns)) {
            return List.of();
        }
        return IntStream.range(0, tuple.names().size())
                .mapToObj(
                        i -> new FieldSample(tuple.names().get(i), tuple.elements().get(i), columns.elements().get(i)))
                .toList();
    }

    /** The elements of all its arrays; empty for other values. */
    Optional<FieldSample> elements() {
        if (!(type instanceof ArrayType array && values instanceof ArrayColumn)) {
            return Optional.empty();
        }
        return Optional.of(new FieldSample(name, array.element(), ColumnShapes.compact(values).elements()));
    }

    FieldSample where(IntPredicate isKept) {
        int[] rows = IntStream.range(0, values.rowCount()).filter(isKept).toArray();
        return new FieldSample(name, type, values.gather(rows, rows.length));
    }
}
