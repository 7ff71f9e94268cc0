package io.millrace.database.access;

import io.millrace.sql.access.Grants;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What was granted to one user or role, without what its roles have.
 *
 * @param roles in order of name; true for those with admin option
 */
public record Holdings(Grants grants, Map<String, Boolean> roles) {
    public static final Holdings NONE = new Holdings(Grants.NONE, Map.of());

    public Holdings {
        roles = Collections.unmodifiableMap(new TreeMap<>(roles));
    }

    public Holdings with(Grants next) {
        return new Holdings(next, roles);
    }

    /** @param hasAdminOption null takes the role away */
    public Holdings withRole(String role, @Nullable Boolean hasAdminOption) {
        Map<String, Boolean> next = new TreeMap<>(roles);
        next.compute(role, (_, _) -> hasAdminOption);
        return new Holdings(grants, next);
    }
}
