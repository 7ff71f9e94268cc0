package io.millrace.ingest.block;

import io.millrace.coordination.ledger.Gap;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;

/**
 * The reading of a message that has made a dead letter. A replay needs it to tell whether the message was read again since. The table of
 * letters has no column for it: the 128 bits of these four hashes are combined by XOR with the hash that was all of {@code letter_id} up to
 * format level 8. That hash follows from the letter's other columns, so the origin can be taken out again.
 *
 * @param view  hash of the UUID of the view that failed; that of the empty text if the message could not be parsed
 * @param topic hash of Kafka's id of the topic
 * @param group hash of the consumer group
 * @param move  hash of the last gap that the ledger had then. Every move of a ledger outside a commit adds a gap
 */
public record LetterOrigin(int view, int topic, int group, int move) {
    /** The origin of a letter that was stored while a node had format level 8 or below. */
    public static final LetterOrigin NONE = new LetterOrigin(0, 0, 0, 0);

    public static int hashOf(String name) {
        return (int) UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits();
    }

    /** Returns the {@link #move} of a reading whose ledger has these gaps. */
    public static int moveOf(List<Gap> gaps) {
        return hashOf(gaps.isEmpty() ? ""
                : gaps.getLast().endOffsetExclusive() + " " + gaps.getLast().recordedAtMs());
    }

    UUID addTo(UUID plainId) {
        return new UUID(plainId.getMostSignificantBits() ^ joined(view, topic),
                plainId.getLeastSignificantBits() ^ joined(group, move));
    }

    static LetterOrigin in(UUID letterId, UUID plainId) {
        long high = letterId.getMostSignificantBits() ^ plainId.getMostSignificantBits();
        long low = letterId.getLeastSignificantBits() ^ plainId.getLeastSignificantBits();
        return new LetterOrigin((int) (high >>> Integer.SIZE), (int) high, (int) (low >>> Integer.SIZE), (int) low);
    }

    private static long joined(int high, int low) {
        return ((long) high << Integer.SIZE) | Integer.toUnsignedLong(low);
    }
}
