package io.millrace.coordination.link;

import io.millrace.coordination.time.Ticker;
import java.time.InstantSource;

/** What the components of one node share about the links and clocks of the cluster. One thread keeps it current, and any may read. */
public final class Links {
    private final MedianClock clock;
    private volatile LinkState state = LinkState.WELL;

    /** Until it is told more, all links work, and the node's own clock is the only one. */
    public Links(InstantSource own, Ticker ticker) {
        this.clock = new MedianClock(own, ticker);
    }

    /** Use this clock for every decision to delete something because of its age. */
    public MedianClock clock() {
        return clock;
    }

    public LinkState state() {
        return state;
    }

    public void follow(LinkState next) {
        state = next;
    }
}
