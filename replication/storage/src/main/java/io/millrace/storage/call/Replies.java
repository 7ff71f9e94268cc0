package io.millrace.storage.call;

import io.millrace.values.error.UserException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeoutException;

/**
 * What several nodes have replied, by their names, in the order in which they were called. Each node is in one of the two maps.
 *
 * @param failures a {@link PeerLostException}, or the {@link RetriableException} or {@link UserException} of the callee
 */
public record Replies<A>(Map<String, A> answers, Map<String, RuntimeException> failures) {
    public Replies {
        answers = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(answers));
        failures = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(failures));
    }

    /** Whether the node was still silent at the deadline. It may still be working. */
    public boolean isLate(String node) {
        return failures.get(node) instanceof PeerLostException lost && lost.getCause() instanceof TimeoutException;
    }

    /** @throws UserException the first that a callee has thrown; asking again would not help */
    public Replies<A> requireNoUserError() {
        for (RuntimeException failure : failures.values()) {
            if (failure instanceof UserException) {
                throw failure;
            }
        }
        return this;
    }
}
