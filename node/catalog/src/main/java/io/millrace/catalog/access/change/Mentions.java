package io.millrace.catalog.access.change;

import io.millrace.catalog.access.AccessEntity;
import io.millrace.catalog.access.DirectGrants;
import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.Grantee;
import io.millrace.catalog.access.NameSet;
import io.millrace.catalog.access.ProfileElements;
import io.millrace.catalog.access.Quota;
import io.millrace.catalog.access.Role;
import io.millrace.catalog.access.RowPolicy;
import io.millrace.catalog.access.SettingsProfile;
import io.millrace.catalog.access.StoredUser;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Follows a RENAME or a DROP into the entities that name the user, role or profile. Pure. */
final class Mentions {
    private Mentions() {}

    /** @param newName null if it is dropped */
    static Directory replace(Directory directory, AccessEntity old, @Nullable String newName) {
        UnaryOperator<AccessEntity> replaced = switch (old) {
            case Grantee _ -> entity -> ofGrantee(entity, old.name(), newName);
            case SettingsProfile _ -> entity -> ofProfile(entity, old.name(), newName);
            case RowPolicy _,Quota _ -> null;
        };
        return replaced == null ? directory
                : directory.plus(directory.entities()
                        .flatMap(entity -> Stream.of(replaced.apply(entity)).filter(next -> !next.equals(entity))));
    }

    private static AccessEntity ofGrantee(AccessEntity entity, String name, @Nullable String newName) {
        UnaryOperator<NameSet> in = set -> !set.names().contains(name) ? set
                : newName == null ? set.forgetting(name) : set.renaming(name, newName);
        return switch (entity) {
            case StoredUser user -> user.withDefaultRoles(in.apply(user.defaultRoles()))
                    .withGrantees(in.apply(user.grantees()))
                    .with(ofRole(user.directGrants(), name, newName));
            case Role role -> role.with(ofRole(role.directGrants(), name, newName));
            case RowPolicy policy -> policy.with(in.apply(policy.to()));
            case SettingsProfile profile -> profile.with(in.apply(profile.to()));
            case Quota quota -> quota.with(in.apply(quota.to()));
        };
    }

    private static DirectGrants ofRole(DirectGrants directGrants, String name, @Nullable String newName) {
        Boolean hasAdminOption = directGrants.roles().get(name);
        if (hasAdminOption == null) {
            return directGrants;
        }
        DirectGrants fewer = directGrants.withRole(name, null);
        return newName == null ? fewer : fewer.withRole(newName, hasAdminOption);
    }

    private static AccessEntity ofProfile(AccessEntity entity, String name, @Nullable String newName) {
        UnaryOperator<ProfileElements> in = settings -> newName == null ? settings.forgetting(name)
                : settings.renaming(name, newName);
        return switch (entity) {
            case Grantee grantee -> grantee.with(in.apply(grantee.settings()));
            case SettingsProfile profile -> profile.with(in.apply(profile.settings()));
            case RowPolicy _,Quota _ -> entity;
        };
    }
}
