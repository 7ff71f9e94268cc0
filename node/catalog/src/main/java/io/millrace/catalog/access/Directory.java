package io.millrace.catalog.access;

import io.millrace.sql.access.Identity;
import io.millrace.sql.syntax.AccessKind;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All users, roles, row policies, settings profiles and quotas that SQL has made, each by its {@link AccessEntity#fullName}. */
public record Directory(SharedMap<StoredUser> users, SharedMap<Role> roles, SharedMap<RowPolicy> policies,
        SharedMap<SettingsProfile> profiles, SharedMap<Quota> quotas) {
    public static final Directory EMPTY = new Directory(SharedMap.empty(), SharedMap.empty(), SharedMap.empty(),
            SharedMap.empty(), SharedMap.empty());

    public boolean isEmpty() {
        return equals(EMPTY);
    }

    public SharedMap<? extends AccessEntity> all(AccessKind kind) {
        return switch (kind) {
            case USER -> users;
            case ROLE -> roles;
            case ROW_POLICY -> policies;
            case SETTINGS_PROFILE -> profiles;
            case QUOTA -> quotas;
        };
    }

    /** By kind, and then in order of key. */
    public Stream<AccessEntity> entities() {
        return isEmpty() ? Stream.empty() : Stream.of(AccessKind.values()).flatMap(kind -> all(kind).values());
    }

    public Optional<Grantee> grantee(String name) {
        return users.get(name).map(Grantee.class::cast).or(() -> roles.get(name));
    }

    /** In no order. */
    public Stream<Grantee> grantees() {
        return Stream.concat(users.unordered(), roles.unordered());
    }

    /** The user who logged in, under the name that it has now; empty if it was dropped. */
    public Optional<StoredUser> user(Identity.Stored identity) {
        Predicate<StoredUser> isIt = user -> user.id().equals(identity.id());
        return users.get(identity.name()).filter(isIt).or(() -> users.unordered().filter(isIt).findAny());
    }

    /** Those of these roles that exist, and all that they contain. */
    public Set<String> rolesWithin(Collection<String> names) {
        Set<String> found = new TreeSet<>();
        Deque<String> open = new ArrayDeque<>(names);
        while (!open.isEmpty()) {
            roles.get(open.pop())
                    .filter(role -> found.add(role.name()))
                    .ifPresent(role -> open.addAll(role.directGrants().roles().keySet()));
        }
        return found;
    }

    /** It takes the place of the one with its key. */
    public Directory with(AccessEntity entity) {
        return with(entity.kind(), entity.fullName(), entity);
    }

    /** Others may still name it. */
    public Directory without(AccessEntity entity) {
        return with(entity.kind(), entity.fullName(), null);
    }

    public Directory plus(Stream<? extends AccessEntity> entities) {
        Directory next = this;
        for (AccessEntity entity : entities.toList()) {
            next = next.with(entity);
        }
        return next;
    }

    private Directory with(AccessKind kind, String key, @Nullable AccessEntity entity) {
        return switch (kind) {
            case USER -> new Directory(users.with(key, (StoredUser) entity), roles, policies, profiles, quotas);
            case ROLE -> new Directory(users, roles.with(key, (Role) entity), policies, profiles, quotas);
            case ROW_POLICY -> new Directory(users, roles, policies.with(key, (RowPolicy) entity), profiles, quotas);
            case SETTINGS_PROFILE ->
                new Directory(users, roles, policies, profiles.with(key, (SettingsProfile) entity), quotas);
            case QUOTA -> new Directory(users, roles, policies, profiles, quotas.with(key, (Quota) entity));
        };
    }
}
