package io.millrace.catalog.definer;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.FillingViews;
import io.millrace.catalog.definition.ForwardingTables;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** What the definer of a materialized view needs besides SELECT, which is asked when the query is analyzed. Pure. */
public final class DefinerNeeds {
    private DefinerNeeds() {}

    /**
     * @param columns those that the view's query gives; none while they are not known
     * @throws UserException ACCESS_DENIED (497)
     */
    public static void require(Principal definer, TableEntry view, Catalog catalog, List<String> columns) {
        ViewSources.of(view).ifPresent(source -> definer.require(toFeed(source)));
        if (view.isFilling()) { // its job reads the parts behind a Distributed table as they are
            FillingViews.readBy(view, catalog).stream().skip(1).forEach(stored -> {
                definer.require(toFeed(stored));
                definer.require(new Need(Privilege.SELECT,
                        GrantTarget.table(Objects.requireNonNull(stored.database()), stored.name())));
                definer.requireUnfiltered(stored.database(), stored.name());
            });
        }
        boolean replacesRows = view.refresh().filter(refresh -> !refresh.isAppend()).isPresent();
        Map<QualifiedName, List<String>> reaching = ForwardingTables.columnsWritten(view.name(), columns, catalog);
        for (QualifiedName target : ForwardingTables.of(view.name(), catalog).stream().skip(1).toList()) {
            String database = Objects.requireNonNull(target.database());
            // What the target lacks is not written. The query may give it by SELECT *.
            List<String> written = Objects.requireNonNull(reaching.get(target))
                    .stream()
                    .filter(name -> catalog.entry(target).map(table -> table.column(name).isPresent()).orElse(true))
                    .toList();
            definer.requireColumns(Privilege.INSERT, database, target.name(), written);
            if (replacesRows) {
                definer.require(new Need(Privilege.TRUNCATE, GrantTarget.table(database, target.name())));
                definer.requireUnfiltered(database, target.name());
            }
        }
    }

    /**
    * Requires what the definer of an incremental view needs for the table that gets its changed rows.
    *
    * @throws UserException ACCESS_DENIED (497)
    */
    public static void requireChanges(Principal definer, QualifiedName table, Catalog catalog, List<String> columns) {
        Map<QualifiedName, List<String>> reaching = ForwardingTables.columnsWritten(table, columns, catalog);
        for (QualifiedName target : ForwardingTables.of(table, catalog)) {
            definer.requireColumns(Privilege.INSERT, Objects.requireNonNull(target.database()), target.name(),
                    reaching.getOrDefault(target, columns));
        }
    }

    /**
     * Requires what the definer of an incremental view needs for an Iceberg table, whose rows and columns the view replaces.
     *
     * @throws UserException ACCESS_DENIED (497)
     */
    public static void requireOwnership(Principal definer, QualifiedName lake) {
        Stream.of(Privilege.INSERT, Privilege.TRUNCATE)
                .forEach(privilege -> definer
                        .require(new Need(privilege,
                                GrantTarget.table(Objects.requireNonNull(lake.database()), lake.name()))));
    }

    /** The privilege to attach a view to a table, where it can block the table's inserts and changes. */
    public static Need toFeed(QualifiedName table) {
        return new Need(Privilege.FEED_VIEW, GrantTarget.table(Objects.requireNonNull(table.database()), table.name()));
    }
}
