package io.millrace.ingest.block;

import io.millrace.values.error.UserException;
import java.util.Collection;
import java.util.List;

/** Views fail on some messages of a block. Nothing was written, and the consumer reads the block again at once, with a trace. */
public final class PoisonException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient List<Rejection> stops;
    private final boolean isTooLarge;

    /** For a block without a trace. */
    public PoisonException(UserException cause) {
        super(cause.describe(), cause);
        this.stops = List.of();
        this.isTooLarge = false;
    }

    /** The topic partitions of these messages must wait at them. At most one for each. */
    public static PoisonException stoppingAt(Collection<Rejection> stops) {
        return new PoisonException(stops, false);
    }

    PoisonException(Collection<Rejection> stops, boolean isTooLarge) {
        super(stops.stream().map(Rejection::error).findFirst().orElse("too many messages fail for one block"));
        this.stops = List.copyOf(stops);
        this.isTooLarge = isTooLarge;
    }

    /** Where topic partitions must wait: at most one message for each. */
    public List<Rejection> stops() {
        return stops;
    }

    /** Whether the search was given up, and needs smaller blocks. */
    public boolean isTooLarge() {
        return isTooLarge;
    }
}
