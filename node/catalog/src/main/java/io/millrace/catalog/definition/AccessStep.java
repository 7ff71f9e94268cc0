package io.millrace.catalog.definition;

import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.change.AccessChange;
import io.millrace.values.error.UserException;
import java.util.List;

/** The pure step of the catalog for an access statement. It has no effects: no table is opened anew for a change of rights. */
public final class AccessStep {
    private AccessStep() {}

    /** @throws UserException when the statement is invalid; the catalog stays as it was */
    public static CatalogStep apply(Catalog catalog, AccessChange change) {
        Directory next = change.apply(catalog.directory());
        DefinerUses.requireKept(catalog, next);
        PolicyUses.requireKept(catalog, next);
        return new CatalogStep(catalog.with(next), List.of());
    }
}
