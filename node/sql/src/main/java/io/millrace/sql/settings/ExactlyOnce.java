package io.millrace.sql.settings;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.function.Consumer;

/**
 * The setting {@code exactly_once}. Some things that a user may ask for are weaker than exactly once by design, such as a Memory table or
 * an answer from a replica that is behind. By default they succeed with a notice, and with {@code 'strict'} they are refused.
 */
public final class ExactlyOnce {
    private static final String STRICT = "strict";

    /** The setting as a user writes it, for messages. */
    public static final String STRICT_TEXT = QuerySettings.EXACTLY_ONCE.name() + " = '" + STRICT + "'";

    private ExactlyOnce() {}

    public static boolean isStrict(SettingValues settings) {
        return settings.get(QuerySettings.EXACTLY_ONCE).equals(STRICT);
    }

    /**
     * Lets something weaker go on with a notice, or refuses it. Call it before anything is changed.
     *
     * @param risk whole sentences, which say what can happen to the rows and what would be exact
     * @throws UserException SUPPORT_IS_DISABLED (344) if the settings are strict
     */
    public static void allowWeaker(SettingValues settings, Consumer<String> notices, String risk) {
        if (isStrict(settings)) {
            throw refusal(risk);
        }
        notices.accept(risk);
    }

    /** Returns the error for something weaker, for a caller that knows that its settings are strict. */
    public static UserException refusal(String risk) {
        return new UserException(ErrorCode.SUPPORT_IS_DISABLED, "Refused, because " + STRICT_TEXT + ". " + risk);
    }
}
