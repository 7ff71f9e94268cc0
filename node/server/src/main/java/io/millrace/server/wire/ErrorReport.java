package io.millrace.server.wire;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.database.session.UserErrors;
import io.millrace.sql.settings.ServerVersion;
import io.millrace.values.error.UserException;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.slf4j.Logger;

/** A failure as the client sees it: {@code Code: N. DB::Exception: … (NAME) (version …)}, one line and a newline. */
public record ErrorReport(int code, String text) {

    public static ErrorReport of(Throwable failure, boolean withStackTrace) {
        UserException user = UserErrors.of(failure);
        StringBuilder text = new StringBuilder(user.describe()).append(" (")
                .append(ServerVersion.describe())
                .append(')');
        if (withStackTrace) {
            StringWriter trace = new StringWriter();
            failure.printStackTrace(new PrintWriter(trace, true));
            text.append("\nStack trace:\n").append(trace);
        }
        return new ErrorReport(user.code().number(), text.append('\n').toString());
    }

    /** Logs a failed statement. Only a bug or damage is an error: the other failures are the user's, or the state of the system. */
    public static void log(Logger log, String queryId, Throwable failure) {
        if (failure instanceof UserException
                || failure instanceof StackOverflowError
                || failure instanceof RetriableException
                || failure instanceof UnknownOutcomeException) {
            log.debug("query {} failed", queryId, failure);
        } else if (failure instanceof CorruptionException) {
            log.error("query {} failed on damaged data", queryId, failure);
        } else {
            log.error("query {} failed with an internal error", queryId, failure);
        }
    }

}
