package io.millrace.values.type;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A column's name and type.
 *
 * @param declaredType what headers of formats show; see {@link DataType#valueType()}
 */
public record Field(String name, DataType type, DataType declaredType) {
    public Field(String name, DataType declaredType) {
        this(name, declaredType.valueType(), declaredType);
    }

    public Field {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("a column needs a name");
        }
    }

    /** The declared type does not count: it changes nothing about the values. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Field that && name.equals(that.name) && type.equals(that.type);
    }

    @Override
    public int hashCode() {
        return Objects.hash(name, type);
    }
}
