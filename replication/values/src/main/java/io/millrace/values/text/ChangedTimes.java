package io.millrace.values.text;

import java.util.function.Supplier;

/** Counts the dates and times that one decoder stored as other values. Owned by the decoder's thread. */
public final class ChangedTimes {
    private long count;
    private String first = "";

    /** For a change that a setting asks for. */
    public void add() {
        count++;
    }

    /** @param why is asked only for the first, since every row of a topic may have such a value */
    public void addUnasked(Supplier<String> why) {
        count++;
        if (first.isEmpty()) {
            first = why.get();
        }
    }

    public long count() {
        return count;
    }

    /** What was wrong with the first value that no setting asked to change; empty if there was none. */
    public String firstUnasked() {
        return first;
    }

    /** Adds these to the others, and begins anew. */
    public void moveTo(ChangedTimes others) {
        if (count > 0) {
            others.count += count;
            others.first = others.first.isEmpty() ? first : others.first;
            clear();
        }
    }

    public void clear() {
        count = 0;
        first = "";
    }
}
