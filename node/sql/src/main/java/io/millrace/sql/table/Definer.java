package io.millrace.sql.table;

import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingKey;
import io.millrace.sql.settings.SettingValues;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.ZoneId;
import java.util.List;

/**
 * As whom, and in which context, a row policy or the query of a view with SQL SECURITY DEFINER or NONE runs. Nothing in it comes from the
 * reader, who could otherwise change which rows are left out.
 *
 * @param settings the server's
 * @param database the view's
 */
public record Definer(Principal principal, SettingValues settings, ZoneId zone, String database) {
    private static final List<SettingKey<String>> CUTTING_SCANS = List.of(QuerySettings.READ_OVERFLOW_MODE,
            QuerySettings.READ_OVERFLOW_MODE_LEAF, QuerySettings.TIMEOUT_OVERFLOW_MODE,
            QuerySettings.TIMEOUT_OVERFLOW_MODE_LEAF);

    /** Its own, with the reader's limits: those can only make the query wait or fail. */
    SettingValues settingsFor(SettingValues reader) {
        for (SettingKey<String> mode : CUTTING_SCANS) {
            // A scan that ends early would let rows through NOT IN or an ANTI JOIN.
            if (reader.get(mode).equals("break")) {
                throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                        "A view with SQL SECURITY DEFINER or NONE cannot be read with " + mode + " = 'break'");
            }
        }
        return settings.with(reader.without(name -> !isLimit(name)));
    }

    private static boolean isLimit(String setting) {
        return setting.startsWith("max_") || setting.startsWith("min_execution_speed")
                || setting.equals(QuerySettings.TIMEOUT_BEFORE_CHECKING_EXECUTION_SPEED.name())
                || setting.equals(QuerySettings.FORCE_PRIMARY_KEY.name())
                || setting.equals(QuerySettings.FORCE_INDEX_BY_DATE.name())
                || setting.equals(QuerySettings.READONLY.name())
                || setting.startsWith(QuerySettings.WAIT_FOR_KAFKA.name());
    }
}
