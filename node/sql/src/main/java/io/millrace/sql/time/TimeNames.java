package io.millrace.sql.time;

import java.util.List;

/** Names of months and days, in English as everywhere in ClickHouse. */
public final class TimeNames {
    public static final List<String> MONTHS = List.of("January", "February", "March", "April", "May", "June", "July",
            "August", "September", "October", "November", "December");
    /** From Monday. */
    public static final List<String> DAYS = List.of("Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday",
            "Sunday");

    private TimeNames() {}
}
