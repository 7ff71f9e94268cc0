package io.millrace.jobs.state;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.HiddenNames;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.QualifiedName;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** Names the tables of a job in messages for users. */
public final class JobTableNames {
    private JobTableNames() {}

    /** Returns the name by which users know a table. The hidden table of a materialized view goes by the name of that view. */
    public static QualifiedName nameOf(TableEntry table, Catalog catalog) {
        return catalog.tables()
                .filter(view -> view.innerTable().equals(Optional.of(table.name())))
                .findFirst()
                .orElse(table)
                .name();
    }

    /** Lists the tables, separated by commas. A placeholder stands for those that the reader may not see. */
    public static String listed(List<TableEntry> tables, Catalog catalog, Principal reader) {
        return tables.stream()
                .map(table -> nameOf(table, catalog))
                .map(name -> reader.maySee(Objects.requireNonNull(name.database()), name.name()) ? name.toString()
                        : HiddenNames.SOMETHING)
                .distinct()
                .collect(Collectors.joining(", "));
    }
}
