package io.millrace.catalog.access;

/** A user or a role. No user has the name of a role, so a name in a list is unambiguous. */
public sealed interface Grantee extends AccessEntity permits StoredUser, Role {
    DirectGrants directGrants();

    ProfileElements settings();

    Grantee with(DirectGrants directGrants);

    Grantee with(ProfileElements settings);
}
