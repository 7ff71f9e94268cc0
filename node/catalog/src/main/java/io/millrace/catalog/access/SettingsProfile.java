package io.millrace.catalog.access;

import io.millrace.coordination.codec.Stored;
import io.millrace.sql.syntax.AccessStatement;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Settings and constraints under a name, as CREATE SETTINGS PROFILE makes them. */
@Stored("SETTINGS_PROFILE")
public record SettingsProfile(UUID id, String name, @Stored(inline = true) ProfileElements settings,
        NameSet to) implements AccessEntity {

    public static SettingsProfile empty(UUID id, String name) {
        return new SettingsProfile(id, name, ProfileElements.NONE, NameSet.NONE);
    }

    /** @param newTo the statement's TO; null if it has none */
    public SettingsProfile changed(AccessStatement.DefineProfile statement, @Nullable NameSet newTo) {
        return new SettingsProfile(id, statement.newName() == null ? name : statement.newName(),
                settings.changed(statement.settings()), newTo == null ? to : newTo);
    }

    public SettingsProfile with(NameSet newTo) {
        return new SettingsProfile(id, name, settings, newTo);
    }

    public SettingsProfile with(ProfileElements newSettings) {
        return new SettingsProfile(id, name, newSettings, to);
    }

    public AccessStatement.DefineProfile asStatement() {
        return new AccessStatement.DefineProfile(AccessStatement.Verb.CREATE, List.of(name), null, null,
                settings.asChange(),
                to.clauseUnless(NameSet.NONE));
    }
}
