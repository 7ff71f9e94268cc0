package io.millrace.values.type.dynamic;

import io.millrace.values.column.Column;
import io.millrace.values.type.Columns;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Some rows of a JSON column, of which a {@link PathRead} takes only what it needs. Paths are in UTF-8. Owned by one thread. */
public interface PathSource {
    int rowCount();

    /** The values of a path; null unless they are kept apart from the objects. */
    @Nullable
    List<PathValues> valuesOf(byte[] path);

    /** Objects that have every path that is not kept apart. */
    Column rest();

    /** Objects that have every path that begins with these bytes. With no bytes, they are the whole column. */
    Column objectsWith(byte[] prefix);

    /** A column in memory, which keeps no path apart. */
    static PathSource of(Column objects) {
        Column full = Columns.full(objects);
        return new PathSource() {
            @Override
            public int rowCount() {
                return full.rowCount();
            }

            @Override
            public @Nullable List<PathValues> valuesOf(byte[] path) {
                return null;
            }

            @Override
            public Column rest() {
                return full;
            }

            @Override
            public Column objectsWith(byte[] prefix) {
                return full;
            }
        };
    }
}
