package io.millrace.server.wire;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.database.session.UserErrors;
import io.millrace.sql.settings.ServerVersion;
import io.millrace.values.error.UserException;
import java.io.PrintWriter;
import java.io.StringWriter;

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

    /** Whether the failure is the user's or the system's state, rather than a bug. */
    public static boolean isExpected(Throwable failure) {
        return failure instanceof UserException || failure instanceof StackOverflowError
                || failure instanceof RetriableException || failure instanceof UnknownOutcomeException;
    }

}
