package io.millrace.database.table;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.database.system.ShardWarning;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;

/**
 * Finds materialized views that no insert can run, because their source is a view. Rows go past a materialized view into its
 * target, and a plain view takes none. ClickHouse accepts such a view, and it stays empty there. Pure.
 */
public final class StarvedViews {
    private StarvedViews() {}

    /** @throws UserException QUERY_IS_NOT_SUPPORTED_IN_MATERIALIZED_VIEW for such a view */
    static void refuse(TableEntry view, Catalog catalog) {
        starvingSource(view, catalog).ifPresent(source -> {
            throw new UserException(ErrorCode.QUERY_IS_NOT_SUPPORTED_IN_MATERIALIZED_VIEW, "Materialized view "
                    + view.name() + " would never get a row, because nothing is inserted into " + source.name() + ". "
                    + remedy(source));
        });
    }

    /** For those that an earlier release has accepted, or whose source was replaced. */
    public static List<ShardWarning> warnings(Catalog catalog) {
        return catalog.tables()
                .filter(view -> !view.isDetached())
                .flatMap(view -> starvingSource(view, catalog).stream()
                        .map(source -> ShardWarning.of(
                                "Materialized view {} gets no rows, because nothing is inserted into {}. {}",
                                view.name(), source.name(), remedy(source))))
                .toList();
    }

    private static Optional<TableEntry> starvingSource(TableEntry view, Catalog catalog) {
        return ViewSources.of(view)
                .flatMap(catalog::entry)
                .filter(source -> source.kind().isView());
    }

    private static String remedy(TableEntry source) {
        return source.target()
                .map(target -> "The rows of that view go to its target: read " + SqlText.name(target) + " instead")
                .orElse("Read the table behind it, or run the query on a schedule with REFRESH");
    }
}
