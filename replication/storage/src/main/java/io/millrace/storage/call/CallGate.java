package io.millrace.storage.call;

import java.util.Optional;

/** A condition for serving calls. Asked on the thread of each call, and again every few milliseconds while it is closed. */
@FunctionalInterface
public interface CallGate {
    /**
     * Why calls of that service must wait now: a text such as "is starting", which follows the node's name. Empty if the gate is open. A
     * gate that will not open soon throws a RetriableException, which refuses the call at once.
     */
    Optional<String> whyClosed(String service);
}
