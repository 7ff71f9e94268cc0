package io.millrace.sql.access;

import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import java.util.List;

/**
 * One GRANT or REVOKE on one target.
 *
 * @param withOption WITH GRANT OPTION; of a REVOKE, that it takes only the option
 */
public record GrantLine(boolean isRevoke, boolean withOption, List<Privilege> privileges, GrantTarget target) {
    public GrantLine {
        privileges = List.copyOf(privileges);
    }
}
