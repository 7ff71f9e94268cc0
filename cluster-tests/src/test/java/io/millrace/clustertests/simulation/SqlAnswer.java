package io.millrace.clustertests.simulation;

import io.millrace.values.error.ErrorCode;
import java.util.List;
import java.util.Optional;

/**
 * What the client of a statement has got.
 *
 * @param error empty if the statement has succeeded, or if its node has not answered with an error of SQL
 */
record SqlAnswer(Status status, Optional<ErrorCode> error, List<List<Long>> rows, List<String> notices) {
    static final SqlAnswer NOT_CONNECTED = new SqlAnswer(Status.NOT_SENT, Optional.empty(), List.of(), List.of());
    static final SqlAnswer LOST = new SqlAnswer(Status.FAILED, Optional.empty(), List.of(), List.of());

    enum Status {
        OK, FAILED, NOT_SENT
    }

    static SqlAnswer ok(List<List<Long>> rows, List<String> notices) {
        return new SqlAnswer(Status.OK, Optional.empty(), rows, notices);
    }

    static SqlAnswer failed(ErrorCode error) {
        return new SqlAnswer(Status.FAILED, Optional.of(error), List.of(), List.of());
    }

    boolean isOk() {
        return status == Status.OK;
    }

    boolean hasError(ErrorCode... codes) {
        return error.filter(List.of(codes)::contains).isPresent();
    }

    /** Whether it has not succeeded, and yet may have taken effect, or may still. */
    boolean isInDoubt() {
        return isLost()
                || hasError(ErrorCode.KEEPER_EXCEPTION, ErrorCode.TIMEOUT_EXCEEDED, ErrorCode.UNKNOWN_STATUS_OF_INSERT,
                        ErrorCode.UNFINISHED, ErrorCode.ABORTED);
    }

    /** Whether the statement was sent, and its node has died or has not found out what became of it. */
    boolean isLost() {
        return status == Status.FAILED && error.isEmpty();
    }
}
