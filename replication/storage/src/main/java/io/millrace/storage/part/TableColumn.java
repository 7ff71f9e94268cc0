package io.millrace.storage.part;

import io.millrace.values.column.Column;
import io.millrace.values.type.DataType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.enumeration.EnumType;
import org.jspecify.annotations.Nullable;

/**
 * A stored column of a table.
 *
 * @param id                never used again by another column of the table, 0 to 65534
 * @param defaultExpression the text after DEFAULT, or null
 * @param sinceVersion      parts of an older schema version need a cast, even if the type has changed back since
 */
public record TableColumn(int id, String name, DataType type, @Nullable String defaultExpression, ColumnCodec codec,
        int sinceVersion) {
    public TableColumn {
        if (id < 0 || id >= PartLayout.MANIFEST_COLUMN_ID) {
            throw new IllegalArgumentException("column id out of range: " + name + " id=" + id);
        }
        if (name.isEmpty()) {
            throw new IllegalArgumentException("a column needs a name");
        }
    }

    public TableColumn(int id, String name, DataType type) {
        this(id, name, type, null, ColumnCodec.DEFAULT, 0);
    }

    /** Whether the part has the column, and its values and statistics can be used as they are. */
    public boolean isCurrentIn(PartManifest part) {
        ManifestColumn stored = part.column(id);
        return stored != null && part.schemaVersion() >= sinceVersion && keepsValues(stored.type(), type);
    }

    /** Whether the types are equal, except that an Enum got more elements or new names for some. */
    public static boolean keepsValues(DataType from, DataType to) {
        if (from.equals(to)) {
            return true;
        }
        if (from instanceof EnumType old && to instanceof EnumType next) {
            return old.widthBytes() == next.widthBytes() && old.entries()
                    .stream()
                    .allMatch(e -> next.entryOf(e.name()) == null ? next.entryOf(e.value()) != null
                            : e.equals(next.entryOf(e.name())));
        }
        return ((from instanceof NullableType && to instanceof NullableType)
                || (from instanceof ArrayType && to instanceof ArrayType))
                && keepsValues(from.innerTypes().getFirst(), to.innerTypes().getFirst());
    }

    /** The greatest or the least value of each granule of a part; null if they are not known. */
    public @Nullable Column boundsIn(PartManifest part, boolean isGreatest) {
        ManifestColumn stored = part.column(id);
        return stored == null || !isCurrentIn(part) ? null : isGreatest ? stored.max() : stored.min();
    }
}
