package io.millrace.formats.unknown;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Counts the messages with one field, or with all unknown fields of one schema. A reader keeps it beside its own record of the field, so
 * that counting needs no lookup. Owned by the decoder's thread.
 */
public final class FieldTally {
    /** Which values {@link UnknownFields} must be shown. */
    enum Interest {
        NONE, UNLESS_EMPTY, UNLESS_NULL, ALL
    }

    /** What the values have shown. */
    record Evidence(String example, long shapes, String declaredType) {
        static final Evidence NONE = new Evidence("", 0, "");
    }

    final String name;
    /** The tallies of the fields that this one counts as a group. */
    final List<FieldTally> members;
    /** Messages are named by their serial numbers. */
    final long firstMessage;
    long lastMessage = -1;
    long messages;
    UnknownField.@Nullable Origin origin;
    Evidence evidence = Evidence.NONE;
    /** As it was before the message {@link #learnedIn}, which may still turn out to be broken. */
    Evidence earlier = Evidence.NONE;
    long learnedIn = -1;
    Interest interest = Interest.ALL;
    private boolean isRetired;

    FieldTally(String name, List<FieldTally> members, long firstMessage) {
        this.name = name;
        this.members = List.copyOf(members);
        this.firstMessage = firstMessage;
    }

    /** Whether it is enough to {@link #count} the JSON value at {@code p}. */
    public boolean onlyCounts(byte[] b, int p, int end) {
        return interest == Interest.NONE || (interest != Interest.ALL && p + 1 < end
                && (b[p] == 'n' || (b[p] == '[' && b[p + 1] == ']' && interest == Interest.UNLESS_EMPTY)));
    }

    /** A message counts once, however many of its rows have the field. */
    public void count(long message) {
        if (lastMessage != message) {
            lastMessage = message;
            messages++;
        }
    }

    /** Whether this tally is no longer read, so that the field must be reported again. */
    public boolean isRetired() {
        return isRetired;
    }

    void retire() {
        isRetired = true;
        interest = Interest.ALL;
    }

    void learn(Evidence more, long message) {
        if (learnedIn != message) {
            learnedIn = message;
            earlier = evidence;
        }
        evidence = more;
    }

    /** Takes back all that the latest message has added. */
    void forget(long message) {
        if (lastMessage == message) {
            lastMessage = -1;
            messages--;
        }
        if (learnedIn == message) {
            evidence = earlier;
            interest = Interest.ALL;
        }
    }
}
