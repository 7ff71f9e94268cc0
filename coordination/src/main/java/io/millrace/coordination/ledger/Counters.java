package io.millrace.coordination.ledger;

import io.millrace.coordination.codec.StoredAs;

/**
 * What became of the messages of one topic partition, since its ledger exists. In messages, and always
 * {@code consumed = inserted + filtered + skipped + deadLettered + gap + repeated}.
 *
 * @param inserted     messages of which a row was stored, or which a target already had
 * @param filtered     messages that gave no row, as the views want it
 * @param skipped      broken messages passed over
 * @param deadLettered broken messages stored as dead letters
 * @param gap          offsets that were never seen: lost to retention, truncation or a seek
 * @param repeated     messages whose rows were all repeats of a key; from format level 8
 */
public record Counters(long consumed, long inserted, long filtered, long skipped, long deadLettered, long gap,
        long repeated) {
    /** Nothing yet. */
    public static final Counters ZERO = new Counters(0, 0, 0, 0, 0, 0);
    static final StoredAs<Counters, Sent> STORED_AS = new StoredAs<>(Counters.class, Sent.class, Counters::toSent,
            Sent::counters);

    /** The form in messages between nodes, which is that of format level 7. The repeats are the rest of the sum. */
    public record Sent(long consumed, long inserted, long filtered, long skipped, long deadLettered, long gap) {
        /** @throws IllegalArgumentException the parts are more than their sum */
        public Counters counters() {
            return new Counters(consumed, inserted, filtered, skipped, deadLettered, gap,
                    consumed - inserted - filtered - skipped - deadLettered - gap);
        }
    }

    public Counters {
        if (inserted < 0 || filtered < 0 || skipped < 0 || deadLettered < 0 || gap < 0 || repeated < 0
                || consumed != inserted + filtered + skipped + deadLettered + gap + repeated) {
            throw new IllegalArgumentException("counters do not add up: consumed=" + consumed + " inserted=" + inserted
                    + " filtered=" + filtered + " skipped=" + skipped + " deadLettered=" + deadLettered + " gap="
                    + gap + " repeated=" + repeated);
        }
    }

    /** Without repeats. */
    public Counters(long consumed, long inserted, long filtered, long skipped, long deadLettered, long gap) {
        this(consumed, inserted, filtered, skipped, deadLettered, gap, 0);
    }

    private Sent toSent() {
        return new Sent(consumed, inserted, filtered, skipped, deadLettered, gap);
    }

    /** The messages for which a commit may have stored rows. */
    public long stored() {
        return inserted + deadLettered + repeated;
    }

    /** The sum of both. */
    public Counters plus(Counters more) {
        return new Counters(Math.addExact(consumed, more.consumed), inserted + more.inserted, filtered + more.filtered,
                skipped + more.skipped, deadLettered + more.deadLettered, gap + more.gap, repeated + more.repeated);
    }
}
