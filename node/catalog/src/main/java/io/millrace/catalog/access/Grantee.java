package io.millrace.catalog.access;

/** Who can be granted something. No user has the name of a role, so a name in a list means one of them. */
public sealed interface Grantee extends AccessEntity permits StoredUser, Role {
    DirectGrants holdings();

    ProfileElements settings();

    Grantee with(DirectGrants holdings);

    Grantee with(ProfileElements settings);
}
