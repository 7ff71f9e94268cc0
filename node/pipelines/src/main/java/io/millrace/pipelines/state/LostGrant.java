package io.millrace.pipelines.state;

import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The GRANT that lets a view of a pipeline run again. An administrator runs it with a click, and the view's author can put any words into
 * its error. So the error only chooses between two grants: to the view's definer, to read its source or to write its target. Pure.
 */
final class LostGrant {
    private static final String COLUMN = "(?:\\w++|`(?:[^`\\\\]|\\\\.)*+`)";
    private static final String COLUMNS = "(?:\\(" + COLUMN + "(?:, " + COLUMN + ")*+\\))?";

    private LostGrant() {}

    /** @param reason why the view cannot run. Unless it ends in the words of {@code Principal.denial}, nothing is offered */
    static Optional<String> statement(String reason, String definer, QualifiedName source, QualifiedName target) {
        return named(reason, "SELECT", source).or(() -> named(reason, "INSERT", target))
                .map(grant -> "GRANT " + grant + " TO " + SqlText.identifier(definer));
    }

    private static Optional<String> named(String reason, String privilege, QualifiedName table) {
        Matcher denial = Pattern.compile(" have the grant (" + privilege + COLUMNS + " ON "
                + Pattern.quote(GrantTarget.table(table).text()) + ")\\z").matcher(reason);
        return denial.find() ? Optional.of(denial.group(1)) : Optional.empty();
    }
}
