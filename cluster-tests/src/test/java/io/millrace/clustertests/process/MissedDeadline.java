package io.millrace.clustertests.process;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Something has not happened in time, which says nothing about the data. It is the only failure of a cell that a soak excuses. */
public final class MissedDeadline extends AssertionError {
    private static final long serialVersionUID = 1;

    public MissedDeadline(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** Something that may miss a deadline. */
    public interface Attempt {
        void run() throws Exception;
    }

    /** Returns the deadline that the attempt has missed, if any. Every other failure is thrown. */
    public static Optional<MissedDeadline> in(Attempt attempt) throws Exception {
        try {
            attempt.run();
            return Optional.empty();
        } catch (MissedDeadline missed) {
            return Optional.of(missed);
        }
    }
}
