package io.millrace.sql.syntax;

import java.util.List;

/**
 * Users and roles as written: {@code a, b}, {@code NONE} or {@code ALL EXCEPT a, CURRENT_USER}.
 *
 * @param isAll all but those listed; else just those
 * @param hasCurrentUser whether CURRENT_USER is listed
 */
public record RoleSet(boolean isAll, List<String> names, boolean hasCurrentUser) {
    public static final RoleSet NONE = new RoleSet(false, List.of(), false);
    public static final RoleSet ALL = new RoleSet(true, List.of(), false);
    public static final RoleSet CURRENT_USER = new RoleSet(false, List.of(), true);

    public RoleSet {
        names = List.copyOf(names);
    }

    public static RoleSet of(List<String> names) {
        return new RoleSet(false, names, false);
    }
}
