package io.millrace.database.statement.access;

import io.millrace.database.access.Directory;
import io.millrace.database.table.LiveTables;
import io.millrace.sql.syntax.AccessStatement;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Tells the author of an access statement which materialized views it stops, since inserts into their tables stop with them. */
record PausedViews(LiveTables tables) {
    private static final int MAX_NAMED = 5;

    /**
     * A REVOKE must always be possible. A new policy is seldom meant for a definer, and is refused.
     *
     * @return the notice to give once the statement has run
     * @throws UserException HAVE_DEPENDENT_OBJECTS (630)
     */
    Optional<String> check(AccessStatement statement, Directory next) {
        List<UserException> reasons = tables.inserts().pausedWith(tables.principals().under(next)::definer);
        if (reasons.isEmpty()) {
            return Optional.empty();
        }
        String text = reasons.stream().limit(MAX_NAMED).map(UserException::getMessage).collect(Collectors.joining(". "))
                + (reasons.size() > MAX_NAMED ? ". And " + (reasons.size() - MAX_NAMED) + " more" : "");
        if (statement instanceof AccessStatement.DefinePolicy || statement instanceof AccessStatement.DropPolicies) {
            throw new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS,
                    "This statement would stop materialized views, and the"
                            + " inserts that feed them. First give all their definers a policy, such as CREATE ROW POLICY definers ON"
                            + " table USING 1 TO names. " + text);
        }
        return Optional
                .of("Materialized views are stopped now: INSERTs that feed them fail, and Kafka tables wait. " + text);
    }
}
