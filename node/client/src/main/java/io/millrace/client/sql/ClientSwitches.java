package io.millrace.client.sql;

import io.millrace.api.terminal.UsageException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The options that say how the client runs statements and shows results.
 *
 * @param pager a shell command; empty for none
 * @param progress empty if not given
 */
record ClientSwitches(String pager, Optional<Boolean> progress, Optional<String> historyFile, Optional<String> queryId,
        boolean completes,
        boolean echoes, boolean printsTime, boolean ignoresErrors, boolean printsVersion, boolean compresses) {

    /** @param values by the option's long name */
    static ClientSwitches of(Map<String, String> values) {
        return new ClientSwitches(values.getOrDefault("pager", "").strip(),
                values.containsKey("progress") ? Optional.of(isOn(values, "progress")) : Optional.empty(),
                Optional.ofNullable(values.get("history_file")), Optional.ofNullable(values.get("query_id")),
                !isOn(values, "disable_suggestion"), isOn(values, "echo"), isOn(values, "time"),
                isOn(values, "ignore-error"), isOn(values, "version"), isOn(values, "compression"));
    }

    static boolean isOn(Map<String, String> values, String flag) {
        String value = values.getOrDefault(flag, "off").toLowerCase(Locale.ROOT);
        if (flag.equals("progress") && (value.equals("tty") || value.equals("err"))) {
            return true;
        }
        return switch (value) {
            case "", "1", "on", "true", "yes" -> true;
            case "0", "off", "false", "no" -> false;
            default -> throw new UsageException("--" + flag + " is '" + value + "', but must be on or off");
        };
    }
}
