package io.millrace.values.type.dynamic;

import io.millrace.values.column.StringColumn;
import java.util.List;

/**
 * A JSON column, with some paths as columns of their own. {@link PathSplitter} makes it.
 *
 * @param paths in the order of their names' bytes
 * @param rest  the objects without these paths
 */
public record SplitObjects(JsonType type, List<SplitPath> paths, StringColumn rest) {
    public SplitObjects {
        paths = List.copyOf(paths);
    }

    /** The objects, with exactly the bytes that they had before they were split. */
    public StringColumn join() {
        return paths.isEmpty() ? rest : new PathJoiner(this).join();
    }
}
