package io.millrace.backup.plan;

import io.millrace.backup.format.SavedSystemTable;
import io.millrace.backup.operation.RestoreSettings.AccessCreation;
import io.millrace.catalog.access.AccessEntity;
import io.millrace.catalog.access.DirectGrants;
import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.Grantee;
import io.millrace.catalog.access.NameSet;
import io.millrace.catalog.access.PolicyDefiner;
import io.millrace.catalog.access.ProfileElements;
import io.millrace.catalog.access.Quota;
import io.millrace.catalog.access.Role;
import io.millrace.catalog.access.RowPolicy;
import io.millrace.catalog.access.SettingsProfile;
import io.millrace.catalog.access.StoredUser;
import io.millrace.sql.access.Identity;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.AccessKind;
import io.millrace.sql.syntax.Privilege;
import io.millrace.values.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides about the users, roles, row policies, settings profiles and quotas of a backup. Used once, by one thread.
 *
 * @param lines is added to
 */
record RestoredAccess(RestoreRequest request, RestoreSource source, Directory present, List<PlanLine> lines) {
    /** This privilege already allows creating any user, and any view that reads as the node. So policies and profiles need no check. */
    private static final Need TO_RESTORE = Need.global(Privilege.ACCESS_MANAGEMENT);

    /**
     * What is to be staged.
     *
     * @throws io.millrace.values.error.UserException ACCESS_DENIED (497)
     */
    Directory staged(RestoreChoice choice) {
        Set<AccessKind> kinds = SavedSystemTable.kindsOf(choice.systemTables());
        List<AccessEntity> saved = source.catalog()
                .directory()
                .entities()
                .filter(entity -> kinds.contains(entity.kind()))
                .toList();
        Set<SavedSystemTable> named = SavedSystemTable.namedIn(request.elements());
        if (!saved.isEmpty() || !SavedSystemTable.kindsOf(named).isEmpty()) {
            // RESTORE ALL works for every unrestricted user.
            if (author().isUnrestricted() && !author().may(TO_RESTORE) && SavedSystemTable.kindsOf(named).isEmpty()) {
                lines.add(
                        PlanLine.notice("access", "", "Users, roles, row policies, settings profiles and quotas are not"
                                + " restored, because " + author().user() + " may not manage access"));
                return Directory.EMPTY;
            }
            author().require(TO_RESTORE);
        }
        named.stream()
                .filter(table -> table.kind()
                        .filter(kind -> saved.stream().noneMatch(each -> each.kind() == kind))
                        .isPresent())
                .forEach(table -> lines.add(
                        PlanLine.notice("access", table.fullName(), "The backup has nothing of " + table.fullName())));
        List<AccessEntity> changed = namingAgain(saved);
        Directory kept = present.plus(changed.stream());
        Directory chosen = Directory.EMPTY.plus(saved.stream()
                .map(entity -> entity instanceof RowPolicy policy ? withRestoredDefiner(policy, kinds) : entity)
                .flatMap(entity -> decide(entity, kept).stream()));
        Directory after = present.plus(chosen.entities());
        Directory staged = chosen.plus(chosen.entities().map(entity -> withKnownNames(entity, after)));
        staged.grantees().forEach(this::requireMayGrant);
        return staged.plus(changed.stream());
    }

    private Principal author() {
        return request.author();
    }

    private Optional<AccessEntity> decide(AccessEntity saved, Directory kept) {
        Optional<? extends AccessEntity> old = saved instanceof Grantee ? kept.grantee(saved.name())
                : kept.all(saved.kind()).get(saved.fullName());
        if (old.isEmpty() && isConfigured(saved)) {
            lines.add(PlanLine.notice(word(saved), saved.fullName(),
                    title(saved) + " is not restored: the configuration has that name"));
            return Optional.empty();
        }
        if (old.isEmpty()) {
            lines.add(PlanLine.info(word(saved), saved.fullName(), title(saved) + " is created"));
            // Not its old id, or the connections of a dropped user would work again.
            return Optional.of(withId(saved, request.uuidFor(saved.id())));
        }
        AccessEntity next = withId(saved, old.get().id());
        AccessCreation creation = request.settings().createAccess();
        if (old.get().kind() != saved.kind() || creation == AccessCreation.CREATE) {
            lines.add(PlanLine.refusal(word(saved), saved.fullName(), ErrorCode.ACCESS_ENTITY_ALREADY_EXISTS,
                    title(old.get()) + " already exists, and "
                            + (old.get().kind() == saved.kind() ? "create_access is 'create'"
                                    : "the backup has a " + word(saved) + " of that name")));
        } else if (next.equals(old.get())) {
            lines.add(PlanLine.info(word(saved), saved.fullName(),
                    title(saved) + " exists with the same definition, and stays"));
        } else if (creation == AccessCreation.IF_NOT_EXISTS) {
            lines.add(PlanLine.notice(word(saved), saved.fullName(), title(saved)
                    + " stays, although the backup has another definition. To replace it, set create_access = 'replace'"));
        } else {
            lines.add(PlanLine.info(word(saved), saved.fullName(), title(saved) + " is replaced"));
            return Optional.of(next);
        }
        return Optional.empty();
    }

    /** A user that is restored with the policy has a new id, or that of the user of its name. No other namesake becomes the definer. */
    private RowPolicy withRestoredDefiner(RowPolicy policy, Set<AccessKind> kinds) {
        if (!kinds.contains(AccessKind.USER) || policy.definer().userIn(present).isPresent()) {
            return policy;
        }
        return policy.definer()
                .userIn(source.catalog().directory())
                .map(user -> policy.with(new PolicyDefiner.Stored(
                        present.users()
                                .get(user.name())
                                .map(StoredUser::id)
                                .orElseGet(() -> request.uuidFor(user.id())),
                        user.name())))
                .orElse(policy);
    }

    /** CREATE would refuse it. A role of that name would also take the configured user out of its policies and profiles. */
    private boolean isConfigured(AccessEntity entity) {
        return entity instanceof Grantee ? request.config().users().containsKey(entity.name())
                : entity instanceof SettingsProfile && request.config().profiles().byName().containsKey(entity.name());
    }

    /**
     * DROP has taken a user or role out of every TO. Without its place there, it would come back free of its limits.
     *
     * @param saved those that the statement takes
     * @return the present policies, profiles and quotas that change
     */
    private List<AccessEntity> namingAgain(List<AccessEntity> saved) {
        Set<String> returning = saved.stream()
                .filter(each -> each instanceof Grantee && present.grantee(each.name()).isEmpty()
                        && !isConfigured(each))
                .map(AccessEntity::name)
                .collect(Collectors.toSet());
        Set<AccessKind> kinds = saved.stream().map(AccessEntity::kind).collect(Collectors.toSet());
        List<AccessEntity> changed = new ArrayList<>();
        for (AccessEntity then : source.catalog().directory().entities().toList()) {
            List<String> names = to(then).names().stream().filter(returning::contains).toList();
            Optional<? extends AccessEntity> now = present.all(then.kind()).get(then.fullName());
            boolean isRestored = kinds.contains(then.kind())
                    && (now.isEmpty() || request.settings().createAccess() == AccessCreation.REPLACE);
            if (names.isEmpty() || isRestored) {
                continue;
            }
            String who = String.join(", ", names);
            if (now.isPresent() && request.settings().updatesAccessDependents()
                    && to(now.get()).isAll() == to(then).isAll()) {
                changed.add(adding(now.get(), names));
                lines.add(PlanLine.info(word(then), then.fullName(), title(then) + " names " + who + " again"));
            } else {
                lines.add(PlanLine.notice(word(then), then.fullName(),
                        title(then) + " no longer names " + who + ", as it did in the backup"));
            }
        }
        return changed;
    }

    private static NameSet to(AccessEntity entity) {
        return switch (entity) {
            case RowPolicy e -> e.to();
            case SettingsProfile e -> e.to();
            case Quota e -> e.to();
            case Grantee _ -> NameSet.NONE;
        };
    }

    private static AccessEntity adding(AccessEntity entity, List<String> names) {
        NameSet more = new NameSet(to(entity).isAll(),
                Stream.concat(to(entity).names().stream(), names.stream()).collect(Collectors.toSet()));
        return switch (entity) {
            case RowPolicy e -> e.with(more);
            case SettingsProfile e -> e.with(more);
            case Quota e -> e.with(more);
            case Grantee e -> e;
        };
    }

    /** Roles and profiles are held by name. A missing one limits nobody, and would take effect if someone created it later. */
    private AccessEntity withKnownNames(AccessEntity entity, Directory after) {
        return switch (entity) {
            case Grantee e -> e.with(knownRoles(e, after)).with(knownProfiles(e, e.settings(), after));
            case SettingsProfile e -> e.with(knownProfiles(e, e.settings(), after));
            case RowPolicy _,Quota _ -> entity;
        };
    }

    private DirectGrants knownRoles(Grantee grantee, Directory after) {
        DirectGrants known = grantee.directGrants();
        for (String role : grantee.directGrants().roles().keySet()) {
            if (after.roles().get(role).isEmpty()) {
                tellOfMissing(grantee, "role " + role, SavedSystemTable.ROLES, ErrorCode.UNKNOWN_ROLE);
                known = known.withRole(role, null);
            }
        }
        return known;
    }

    private ProfileElements knownProfiles(AccessEntity entity, ProfileElements settings, Directory after) {
        ProfileElements known = settings;
        for (String profile : settings.profiles()) {
            if (after.profiles().get(profile).isEmpty() && !request.config().profiles().byName().containsKey(profile)) {
                tellOfMissing(entity, "settings profile " + profile, SavedSystemTable.SETTINGS_PROFILES,
                        ErrorCode.THERE_IS_NO_PROFILE);
                known = known.forgetting(profile);
            }
        }
        return known;
    }

    private void tellOfMissing(AccessEntity entity, String what, SavedSystemTable table, ErrorCode code) {
        String text = title(entity) + " has the " + what + ", which does not exist and is not restored. ";
        lines.add(request.settings().skipsUnresolvedAccess()
                ? PlanLine.notice(word(entity), entity.fullName(), text + "It comes without that")
                : PlanLine.refusal(word(entity), entity.fullName(), code, text + "Create that first, restore "
                        + table.fullName() + " too, or set skip_unresolved_access_dependencies = 1"));
    }

    private void requireMayGrant(Grantee grantee) {
        if (author().identity() instanceof Identity.Stored stored && !present.user(stored)
                .map(StoredUser::grantees)
                .orElse(NameSet.NONE)
                .contains(grantee.name())) {
            throw author().denial("GRANTEES " + grantee.name());
        }
        // What a replaced one loses is revoked, which takes the same option.
        Stream.concat(Stream.of(grantee), present.grantee(grantee.name()).stream())
                .flatMap(
                        each -> each.directGrants()
                                .grants()
                                .minus(author().rights().grants().grantable())
                                .lines()
                                .stream())
                .filter(line -> !line.isRevoke())
                .findFirst()
                .ifPresent(line -> {
                    throw author().denial(
                            new Need(line.privileges().getFirst(), line.target()).text() + " WITH GRANT OPTION");
                });
    }

    private static AccessEntity withId(AccessEntity entity, UUID id) {
        return switch (entity) {
            case StoredUser e ->
                new StoredUser(id, e.name(), e.directGrants(), e.methods(), e.hosts(), e.defaultRoles(),
                        e.defaultDatabase(), e.grantees(), e.settings());
            case Role e -> new Role(id, e.name(), e.directGrants(), e.settings());
            case RowPolicy e -> new RowPolicy(id, e.name(), e.database(), e.table(), e.isRestrictive(), e.condition(),
                    e.definer(), e.to());
            case SettingsProfile e -> new SettingsProfile(id, e.name(), e.settings(), e.to());
            case Quota e -> new Quota(id, e.name(), e.key(), e.intervals(), e.to());
        };
    }

    private static String word(AccessEntity entity) {
        return entity.kind().words().toLowerCase(Locale.ROOT);
    }

    private static String title(AccessEntity entity) {
        return entity.kind().words().charAt(0) + word(entity).substring(1) + " " + entity.fullName();
    }
}
