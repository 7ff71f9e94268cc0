package io.millrace.formats.spreadsheet;

import java.util.Locale;

/** The settings that override what would be detected. */
public enum LoadOption {
    FILE_NAME, FORMAT, ENCODING, SEPARATOR, QUOTE, ESCAPES, SKIP_LINES, HEADER, LAST_ROW, SHORT_ROWS, DECIMAL,
    DATE_ORDER,
    SERIAL_DATES, NULL, TEXT;

    public String settingName() {
        return "load_" + name().toLowerCase(Locale.ROOT);
    }

    /** For messages, which both users of SQL and of the command read. */
    String shown() {
        return "--" + name().toLowerCase(Locale.ROOT).replace('_', '-') + " (in SQL: " + settingName() + ")";
    }
}
