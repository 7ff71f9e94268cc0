package io.millrace.sql.settings;

/**
 * One setting.
 *
 * @param type as {@code system.settings} prints it
 * @param defaultText what holds when nobody sets it
 */
public record KnownSetting(String name, SettingType type, String defaultText, Effect effect, String description) {

    /** The effect of setting it. */
    public enum Effect {
        /** The value is obeyed. */
        HONOURED,
        /** Any value is fine: what it asks for holds anyway, or it only steers speed. */
        HINT,
        /** A limit that does not hold, or a setting that clients send unasked and that is not obeyed. Any value is accepted, with a warning. */
        WARNING,
        /** Only the default is possible; another value is refused. */
        DEFAULT
    }
}
