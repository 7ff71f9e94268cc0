package io.millrace.sql.syntax;

import java.util.StringJoiner;

/** A length of time in a REFRESH clause. Months vary in length, so they are kept apart. */
public record RefreshInterval(long months, long seconds) {
    public static final RefreshInterval ZERO = new RefreshInterval(0, 0);

    private static final long DAY_SECONDS = 86_400;

    /** Largest first. */
    public enum Unit {
        YEAR(12, 0), QUARTER(3, 0), MONTH(1, 0), WEEK(0, 7 * DAY_SECONDS), DAY(0, DAY_SECONDS), HOUR(0, 3600),
        MINUTE(0, 60), SECOND(0, 1);

        private final long months;
        private final long seconds;

        Unit(long months, long seconds) {
            this.months = months;
            this.seconds = seconds;
        }
    }

    public RefreshInterval plus(long count, Unit unit) {
        return new RefreshInterval(months + count * unit.months, seconds + count * unit.seconds);
    }

    public boolean isZero() {
        return equals(ZERO);
    }

    public long minSeconds() {
        return (months / 12 * 365 + months % 12 * 28) * DAY_SECONDS + seconds;
    }

    public long maxSeconds() {
        return (months / 12 * 366 + months % 12 * 31) * DAY_SECONDS + seconds;
    }

    /** As ClickHouse prints it: {@code 1 HOUR 30 MINUTE}. */
    @Override
    public String toString() {
        StringJoiner text = new StringJoiner(" ").setEmptyValue("0 SECOND");
        RefreshInterval left = this;
        for (Unit unit : Unit.values()) {
            long count = unit.months > 0 ? left.months / unit.months : left.seconds / unit.seconds;
            if (count > 0 && unit != Unit.QUARTER) {
                text.add(count + " " + unit);
                left = left.plus(-count, unit);
            }
        }
        return text.toString();
    }
}
