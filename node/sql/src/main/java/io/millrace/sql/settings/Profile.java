package io.millrace.sql.settings;

import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SettingsChange.Element;
import io.millrace.sql.syntax.SettingsChange.Writability;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The settings that a user begins with, and how far it may change them: all of its profiles in one. Immutable. */
public record Profile(SettingValues values, Map<String, SettingConstraint> constraints, Names names) {
    public static final Profile NONE = new Profile(SettingValues.DEFAULTS, Map.of(),
            new Names(List.of(), List.of(), List.of()));

    /**
     * The profiles that it is made of.
     *
     * @param current those that were given or chosen
     * @param enabled those and all that they inherit
     * @param defaults those that were given to the user or its roles
     */
    public record Names(List<String> current, List<String> enabled, List<String> defaults) {
        public Names {
            current = List.copyOf(current);
            enabled = List.copyOf(enabled);
            defaults = List.copyOf(defaults);
        }
    }

    public Profile {
        constraints = Map.copyOf(constraints);
    }

    /** A later value replaces an earlier one, and so does a constraint. A MAX without a value lowers the value that there is. */
    public static Profile of(List<Element> elements, Names names) {
        Map<String, String> texts = new HashMap<>();
        Map<String, SettingConstraint> constraints = new HashMap<>();
        Set<String> withoutValue = new HashSet<>();
        for (Element element : elements) {
            String name = element.name();
            if (element.min() != null || element.max() != null || element.writability() != null) {
                constraints.put(name, constraintOf(element));
                withoutValue.add(name);
            }
            if (element.value() != null) {
                texts.put(name, text(name, element.value()));
                withoutValue.remove(name);
            }
        }
        SettingValues written = SettingValues.ofChecked(texts);
        constraints.forEach((name, constraint) -> {
            if (withoutValue.contains(name) && textIn(written, name).filter(constraint::isAboveMax).isPresent()) {
                texts.put(name, constraint.max());
            }
        });
        return new Profile(SettingValues.ofChecked(texts), constraints, names);
    }

    /** Before an element is kept. @throws UserException its name, its value or a bound is wrong */
    public static void check(Element element, CustomSettings custom) {
        String name = element.name();
        if (name.equals(QuerySettings.PROFILE.name())) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "The setting profile can have no value or constraint"
                    + " here. To inherit a profile, write PROFILE 'name'");
        }
        if (!custom.has(name)) {
            KnownSetting known = KnownSettings.get().find(name);
            KnownSettings.get()
                    .check(name, element.value() == null ? known.defaultText() : Settings.text(element.value()));
        }
        SettingConstraint bounds = constraintOf(element);
        if (Stream.of(bounds.min(), bounds.max())
                .anyMatch(bound -> bound != null && SettingConstraint.number(name, bound).isEmpty())) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "MIN and MAX of the setting " + name + " need numbers. To fix another value, use CONST");
        }
        if (bounds.hasNoRoom()) {
            throw new UserException(ErrorCode.SETTING_CONSTRAINT_VIOLATION, "The MIN of the setting " + name + ", "
                    + bounds.min() + ", is greater than its MAX, " + bounds.max());
        }
    }

    private static SettingConstraint constraintOf(Element element) {
        String name = element.name();
        return new SettingConstraint(name, element.min() == null ? null : text(name, element.min()),
                element.max() == null ? null : text(name, element.max()),
                Objects.requireNonNullElse(element.writability(), Writability.WRITABLE));
    }

    /** A value as {@link SettingValues} has it. */
    public static String text(String name, Literal value) {
        return KnownSettings.get().isKnown(name) ? KnownSettings.get().spelled(name, Settings.text(value))
                : CustomSettings.text(value);
    }

    /** Empty for a custom setting that nobody has set. */
    private static Optional<String> textIn(SettingValues settings, String name) {
        return KnownSettings.get().isKnown(name) ? Optional.of(settings.text(KnownSettings.get().find(name)))
                : Optional.ofNullable(settings.texts().get(name));
    }

    /** With the constraints of a profile that the user has chosen, where it has none of its own. */
    public Profile choosing(Profile chosen) {
        Map<String, SettingConstraint> all = new HashMap<>(chosen.constraints);
        all.putAll(constraints);
        Map<String, String> fixed = new HashMap<>(chosen.values.texts());
        fixed.keySet().removeIf(name -> constraints.containsKey(name) || !all.containsKey(name));
        return new Profile(values.with(SettingValues.ofChecked(fixed)), all, new Names(chosen.names.current(),
                Stream.concat(names.enabled().stream(), chosen.names.enabled().stream()).distinct().toList(),
                names.defaults()));
    }

    public Profile with(SettingValues more) {
        return new Profile(values.with(more), constraints, names);
    }

    public boolean is(String name, Writability writability) {
        SettingConstraint constraint = constraints.get(name);
        return constraint != null && constraint.writability() == writability;
    }

    /** @throws UserException SETTING_CONSTRAINT_VIOLATION (452) */
    public void requireAllowed(SettingValues changes) {
        changes.texts().forEach((name, text) -> objection(name, text).ifPresent(why -> {
            throw new UserException(ErrorCode.SETTING_CONSTRAINT_VIOLATION, "Setting " + name + " " + why);
        }));
    }

    /**
     * For changes that the user cannot correct, as those of a view. Each that is not allowed gives way to the MAX if it is above
     * that, or else to the profile's value.
     */
    public SettingValues held(SettingValues changes) {
        if (constraints.isEmpty()) {
            return changes;
        }
        Map<String, String> held = new HashMap<>();
        changes.texts().forEach((name, text) -> held.compute(name, (_, _) -> held(name, text)));
        return SettingValues.ofChecked(held);
    }

    private @Nullable String held(String name, String text) {
        SettingConstraint constraint = constraints.get(name);
        if (constraint == null || objection(name, text).isEmpty()) {
            return text;
        }
        return constraint.writability() != Writability.CONST && constraint.isAboveMax(text) ? constraint.max()
                : textIn(values, name).orElse(null);
    }

    /** The value of a custom setting for this user, in a statement that may be another's. Empty if it has none. */
    public Optional<Literal> custom(String name, SettingValues ofStatement) {
        return textIn(ofStatement, name).map(text -> held(name, text))
                .or(() -> textIn(values, name))
                .map(CustomSettings::literal)
                .filter(value -> value != Literal.NullLiteral.NULL);
    }

    /** The profile's own value is always allowed: clients send back what they have read. */
    private Optional<String> objection(String name, String text) {
        SettingConstraint constraint = constraints.get(name);
        return constraint == null || textIn(values, name)
                .filter(own -> own.equals(text) || (constraint.isAtMost(own, text) && constraint.isAtMost(text, own)))
                .isPresent() ? Optional.empty() : constraint.objection(text);
    }
}
