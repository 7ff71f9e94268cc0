package io.millrace.jmh.measure;

import io.millrace.deploy.cli.CommandException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Waits until a server has finished merging. */
public final class MergesEnd {
    /** Gives the number of running merges, and that of active parts. */
    public static final String QUESTION = "SELECT (SELECT count() FROM system.merges), count() FROM system.parts WHERE active";
    private static final Duration POLL = Duration.ofSeconds(1);
    /** Large merges start only some seconds after the last insert. */
    private static final int QUIET_POLLS = 15;
    private static final int MOST_POLLS = 1800;

    /** Gets something from a server. */
    @FunctionalInterface
    public interface Probe<T> {
        T take() throws IOException, InterruptedException;
    }

    private MergesEnd() {}

    /**
     * Returns what {@code atEnd} gave when the last merge had just ended.
     *
     * @param answer to the {@link #QUESTION}
     */
    public static <T> T await(Probe<List<Long>> answer, Probe<T> atEnd) throws IOException, InterruptedException {
        List<Long> last = answer.take();
        T result = atEnd.take();
        int quietPolls = 0;
        for (int poll = 0; poll < MOST_POLLS; poll++) {
            Thread.sleep(POLL);
            List<Long> now = answer.take();
            if (now.getFirst() > 0 || !now.equals(last)) {
                result = atEnd.take();
                quietPolls = 0;
            } else if (++quietPolls == QUIET_POLLS) {
                return result;
            }
            last = now;
        }
        throw new CommandException("merges still run after " + POLL.multipliedBy(MOST_POLLS).toSeconds() + " s");
    }
}
