package io.millrace.database.statement.access;

import io.millrace.catalog.access.Directory;
import io.millrace.catalog.definer.Definers;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.database.table.DefinerCheck;
import io.millrace.database.table.LiveTables;
import io.millrace.sql.syntax.AccessStatement;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** Tells the author of an access statement which materialized views and dictionaries it stops, since inserts stop with them. */
record PausedViews(LiveTables tables) {
    private static final int MAX_NAMED = 5;

    /**
     * A REVOKE must always be possible. A new policy is seldom meant for a definer, and is refused.
     *
     * @return the notice to give once the statement has run
     * @throws UserException HAVE_DEPENDENT_OBJECTS (630)
     */
    Optional<String> check(AccessStatement statement, Directory next) {
        Definers after = tables.principals().under(next)::definer;
        List<UserException> reasons = new DefinerCheck(tables, after).newRefusals();
        if (reasons.isEmpty()) {
            return newlyFiltered(after);
        }
        String text = reasons.stream().limit(MAX_NAMED).map(UserException::getMessage).collect(Collectors.joining(". "))
                + (reasons.size() > MAX_NAMED ? ". And " + (reasons.size() - MAX_NAMED) + " more" : "");
        if (statement instanceof AccessStatement.DefinePolicy || statement instanceof AccessStatement.DropPolicies) {
            throw new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS,
                    "This statement would stop materialized views or dictionaries, and the"
                            + " inserts that need them. First give all their definers a policy, such as CREATE ROW POLICY definers ON"
                            + " table USING 1 TO names. " + text);
        }
        return Optional.of("Materialized views or dictionaries are stopped now: INSERTs that need them fail, and Kafka"
                + " tables wait. " + text);
    }

    /** Rows that a filter hides from a view are never delivered to it later. */
    private Optional<String> newlyFiltered(Definers after) {
        Definers before = tables.principals()::definer;
        return Optional.of(tables.names()
                .catalog()
                .tables()
                .filter(view -> view.definer().isPresent() && isFiltered(view, after) && !isFiltered(view, before))
                .limit(MAX_NAMED)
                .map(view -> view.name().toString())
                .collect(Collectors.joining(", ")))
                .filter(names -> !names.isEmpty())
                .map(names -> "These materialized views now get only the rows that row policies leave to their definers: "
                        + names);
    }

    private static boolean isFiltered(TableEntry view, Definers definers) {
        try {
            return ViewSources.of(view)
                    .flatMap(source -> definers.of(view)
                            .rowFilter(Objects.requireNonNull(source.database()), source.name()))
                    .isPresent();
        } catch (UserException e) {
            return false; // without its definer, the view gets no rows at all
        }
    }
}
