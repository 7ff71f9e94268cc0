package io.millrace.database.table.owner;

import io.millrace.catalog.definition.Catalog;
import io.millrace.sql.access.Ownership;
import io.millrace.sql.syntax.QualifiedName;
import java.util.Set;
import java.util.function.Supplier;

/** The owners in the node's present catalog. Any thread. */
public final class PresentOwners implements Ownership {
    private final Supplier<Catalog> catalog;
    private volatile CatalogOwners last = new CatalogOwners(Catalog.NOTHING);

    public PresentOwners(Supplier<Catalog> catalog) {
        this.catalog = catalog;
    }

    @Override
    public Owners of(QualifiedName table) {
        return present().of(table);
    }

    @Override
    public Set<QualifiedName> quotedBy(QualifiedName table) {
        return present().quotedBy(table);
    }

    /** The owners in a catalog that need not be the present one. */
    public static Ownership of(Catalog catalog) {
        return new CatalogOwners(catalog);
    }

    @SuppressWarnings("ReferenceEquality") // a change makes a new catalog, and comparing two would cost more than it saves
    CatalogOwners present() {
        Catalog now = catalog.get();
        CatalogOwners owners = last;
        if (owners.catalog() != now) {
            owners = new CatalogOwners(now);
            last = owners;
        }
        return owners;
    }
}
