package io.millrace.values.text;

/** What input does with a date or time that does not exist or does not fit: {@code date_time_overflow_behavior}. */
public enum TimeOverflow {
    /** It is an error. */
    THROW,
    /** It becomes the nearest value that fits. */
    SATURATE,
    /** It is stored as CAST stores it. Only a number that is too wide for the column is an error. */
    IGNORE
}
