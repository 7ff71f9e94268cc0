package io.millrace.sql.syntax;

import io.millrace.sql.syntax.SettingsChange.Element;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Writes the settings of a user, role or profile. Pure. */
final class SettingsChangeText {
    private static final Set<String> KEYWORDS = Set.of("none", "profile", "profiles", "inherit", "add", "drop",
            "modify");

    private SettingsChangeText() {}

    /**
     * With a space before it, unless it is empty.
     *
     * @param beforeProfile in CREATE: PROFILE or INHERIT
     */
    static String of(SettingsChange change, boolean isAlter, String beforeProfile) {
        if (change.equals(SettingsChange.NONE)) {
            return "";
        }
        List<String> parts = new ArrayList<>();
        if (!isAlter) {
            change.addedProfiles().forEach(name -> parts.add(beforeProfile + " " + SqlText.quotedIdentifier(name)));
            change.added().forEach(element -> parts.add(element(element)));
            return " SETTINGS " + (parts.isEmpty() ? "NONE" : String.join(", ", parts));
        }
        if (change.dropsAllSettings()) {
            parts.add("DROP ALL SETTINGS");
        }
        if (change.dropsAllProfiles()) {
            parts.add("DROP ALL PROFILES");
        }
        add(parts, "DROP PROFILE", change.droppedProfiles(), SqlText::quotedIdentifier);
        add(parts, "DROP SETTING", change.droppedSettings(), SettingsChangeText::name);
        add(parts, "ADD PROFILE", change.addedProfiles(), SqlText::quotedIdentifier);
        add(parts, "ADD SETTING", change.added(), SettingsChangeText::element);
        add(parts, "MODIFY SETTING", change.modified(), SettingsChangeText::element);
        return " " + String.join(", ", parts);
    }

    private static <T> void add(List<String> parts, String words, List<T> items, Function<T, String> text) {
        if (!items.isEmpty()) {
            parts.add(words + (items.size() > 1 ? "S " : " ") + AccessText.list(items, text));
        }
    }

    private static String element(Element element) {
        return name(element.name()) + value(" = ", element.value()) + value(" MIN ", element.min())
                + value(" MAX ", element.max()) + (element.writability() == null ? "" : " " + element.writability());
    }

    private static String name(String setting) {
        return KEYWORDS.contains(setting.toLowerCase(Locale.ROOT)) ? SqlText.quotedIdentifier(setting)
                : SqlText.identifier(setting);
    }

    private static String value(String before, @Nullable Literal value) {
        return value == null ? "" : before + SqlText.literal(value);
    }
}
