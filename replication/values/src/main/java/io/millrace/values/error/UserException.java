package io.millrace.values.error;

/** Bad SQL, schema, data or limit: the caller reports {@link #code()} and the message to the user. */
public final class UserException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;

    public UserException(ErrorCode code, String message) {
        super(message);
        this.code = code;
    }

    public UserException(ErrorCode code, String message, Throwable cause) {
        super(message, cause);
        this.code = code;
    }

    public ErrorCode code() {
        return code;
    }

    /** The same error, caused by this one, with a text after its message. */
    public UserException withDetail(String suffix) {
        return new UserException(code, getMessage() + suffix, this);
    }

    /** Whether the statement is out of memory or time, or was cancelled. That says nothing about the value at hand. */
    public boolean isOfStatement() {
        return code == ErrorCode.MEMORY_LIMIT_EXCEEDED || code == ErrorCode.TIMEOUT_EXCEEDED
                || code == ErrorCode.QUERY_WAS_CANCELLED;
    }

    /** ClickHouse's one-line form: {@code Code: 60. DB::Exception: …. (UNKNOWN_TABLE)}. */
    public String describe() {
        return "Code: " + code.number() + ". DB::Exception: " + getMessage() + ". (" + code.name() + ")";
    }
}
