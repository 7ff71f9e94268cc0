package io.millrace.incremental.shape;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;

/** The error for a query that rounds cannot keep current. */
public final class Refusal {

    private Refusal() {}

    /** @param reason a sentence without its full stop */
    public static UserException of(String reason) {
        return new UserException(ErrorCode.NOT_IMPLEMENTED, "The view cannot be INCREMENTAL: " + reason
                + ". Without INCREMENTAL, a view such as REFRESH EVERY 1 MINUTE ORDER BY … AS SELECT … runs any query as a whole");
    }
}
