package io.millrace.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a statement does to the settings of a user, role or profile, in the order of the components. A plain SETTINGS drops all, and
 * adds.
 *
 * @param added each replaces what was said about its setting
 * @param modified each replaces only the parts that it has
 */
public record SettingsChange(boolean dropsAllProfiles, boolean dropsAllSettings, List<String> droppedProfiles,
        List<String> droppedSettings, List<String> addedProfiles, List<Element> added, List<Element> modified) {
    public static final SettingsChange NONE = new SettingsChange(false, false, List.of(), List.of(), List.of(),
            List.of(), List.of());

    public SettingsChange {
        droppedProfiles = List.copyOf(droppedProfiles);
        droppedSettings = List.copyOf(droppedSettings);
        addedProfiles = List.copyOf(addedProfiles);
        added = List.copyOf(added);
        modified = List.copyOf(modified);
    }

    /** Whatever is null was not written. */
    public record Element(String name, @Nullable Literal value, @Nullable Literal min, @Nullable Literal max,
            @Nullable Writability writability) {}

    /** READONLY is read as CONST. */
    public enum Writability {
        WRITABLE, CONST, CHANGEABLE_IN_READONLY
    }
}
