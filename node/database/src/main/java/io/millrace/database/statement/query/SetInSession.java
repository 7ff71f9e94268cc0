package io.millrace.database.statement.query;

import io.millrace.catalog.access.Principals;
import io.millrace.database.session.QueryResult;
import io.millrace.database.session.Session;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementSettings;
import io.millrace.database.statement.StatementTask;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.Statement;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.HashMap;
import java.util.Map;

/** SET. It sets all of the settings and query parameters, or none. */
public record SetInSession(Principals principals) implements StatementTask<Statement.SetSettings> {
    @Override
    public QueryResult run(Statement.SetSettings statement, StatementCall call) {
        Session session = call.session();
        StatementSettings checks = new StatementSettings(principals.profiles(), call.context().principal(),
                session.settings());
        SettingValues settings = SettingValues.DEFAULTS;
        Map<String, String> parameters = new HashMap<>();
        for (Setting setting : statement.settings()) {
            if (setting.name().equals(Setting.PARAMETER)) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "The name of a query parameter is missing after param_");
            } else if (setting.name().startsWith(Setting.PARAMETER)) {
                parameters.put(setting.name().substring(Setting.PARAMETER.length()), Settings.text(setting));
            } else {
                settings = settings.with(checks.change(setting));
            }
        }
        if (call.context().profileLimits().isBinding() && settings.isSet(QuerySettings.READONLY)
                && settings.get(QuerySettings.READONLY) == 0) {
            throw new UserException(ErrorCode.READONLY,
                    "Cannot modify 'readonly' setting in readonly mode: readonly is set in the user's profile");
        }
        session.settings(session.settings().with(settings));
        session.parameters().putAll(parameters);
        return call.done();
    }
}
