package io.millrace.database.system;

/** A row of {@code system.warnings}. Each {@code {}} in the format stands for a value. */
public record ShardWarning(String message, String format) {
    public static ShardWarning of(String format, Object... values) {
        return new ShardWarning(format.replace("{}", "%s").formatted(values), format);
    }
}
