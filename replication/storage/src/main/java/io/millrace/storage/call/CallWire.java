package io.millrace.storage.call;

/**
 * The channel to the other end of one call. For any thread, but for one message at a time. A wire that fails throws nothing: it notifies
 * its own side through {@link #end}.
 */
public interface CallWire {
    /** Takes ownership of the array. May wait for the network, never for the reader. */
    void message(byte[] message);

    /** The reader has consumed messages of that cost (step 3). */
    void taken(int costBytes);

    void end(CallOutcome outcome);
}
