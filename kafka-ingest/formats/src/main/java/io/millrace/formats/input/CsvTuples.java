package io.millrace.formats.input;

import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.dynamic.DynamicType;
import io.millrace.values.type.dynamic.VariantType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.tuple.TupleWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The columns that take several CSV fields: tuples. A header names such a column once ({@code t}) or by its elements ({@code t.a,t.b}). */
final class CsvTuples {
    /** The names from {@code position} on were the elements of {@code column}. */
    private record Joined(int position, int column) {}

    private final Schema schema;
    private final List<List<Field>> fieldsByColumn;
    private final int[] widths;
    private final Comparator<String> nameOrder;
    private final Map<String, Integer> columnByElement;
    private final List<Joined> joined = new ArrayList<>();

    CsvTuples(Schema schema, FormatSettings settings) {
        boolean splits = settings.isOn(FormatSetting.INPUT_FORMAT_CSV_DESERIALIZE_SEPARATE_COLUMNS_INTO_TUPLE);
        this.schema = schema;
        this.fieldsByColumn = schema.fields()
                .stream()
                .map(f -> splits ? TupleWriter.csvFields(List.of(f)) : List.of(f))
                .toList();
        this.widths = fieldsByColumn.stream().mapToInt(List::size).toArray();
        this.nameOrder = settings.text(FormatSetting.INPUT_FORMAT_COLUMN_NAME_MATCHING_MODE).equals("match_case")
                ? Comparator.naturalOrder()
                : Comparator.comparing(String::strip, String.CASE_INSENSITIVE_ORDER);
        this.columnByElement = new TreeMap<>(nameOrder);
        for (int column = 0; column < widths.length; column++) {
            for (Field field : fieldsByColumn.get(column)) {
                if (schema.indexOf(field.name()) < 0) {
                    columnByElement.put(field.name(), column);
                }
            }
        }
    }

    /** Whether {@code ""} in the column's first field is a value. */
    boolean startsWithText(int column) {
        DataType type = TypeTraits.plain(fieldsByColumn.get(column).getFirst().type());
        return StringType.isStringLike(type) || type instanceof DynamicType
                || type instanceof VariantType variant && variant.holds(StringType.STRING);
    }

    /** How many fields the column takes; one if it is skipped. */
    int width(int column) {
        return column < 0 ? 1 : widths[column];
    }

    /**
     * Replaces the names of a tuple's elements by the name of the tuple.
     *
     * @return the first name of an element that does not stand in order with all the others, or null
     */
    @Nullable
    String joinNames(List<String> names) {
        joined.clear();
        for (int i = 0; i < names.size(); i++) {
            Integer column = columnByElement.get(names.get(i));
            if (column == null || schema.indexOf(names.get(i)) >= 0) {
                continue;
            }
            if (!join(names, i, column, Field::name, nameOrder)) {
                return names.get(i);
            }
            joined.add(new Joined(i, column));
        }
        return null;
    }

    /** The same for the line of types below the last names. */
    void joinTypes(List<String> types) {
        for (Joined run : joined) {
            join(types, run.position(), run.column(), field -> field.declaredType().text(), Comparator.naturalOrder());
        }
    }

    private boolean join(List<String> line, int from, int column, Function<Field, String> text,
            Comparator<String> order) {
        List<Field> elements = fieldsByColumn.get(column);
        for (int i = 0; i < elements.size(); i++) {
            if (from + i >= line.size() || order.compare(line.get(from + i), text.apply(elements.get(i))) != 0) {
                return false;
            }
        }
        line.subList(from + 1, from + elements.size()).clear();
        line.set(from, text.apply(schema.field(column)));
        return true;
    }
}
