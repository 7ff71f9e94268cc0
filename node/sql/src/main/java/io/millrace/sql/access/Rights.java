package io.millrace.sql.access;

import io.millrace.sql.settings.Profile;
import java.util.Set;

/**
 * What a principal may do, with all of its roles, as of one catalog.
 *
 * @param currentRoles those in force, by default or by choice
 * @param enabledRoles those and all that they contain
 * @param adminRoles   those that it may grant
 * @param ownership    follows the present catalog, so that an object that is newer than the rights has its owners too
 */
public record Rights(Grants grants, RowFilters rowFilters, Set<String> currentRoles, Set<String> enabledRoles,
        Set<String> defaultRoles, Set<String> adminRoles, Profile profile, Ownership ownership) {
    public static final Rights NONE = of(Grants.NONE, RowFilters.NONE);
    public static final Rights ALL = of(Grants.ALL, RowFilters.NONE);

    public Rights {
        grants = DeadLetterFilter.withSelect(grants);
        currentRoles = Set.copyOf(currentRoles);
        enabledRoles = Set.copyOf(enabledRoles);
        defaultRoles = Set.copyOf(defaultRoles);
        adminRoles = Set.copyOf(adminRoles);
    }

    public Rights with(Profile other) {
        return new Rights(grants, rowFilters, currentRoles, enabledRoles, defaultRoles, adminRoles, other, ownership);
    }

    /** Without roles. */
    public static Rights of(Grants grants, RowFilters rowFilters) {
        return new Rights(grants, rowFilters, Set.of(), Set.of(), Set.of(), Set.of(), Profile.NONE, Ownership.NONE);
    }
}
