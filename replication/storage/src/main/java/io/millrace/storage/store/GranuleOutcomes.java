package io.millrace.storage.store;

/** For each granule of a part, whether a row meets one condition, as far as that is known. For any thread: those that race note the same. */
public final class GranuleOutcomes {
    private static final byte NO_ROW = 1;
    private static final byte SOME_ROW = 2;

    private final byte[] outcomes;

    GranuleOutcomes(int granuleCount) {
        this.outcomes = new byte[granuleCount];
    }

    public boolean hasNoRow(int granule) {
        return outcomes[granule] == NO_ROW;
    }

    public boolean hasRow(int granule) {
        return outcomes[granule] == SOME_ROW;
    }

    public void note(int granule, boolean hasRow) {
        outcomes[granule] = hasRow ? SOME_ROW : NO_ROW;
    }
}
