package io.millrace.catalog.definition;

import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.RefreshClause;
import java.util.stream.Stream;

/** Finds the INCREMENTAL views that send their changes to a table. Pure. */
public final class ChangeSenders {
    private ChangeSenders() {}

    /** Returns the views whose TO names the table, or one that passes its rows on to it. */
    public static Stream<TableEntry> of(QualifiedName table, Catalog catalog) {
        return catalog.tables()
                .filter(view -> view.refresh()
                        .flatMap(RefreshClause::changesTo)
                        .filter(name -> ForwardingTables.of(name, catalog).contains(table))
                        .isPresent());
    }
}
