package io.millrace.catalog.access;

import io.millrace.sql.syntax.SettingsChange;
import io.millrace.sql.syntax.SettingsChange.Element;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The SETTINGS of a user, a role or a profile.
 *
 * @param profiles what it inherits, from the directory or the configuration. Later ones win, and its own settings win over all
 */
public record ProfileElements(List<String> profiles, List<Element> settings) {
    public static final ProfileElements NONE = new ProfileElements(List.of(), List.of());

    public ProfileElements {
        profiles = List.copyOf(new LinkedHashSet<>(profiles));
        settings = List.copyOf(settings);
    }

    public ProfileElements changed(SettingsChange change) {
        Set<String> inherited = new LinkedHashSet<>(change.dropsAllProfiles() ? List.of() : profiles);
        change.droppedProfiles().forEach(inherited::remove);
        change.addedProfiles().forEach(inherited::remove);
        inherited.addAll(change.addedProfiles());
        Map<String, Element> byName = new LinkedHashMap<>();
        if (!change.dropsAllSettings()) {
            settings.forEach(element -> byName.put(element.name(), element));
        }
        change.droppedSettings().forEach(byName::remove);
        change.added().forEach(element -> byName.remove(element.name()));
        // One statement may give the value and the bounds of a setting apart.
        change.added().forEach(element -> byName.merge(element.name(), element, ProfileElements::merged));
        change.modified().forEach(element -> byName.merge(element.name(), element, ProfileElements::merged));
        return new ProfileElements(List.copyOf(inherited), List.copyOf(byName.values()));
    }

    private static Element merged(Element old, Element parts) {
        return new Element(old.name(), parts.value() == null ? old.value() : parts.value(),
                parts.min() == null ? old.min() : parts.min(), parts.max() == null ? old.max() : parts.max(),
                parts.writability() == null ? old.writability() : parts.writability());
    }

    /** The clause of a CREATE that makes these. */
    public SettingsChange asChange() {
        return equals(NONE) ? SettingsChange.NONE
                : new SettingsChange(true, true, List.of(), List.of(), profiles, settings, List.of());
    }

    public ProfileElements renaming(String profile, String newName) {
        return new ProfileElements(profiles.stream().map(name -> name.equals(profile) ? newName : name).toList(),
                settings);
    }

    public ProfileElements forgetting(String profile) {
        return new ProfileElements(profiles.stream().filter(name -> !name.equals(profile)).toList(), settings);
    }
}
