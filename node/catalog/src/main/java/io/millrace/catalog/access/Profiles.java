package io.millrace.catalog.access;

import io.millrace.sql.access.Identity;
import io.millrace.sql.settings.Profile;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.AccessStatement;
import io.millrace.sql.syntax.SettingsChange;
import io.millrace.sql.syntax.SettingsChange.Element;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;

/** The profiles of the configuration and of the directory. Of two with one name, the configuration's counts. Immutable. */
public record Profiles(ConfiguredProfiles configured, Directory directory) {

    /**
     * In ClickHouse's order, where later ones win: the profile {@code default}, profiles whose TO means the user, the settings of its
     * roles, and its own. Among equals the names decide.
     *
     * @param roles all that are enabled
     */
    public Profile of(Identity identity, Set<String> roles) {
        String user = identity.name();
        // A token's user may have the name of a role. That does not give it the role's profiles.
        String named = directory.roles().get(user).isPresent() ? "" : user;
        List<ProfileElements> given = new ArrayList<>();
        directory.profiles()
                .values()
                .filter(profile -> profile.to().covers(named, roles))
                .forEach(profile -> given.add(inheriting(profile.name())));
        roles.stream()
                .sorted()
                .forEach(name -> directory.roles().get(name).ifPresent(role -> given.add(role.settings())));
        switch (identity) {
            case Identity.Stored _ -> directory.users().get(user).ifPresent(own -> given.add(own.settings()));
            case Identity.Configured _ -> Optional.ofNullable(configured.ofUser().get(user))
                    .filter(name -> !name.equals(ConfiguredProfiles.DEFAULT))
                    .ifPresent(name -> given.add(inheriting(name)));
            case Identity.Token _,Identity.Node _ -> {}
        }
        List<String> defaults = namesIn(given);
        given.addFirst(inheriting(ConfiguredProfiles.DEFAULT));
        Profile profile = merged(given, defaults);
        SettingValues base = named(ConfiguredProfiles.DEFAULT).values();
        // No other profile can allow what the profile "default" forbids.
        return base.get(QuerySettings.READONLY) != 0 && profile.values().get(QuerySettings.READONLY) == 0
                ? profile.with(SettingValues.DEFAULTS.with(QuerySettings.READONLY, base.text(QuerySettings.READONLY)))
                : profile;
    }

    /** @throws UserException THERE_IS_NO_PROFILE (180) */
    public Profile named(String name) {
        require(name);
        return find(name).orElseThrow();
    }

    public Optional<Profile> find(String name) {
        return elementsOf(name).map(_ -> merged(List.of(inheriting(name)), List.of()));
    }

    /** Before a statement is logged. @throws UserException a profile, a setting, a value or a bound is wrong */
    public void check(AccessStatement statement) {
        SettingsChange change = switch (statement) {
            case AccessStatement.DefineUser user -> user.clauses().settings();
            case AccessStatement.DefineRole role -> role.settings();
            case AccessStatement.DefineProfile profile -> profile.settings();
            default -> SettingsChange.NONE;
        };
        if (statement instanceof AccessStatement.DefineProfile profile) {
            // One that the configuration has hidden can still be renamed.
            for (String name : profile.newName() == null ? profile.names() : List.of(profile.newName())) {
                if (configured.byName().containsKey(name)) {
                    throw new UserException(ErrorCode.ACCESS_STORAGE_READONLY, "The settings profile `" + name
                            + "` is in the configuration. Change it there, or choose another name");
                }
            }
        }
        change.addedProfiles().forEach(this::require);
        change.added().forEach(element -> Profile.check(element, configured.custom()));
        change.modified().forEach(element -> Profile.check(element, configured.custom()));
    }

    private void require(String name) {
        if (elementsOf(name).isEmpty()) {
            throw new UserException(ErrorCode.THERE_IS_NO_PROFILE,
                    "There is no settings profile `" + name + "` in user directories");
        }
    }

    private Optional<ProfileElements> elementsOf(String name) {
        return Optional.ofNullable(configured.byName().get(name))
                .or(() -> directory.profiles().get(name).map(SettingsProfile::settings));
    }

    /** It goes from the last to the first, so that a profile that comes twice, or inherits itself, counts at its last place. */
    private Profile merged(List<ProfileElements> given, List<String> defaults) {
        List<Element> elements = new ArrayList<>();
        SequencedSet<String> enabled = new LinkedHashSet<>();
        Deque<String> inherited = new ArrayDeque<>();
        for (ProfileElements each : given.reversed()) {
            elements.addAll(each.settings().reversed());
            inherited.addAll(each.profiles());
            while (!inherited.isEmpty()) {
                String name = inherited.removeLast();
                elementsOf(name).filter(_ -> enabled.add(name)).ifPresent(found -> {
                    elements.addAll(found.settings().reversed());
                    inherited.addAll(found.profiles());
                });
            }
        }
        return Profile.of(elements.reversed(),
                new Profile.Names(namesIn(given), List.copyOf(enabled.reversed()), defaults));
    }

    private static List<String> namesIn(List<ProfileElements> given) {
        return given.stream().flatMap(each -> each.profiles().stream()).distinct().toList();
    }

    private static ProfileElements inheriting(String profile) {
        return new ProfileElements(List.of(profile), List.of());
    }
}
