package io.millrace.ingest.produce;

/**
 * The messages of views that this node has sent with the present time, because the topic would not take their own.
 *
 * @param last says which timestamp the last one had, and why it was replaced; empty if there was none
 */
public record Restamped(long messageCount, String last) {
    public static final Restamped NONE = new Restamped(0, "");

    Restamped plus(Restamped later) {
        return later.messageCount == 0 ? this : new Restamped(messageCount + later.messageCount, later.last);
    }
}
