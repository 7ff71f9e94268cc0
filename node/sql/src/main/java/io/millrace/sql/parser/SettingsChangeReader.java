package io.millrace.sql.parser;

import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SettingsChange;
import io.millrace.sql.syntax.SettingsChange.Element;
import io.millrace.sql.syntax.SettingsChange.Writability;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Gathers what a statement says about the settings of a user, role or profile. Used once. */
final class SettingsChangeReader {
    private final AccessCursor in;
    private final boolean isAlter;
    private final List<String> droppedProfiles = new ArrayList<>();
    private final List<String> droppedSettings = new ArrayList<>();
    private final List<String> addedProfiles = new ArrayList<>();
    private final List<Element> added = new ArrayList<>();
    private final List<Element> modified = new ArrayList<>();
    private boolean dropsAllProfiles;
    private boolean dropsAllSettings;

    SettingsChangeReader(AccessCursor in, boolean isAlter) {
        this.in = in;
        this.isAlter = isAlter;
    }

    SettingsChange change() {
        return new SettingsChange(dropsAllProfiles, dropsAllSettings, droppedProfiles, droppedSettings, addedProfiles,
                added, modified);
    }

    /** Reads one clause, if one comes next. */
    boolean take() {
        if (in.take("SETTINGS", "SETTING") || seesProfile()) {
            replaceAll();
        } else if (!isAlter) {
            return false;
        } else if (in.take("DROP ALL SETTINGS")) {
            dropsAllSettings = true;
        } else if (in.take("DROP ALL PROFILES")) {
            dropsAllProfiles = true;
        } else if (in.take("DROP SETTINGS", "DROP SETTING")) {
            repeat(() -> droppedSettings.add(in.dottedName()));
        } else if (in.take("DROP PROFILES", "DROP PROFILE")) {
            repeat(() -> droppedProfiles.add(in.name()));
        } else if (in.take("ADD SETTINGS", "ADD SETTING")) {
            repeat(() -> added.add(element()));
        } else if (in.take("ADD PROFILES", "ADD PROFILE")) {
            repeat(() -> addedProfiles.add(in.name()));
        } else if (in.take("MODIFY SETTINGS", "MODIFY SETTING", "SET")) {
            repeat(() -> modified.add(element()));
        } else {
            return false;
        }
        if (seesCommaAndClause()) {
            in.expect(",");
        }
        return true;
    }

    private boolean seesProfile() {
        return in.seesAny(0, "PROFILE", "PROFILES", "INHERIT");
    }

    private boolean seesCommaAndClause() {
        return isAlter && in.seesAny(0, ", ADD", ", DROP", ", MODIFY") && in.isWord(2);
    }

    private void repeat(Runnable item) {
        do {
            item.run();
        } while (!seesCommaAndClause() && in.take(","));
    }

    private void replaceAll() {
        dropsAllProfiles = true;
        dropsAllSettings = true;
        if (in.take("NONE")) {
            return;
        }
        boolean isAfterProfile = false;
        do {
            if (seesProfile()) {
                in.expect("PROFILE", "PROFILES", "INHERIT PROFILE", "INHERIT");
                var _ = in.take("=");
                addedProfiles.add(in.name());
                isAfterProfile = true;
            } else if (isAfterProfile && !in.seesAny(1, ".", "=", "MIN", "MAX", "READONLY", "CONST", "WRITABLE",
                    "CHANGEABLE_IN_READONLY")) {
                addedProfiles.add(in.name());
            } else {
                added.add(element());
                isAfterProfile = false;
            }
        } while (!seesCommaAndClause() && in.take(","));
    }

    private Element element() {
        String name = in.dottedName();
        Literal value = in.take("=") ? in.literal() : null;
        Literal min = null;
        Literal max = null;
        Writability writability = null;
        while (true) {
            if (min == null && in.take("MIN =", "MIN")) {
                min = in.literal();
            } else if (max == null && in.take("MAX =", "MAX")) {
                max = in.literal();
            } else if (writability != null || (writability = writability()) == null) {
                break;
            }
        }
        if (value == null && min == null && max == null && writability == null) {
            throw in.failure();
        }
        return new Element(name, value, min, max, writability);
    }

    private @Nullable Writability writability() {
        for (Writability each : Writability.values()) {
            if (in.take(each.name())) {
                return each;
            }
        }
        return in.take("READONLY") ? Writability.CONST : null;
    }
}
