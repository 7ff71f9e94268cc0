package io.millrace.catalog.access;

import io.millrace.coordination.codec.Stored;
import java.util.UUID;

/** Grants and settings under a name, as CREATE ROLE makes them. */
@Stored("ROLE")
public record Role(UUID id, String name, @Stored(inline = true, last = true) DirectGrants directGrants,
        @Stored(inline = true) ProfileElements settings) implements Grantee {
    @Override
    public Role with(DirectGrants next) {
        return new Role(id, name, next, settings);
    }

    @Override
    public Role with(ProfileElements next) {
        return new Role(id, name, directGrants, next);
    }
}
