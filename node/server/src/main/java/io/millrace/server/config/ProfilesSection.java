package io.millrace.server.config;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigNode;
import io.millrace.catalog.access.ConfiguredProfiles;
import io.millrace.catalog.access.ProfileElements;
import io.millrace.sql.settings.CustomSettings;
import io.millrace.sql.settings.KnownSettings;
import io.millrace.sql.settings.Profile;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SettingsChange;
import io.millrace.sql.syntax.SettingsChange.Element;
import io.millrace.sql.syntax.SettingsChange.Writability;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The section {@code profiles}, and {@code custom_settings_prefixes}. */
final class ProfilesSection {
    private static final String PROFILE = "profile";
    private static final String CONSTRAINTS = "constraints";
    private static final Set<String> OF_CONSTRAINT = Set.of("min", "max", "const", "readonly",
            "changeable_in_readonly");

    private final CustomSettings custom;
    private final Map<String, ProfileElements> elements = new HashMap<>();
    private final Map<String, SettingValues> values = new HashMap<>();

    /** @throws ConfigException naming the key at fault */
    ProfilesSection(ConfigNode root) {
        custom = root.child("custom_settings_prefixes")
                .map(list -> new CustomSettings(
                        Stream.of(list.text().split(",")).map(String::strip).filter(each -> !each.isEmpty()).toList()))
                .orElse(CustomSettings.DEFAULT);
        root.child("profiles").ifPresent(all -> all.children().forEach(each -> read(all, each, 0)));
    }

    /** The known settings that a profile gives, with those that it inherits. */
    Optional<SettingValues> values(String name) {
        return Optional.ofNullable(values.get(name));
    }

    /**
     * @param ofUser the name of each user's profile
     * @param ofNode from keys outside this section; the profile {@code default} takes those that it has no value for
     */
    ConfiguredProfiles configured(Map<String, String> ofUser, SettingValues ofNode) {
        String name = ConfiguredProfiles.DEFAULT;
        ProfileElements written = elements.getOrDefault(name, ProfileElements.NONE);
        Stream<Element> added = ofNode.without(values(name).orElse(SettingValues.DEFAULTS).texts()::containsKey)
                .texts()
                .entrySet()
                .stream()
                .map(each -> new Element(each.getKey(), literal(each.getKey(), each.getValue()), null, null, null));
        Map<String, ProfileElements> all = new HashMap<>(elements);
        all.put(name,
                new ProfileElements(written.profiles(), Stream.concat(added, written.settings().stream()).toList()));
        return new ConfiguredProfiles(all, ofUser, custom);
    }

    /** An element {@code profile} within a profile takes in another one, for what it does not say itself. */
    private SettingValues read(ConfigNode all, ConfigNode profile, int depth) {
        String path = "profiles." + profile.name() + ".";
        if (depth > all.children().size()) {
            throw new ConfigException(path + "profile inherits from itself");
        }
        SettingValues settings = SettingValues.DEFAULTS;
        List<String> inherited = new ArrayList<>();
        for (ConfigNode child : profile.children()) {
            if (child.name().equals(PROFILE)) {
                ConfigNode other = all.child(child.text())
                        .orElseThrow(() -> new ConfigException(path + "profile names '" + child.text()
                                + "', which is not in the section profiles"));
                settings = settings.with(read(all, other, depth + 1));
                inherited.add(other.name());
            }
        }
        List<Element> own = new ArrayList<>();
        for (ConfigNode child : profile.children()) {
            if (child.name().equals(CONSTRAINTS)) {
                child.children().forEach(each -> own.add(constraint(path + CONSTRAINTS + ".", each)));
            } else if (!child.name().equals(PROFILE)) {
                Literal value = literal(child.name(), child.text());
                own.add(checked(path, new Element(child.name(), value, null, null, null)));
                settings = custom.has(child.name()) ? settings
                        : settings
                                .with(SettingValues.ofChecked(Map.of(child.name(), Profile.text(child.name(), value))));
            }
        }
        elements.put(profile.name(), ProfileElements.NONE
                .changed(new SettingsChange(false, false, List.of(), List.of(), inherited, own, List.of())));
        values.put(profile.name(), settings);
        return settings;
    }

    private Element constraint(String path, ConfigNode setting) {
        String name = setting.name();
        if (setting.children().isEmpty()
                || !setting.children().stream().map(ConfigNode::name).allMatch(OF_CONSTRAINT::contains)) {
            throw new ConfigException(
                    path + name + " must have min, max, const or changeable_in_readonly, and no more");
        }
        Writability writability = has(path, setting, "const") || has(path, setting, "readonly") ? Writability.CONST
                : has(path, setting, "changeable_in_readonly") ? Writability.CHANGEABLE_IN_READONLY : null;
        return checked(path, new Element(name, null, bound(setting, "min"), bound(setting, "max"), writability));
    }

    /** In ClickHouse the presence of the key counts, whatever its value. */
    private static boolean has(String path, ConfigNode setting, String flag) {
        if (setting.value(flag).filter(text -> Set.of("0", "false").contains(text.strip())).isPresent()) {
            throw new ConfigException(path + setting.name() + "." + flag + " cannot be switched off; remove it");
        }
        return setting.child(flag).isPresent();
    }

    private @Nullable Literal bound(ConfigNode setting, String which) {
        return setting.child(which).map(node -> literal(setting.name(), node.text())).orElse(null);
    }

    private Literal literal(String setting, String text) {
        return custom.has(setting) ? CustomSettings.literal(text) : new Literal.StringLiteral(text);
    }

    private Element checked(String path, Element element) {
        try {
            if (element.value() != null && KnownSettings.wasHint(element.name())) {
                // The value must only be well-formed. Nothing reads it, and the node warns of it.
                var _ = Profile.text(element.name(), element.value());
            } else {
                Profile.check(element, custom);
            }
            return element;
        } catch (UserException e) {
            throw new ConfigException(path + element.name() + ": " + e.getMessage(), e);
        }
    }
}
