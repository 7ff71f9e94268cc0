package io.millrace.database.session;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.zkrecovery.RescueModeException;
import io.millrace.storage.rocks.DiskException;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.util.concurrent.CancellationException;

/** Gives any failure of a statement the code and message that its client gets. */
public final class UserErrors {
    private UserErrors() {}

    public static UserException of(Throwable failure) {
        return switch (failure) {
            case UserException user -> user;
            case StackOverflowError deep -> new UserException(ErrorCode.TOO_DEEP_RECURSION,
                    "Stack overflow: the statement is nested too deeply", deep);
            case RescueModeException rescue -> new UserException(ErrorCode.TABLE_IS_READ_ONLY,
                    String.valueOf(rescue.getMessage()), rescue);
            case RetriableException retry -> new UserException(codeOf(retry),
                    String.valueOf(retry.getMessage()), retry);
            case UnknownOutcomeException unknown -> new UserException(ErrorCode.UNKNOWN_STATUS_OF_INSERT,
                    String.valueOf(unknown.getMessage()), unknown);
            case CorruptionException corrupt -> new UserException(ErrorCode.CORRUPTED_DATA,
                    String.valueOf(corrupt.getMessage()), corrupt);
            case CancellationException gone ->
                new UserException(ErrorCode.QUERY_WAS_CANCELLED, "Query was cancelled: " + gone.getMessage(), gone);
            case IOException io -> new UserException(ErrorCode.CANNOT_WRITE_TO_FILE_DESCRIPTOR,
                    "Cannot write the answer: " + io.getMessage(), io);
            default -> new UserException(ErrorCode.LOGICAL_ERROR,
                    "Logical error: " + failure + ". The server's log has more", failure);
        };
    }

    private static ErrorCode codeOf(RetriableException failure) {
        return DiskException.behind(failure)
                .map(disk -> disk.isFull() ? ErrorCode.NOT_ENOUGH_SPACE : ErrorCode.ROCKSDB_ERROR)
                .orElse(ErrorCode.KEEPER_EXCEPTION);
    }
}
