package io.millrace.catalog.access;

import java.util.UUID;

/** Grants and settings under a name, as CREATE ROLE makes them. */
public record Role(UUID id, String name, DirectGrants holdings, ProfileElements settings) implements Grantee {
    @Override
    public Role with(DirectGrants next) {
        return new Role(id, name, next, settings);
    }

    @Override
    public Role with(ProfileElements next) {
        return new Role(id, name, holdings, next);
    }
}
