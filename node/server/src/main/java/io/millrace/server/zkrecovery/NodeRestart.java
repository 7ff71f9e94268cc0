package io.millrace.server.zkrecovery;

/** Makes the node start again within its process, to adopt a recovered tree. One for each start. For any thread. */
public final class NodeRestart {
    private final Runnable action;
    private volatile boolean isBegun;

    /** @param action returns at once, and is harmless to repeat */
    public NodeRestart(Runnable action) {
        this.action = action;
    }

    void begin() {
        isBegun = true;
        action.run();
    }

    boolean isBegun() {
        return isBegun;
    }
}
