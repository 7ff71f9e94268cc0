package io.millrace.coordination.failure;

/** There is no connection to ZooKeeper, which the session has told once for all callers: nobody needs to log it again. */
public class NotConnectedException extends RetriableException {
    private static final long serialVersionUID = 1L;

    public NotConnectedException(String message) {
        super(message);
    }
}
