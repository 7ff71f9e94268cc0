package io.millrace.catalog.ddl;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.sql.syntax.DdlStatement;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * What the author of a statement may not do.
 *
 * @param check        may refuse the step that the statement makes of a catalog, before any table is looked at
 * @param needsInPlace whether a completed statement must be logged directly after a catalog that it was checked against
 */
public record DdlGuard(BiConsumer<Catalog, CatalogStep> check, Predicate<DdlStatement> needsInPlace) {
    static final DdlGuard NONE = new DdlGuard((_, _) -> {}, _ -> false);

    public DdlGuard and(BiConsumer<Catalog, CatalogStep> further) {
        return new DdlGuard(check.andThen(further), needsInPlace);
    }
}
