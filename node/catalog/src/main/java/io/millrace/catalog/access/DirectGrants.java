package io.millrace.catalog.access;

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
public record DirectGrants(Grants grants, Map<String, Boolean> roles) {
    public static final DirectGrants NONE = new DirectGrants(Grants.NONE, Map.of());

    public DirectGrants {
        roles = Collections.unmodifiableMap(new TreeMap<>(roles));
    }

    public DirectGrants with(Grants next) {
        return new DirectGrants(next, roles);
    }

    /** @param hasAdminOption null takes the role away */
    public DirectGrants withRole(String role, @Nullable Boolean hasAdminOption) {
        Map<String, Boolean> next = new TreeMap<>(roles);
        next.compute(role, (_, _) -> hasAdminOption);
        return new DirectGrants(grants, next);
    }
}
