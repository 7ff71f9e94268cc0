package io.millrace.sql.table;

import io.millrace.sql.function.tuple.Subcolumn;
import io.millrace.values.type.DataType;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.dynamic.PathRead;
import io.millrace.values.type.dynamic.UnpackedDynamic;
import java.util.Comparator;
import java.util.Optional;

/**
 * A path of a stored JSON column, which a {@link ScanRequest} may name like a column: {@code json.a.b}, {@code json.a.:`Int64`},
 * {@code json.^`a`}.
 */
public record PathColumn(ColumnDefinition column, DataType type, PathRead read) {
    /** After a dynamic path, it asks for the values as {@link UnpackedDynamic}. No query can have this name. */
    public static final String UNPACKED = ".:`*`";

    /** Empty if the name is a column's own, or no path. */
    public static Optional<PathColumn> find(TableDefinition table, String name) {
        if (name.indexOf('.') < 0 || table.column(name).isPresent()) {
            return Optional.empty();
        }
        return table.columns()
                .stream()
                .filter(column -> column.isStored() && column.type() instanceof JsonType
                        && name.startsWith(column.name() + "."))
                .max(Comparator.comparingInt(column -> column.name().length()))
                .flatMap(column -> in(column, name.substring(column.name().length() + 1)));
    }

    private static Optional<PathColumn> in(ColumnDefinition column, String path) {
        if (path.endsWith(UNPACKED)) {
            return in(column, path.substring(0, path.length() - UNPACKED.length()))
                    .flatMap(packed -> packed.read.unpacked())
                    .map(read -> new PathColumn(column, UnpackedDynamic.TYPE, read));
        }
        Subcolumn found = Subcolumn.find(column.type(), path);
        return found != null && found.reader() instanceof PathRead read
                ? Optional.of(new PathColumn(column, found.type(), read))
                : Optional.empty();
    }
}
