package io.millrace.coordination.failure;

/** There is no connection to ZooKeeper. The session has logged that once for all callers, so they need not log it again. */
public class NotConnectedException extends RetriableException {
    private static final long serialVersionUID = 1L;

    public NotConnectedException(String message) {
        super(message);
    }
}
