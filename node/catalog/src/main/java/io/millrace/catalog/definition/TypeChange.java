package io.millrace.catalog.definition;

import io.millrace.sql.syntax.Expression;
import io.millrace.values.type.DataType;
import org.jspecify.annotations.Nullable;

/**
 * One MODIFY COLUMN that changed the type of the values. Kept for good, because a slow insert may still commit older rows.
 *
 * @param schemaVersion the first one with this type
 * @param nullValue a constant that replaces NULL, if the column stopped being Nullable
 * @param keepsValues stored values are valid in the new type as they are
 */
public record TypeChange(int schemaVersion, DataType type, @Nullable Expression nullValue, boolean keepsValues) {}
