package io.millrace.values.type;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Fields in order. Names are unique, except in the answer of a query. */
public final class Schema {
    private final List<Field> fields;
    private final Map<String, Integer> positions = new HashMap<>();

    /** @throws IllegalArgumentException when a name occurs twice */
    public Schema(List<Field> fields) {
        this(fields, false);
    }

    private Schema(List<Field> fields, boolean mayRepeat) {
        this.fields = List.copyOf(fields);
        for (int i = 0; i < this.fields.size(); i++) {
            if (positions.putIfAbsent(this.fields.get(i).name(), i) != null && !mayRepeat) {
                throw new IllegalArgumentException("column " + this.fields.get(i).name() + " occurs twice");
            }
        }
    }

    /** Of an answer: {@code SELECT a, b, a} has a name twice, and the first counts where a column is looked up. */
    public static Schema ofAnswer(List<Field> fields) {
        return new Schema(fields, true);
    }

    public List<Field> fields() {
        return fields;
    }

    public int size() {
        return fields.size();
    }

    public Field field(int position) {
        return fields.get(position);
    }

    /** @throws IndexOutOfBoundsException when there is no such field */
    public Field field(String name) {
        return fields.get(indexOf(name));
    }

    public List<String> names() {
        return fields.stream().map(Field::name).toList();
    }

    /** The position of a name, or -1. */
    public int indexOf(String name) {
        return positions.getOrDefault(name, -1);
    }

    @Override
    public boolean equals(@org.jspecify.annotations.Nullable Object other) {
        return other instanceof Schema that && fields.equals(that.fields);
    }

    @Override
    public int hashCode() {
        return fields.hashCode();
    }

    @Override
    public String toString() {
        return fields.toString();
    }
}
