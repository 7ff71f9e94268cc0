package io.millrace.database.system;

import io.millrace.catalog.access.DirectGrants;
import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.NameSet;
import io.millrace.catalog.access.Principals;
import io.millrace.catalog.access.RowPolicy;
import io.millrace.catalog.access.StoredUser;
import io.millrace.sql.access.Identity;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.values.error.UserException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The users, roles and row policies of the configuration and the directory, for SHOW and the system tables. Any thread.
 *
 * @param configured the users of the configuration that is in force
 */
public record AccessListing(Principals principals, Supplier<List<ListedUser>> configured) {
    /** The names of the two storages, as in ClickHouse. */
    public static final String CONFIGURED = "users_xml";
    public static final String STORED = "replicated";

    /** A user or role with what was granted to it. */
    public record Holder(String name, boolean isRole, DirectGrants directGrants, NameSet defaultRoles) {}

    public Directory directory() {
        return principals.directory();
    }

    /** By name. Of two with one name, that of the configuration is first. */
    public Stream<ListedUser> users() {
        return Stream.concat(configured.get().stream(), directory().users().unordered().map(ListedUser::of))
                .sorted(Comparator.comparing(ListedUser::name));
    }

    /** Users and then roles, by name. Everybody sees itself and its enabled roles. */
    public Stream<Holder> holdersShownTo(Principal viewer) {
        Stream<Holder> others = !viewer.may(Need.global(Privilege.SHOW_USERS)) ? Stream.empty()
                : users().filter(user -> viewer.isNode() || !user.name().equals(viewer.user()))
                        .map(user -> new Holder(user.name(), false, user.directGrants(), user.defaultRoles()));
        boolean seesRoles = viewer.may(Need.global(Privilege.SHOW_ROLES));
        return Stream.concat(Stream.concat(self(viewer).stream(), others).sorted(Comparator.comparing(Holder::name)),
                directory().roles()
                        .values()
                        .filter(role -> seesRoles || viewer.rights().enabledRoles().contains(role.name()))
                        .map(role -> new Holder(role.name(), true, role.directGrants(), NameSet.ALL)));
    }

    /** The viewer as it has logged in: a token adds roles, and may be the only record of the user. */
    private Optional<Holder> self(Principal viewer) {
        if (viewer.isNode()) {
            return Optional.empty();
        }
        DirectGrants own = switch (viewer.identity()) {
            case Identity.Configured user -> DirectGrants.NONE.with(user.grants());
            case Identity.Stored user -> directory().user(user).map(StoredUser::directGrants).orElse(DirectGrants.NONE);
            case Identity.Token _,Identity.Node _ -> DirectGrants.NONE;
        };
        Map<String, Boolean> roles = new TreeMap<>(own.roles());
        principals.grantedRoles(viewer).forEach(role -> roles.putIfAbsent(role, false));
        return Optional.of(new Holder(viewer.user(), false, new DirectGrants(own.grants(), roles),
                new NameSet(false, viewer.rights().defaultRoles())));
    }

    /** @throws UserException ACCESS_DENIED (497) if it may see those of no table */
    public Stream<RowPolicy> policiesShownTo(Principal viewer) {
        if (!viewer.rights().grants().hasAnyIn(Privilege.SHOW_ROW_POLICIES, GrantTarget.ALL)) {
            viewer.require(Need.global(Privilege.SHOW_ROW_POLICIES));
        }
        return directory().policies()
                .values()
                .filter(policy -> viewer.may(new Need(Privilege.SHOW_ROW_POLICIES, policy.target())));
    }
}
