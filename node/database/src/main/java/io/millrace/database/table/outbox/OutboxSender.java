package io.millrace.database.table.outbox;

/** The steps of sending to one destination. Safe beside any number of other senders of the outbox. Owned by one thread. */
public interface OutboxSender extends AutoCloseable {
    /** Runs the next steps. Returns false if there is nothing to do now. After an exception it starts again at the first. */
    boolean doWork();

    /** Closes its connections. The sender can be used again. */
    @Override
    void close();
}
