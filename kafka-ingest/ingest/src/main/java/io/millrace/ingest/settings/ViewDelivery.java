package io.millrace.ingest.settings;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;

/** {@code kafka_view_delivery}: how the rows of views reach the topic. */
public enum ViewDelivery {
    /** Exactly once, from the first time that the cluster and the brokers allow it. */
    AUTO,
    /** Inserts fail while that is not possible. */
    EXACTLY_ONCE,
    /** Before the commit, without transactions. */
    AT_LEAST_ONCE;

    static ViewDelivery parse(String text) {
        return switch (text) {
            case "", "auto" -> AUTO;
            case "exactly_once" -> EXACTLY_ONCE;
            case "at_least_once" -> AT_LEAST_ONCE;
            default -> throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Unknown kafka_view_delivery '" + text
                            + "'. Must be one of ['auto', 'exactly_once', 'at_least_once']");
        };
    }
}
