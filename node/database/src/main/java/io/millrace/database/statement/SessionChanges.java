package io.millrace.database.statement;

import io.millrace.database.session.Session;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.ProfileLimits;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** SET. Stateless. */
final class SessionChanges {
    private SessionChanges() {}

    /** Sets all of the settings and query parameters, or none. */
    static void set(Statement.SetSettings statement, Session session, ProfileLimits limits) {
        SettingValues settings = SettingValues.DEFAULTS;
        Map<String, String> parameters = new HashMap<>();
        for (Setting setting : statement.settings()) {
            if (setting.name().equals(Setting.PARAMETER)) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "The name of a query parameter is missing after param_");
            } else if (setting.name().startsWith(Setting.PARAMETER)) {
                parameters.put(setting.name().substring(Setting.PARAMETER.length()), Settings.text(setting));
            } else {
                settings = settings.with(List.of(setting));
            }
        }
        if (limits.isBinding() && settings.isSet(QuerySettings.READONLY) && settings.get(QuerySettings.READONLY) == 0) {
            throw new UserException(ErrorCode.READONLY,
                    "Cannot modify 'readonly' setting in readonly mode: readonly is set in the user's profile");
        }
        session.settings(session.settings().with(settings));
        session.parameters().putAll(parameters);
    }
}
