package io.millrace.catalog.definition;

import io.millrace.sql.syntax.DdlStatement;
import io.millrace.values.type.DataType;
import java.util.List;
import java.util.stream.Stream;

/**
 * A column of a table: what was written of it, its resolved type, and the id its chunks carry in parts, never reused.
 *
 * @param typeChanges oldest first
 */
public record CatalogColumn(int id, DataType declaredType, DdlStatement.ColumnDefinition written,
        List<TypeChange> typeChanges) {
    public CatalogColumn {
        typeChanges = List.copyOf(typeChanges);
    }

    public CatalogColumn(int id, DataType declaredType, DdlStatement.ColumnDefinition written) {
        this(id, declaredType, written, List.of());
    }

    /** The type of the values; see {@link DataType#valueType()}. */
    public DataType type() {
        return declaredType.valueType();
    }

    public String name() {
        return written.name();
    }

    public boolean isStored() {
        return written.defaultKind() != DdlStatement.DefaultKind.ALIAS
                && written.defaultKind() != DdlStatement.DefaultKind.EPHEMERAL;
    }

    /** Values that were stored under an older schema version than this have to be cast. */
    public int sinceVersion() {
        return typeChanges.stream()
                .filter(change -> !change.keepsValues())
                .mapToInt(TypeChange::schemaVersion)
                .max()
                .orElse(0);
    }

    CatalogColumn with(DdlStatement.ColumnDefinition next) {
        return new CatalogColumn(id, TableEntries.typeOf(next), next, typeChanges);
    }

    CatalogColumn after(TypeChange change) {
        return new CatalogColumn(id, declaredType, written,
                Stream.concat(typeChanges.stream(), Stream.of(change)).toList());
    }
}
