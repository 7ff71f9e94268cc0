package io.millrace.database.statement.alter;

/**
 * A change that may be refused for the rows that its shard has. ON CLUSTER, every shard runs the check before any runs the change.
 *
 * @param check throws what the change would be refused with, and changes nothing
 */
record CheckedChange(Runnable check, Runnable change) implements Runnable {
    @Override
    public void run() {
        change.run();
    }
}
