package io.millrace.coordination.zkrecovery;

import io.millrace.coordination.znode.ConfirmedRead;
import io.millrace.coordination.znode.Znodes;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Whether this node is in rescue mode. One for each start of the node; it is entered once and never left. For any thread. */
public final class RescueMode {
    private static final Logger LOG = LoggerFactory.getLogger(RescueMode.class);
    private static final String WAY_OUT = "It serves SELECT, BACKUP and FREEZE, but writes and consumes nothing."
            + " If the node was given the wrong ZooKeeper, zookeeper.root or shard, or ZooKeeper the wrong directory,"
            + " correct that and restart the node. If ZooKeeper has lost data, start all nodes and run"
            + " 'millrace admin recover', which shows how it can be rebuilt from their disks; add --from if the cluster"
            + " is moving. See docs/operate/recovery.md";

    private final CompletableFuture<String> found = new CompletableFuture<>();

    /** What was found and what to do; empty while all is well. */
    public Optional<String> message() {
        return finding().map(RescueMode::message);
    }

    /** What was found, as it was given to {@link #enter}. */
    public Optional<String> finding() {
        return Optional.ofNullable(found.getNow(null));
    }

    private static String message(String finding) {
        return "This node is in rescue mode, because " + finding + ". " + WAY_OUT;
    }

    public boolean isOn() {
        return found.isDone();
    }

    /** @throws RescueModeException the mode is on */
    public void requireOff() {
        if (isOn()) {
            throw new RescueModeException(message(found.resultNow()));
        }
    }

    /**
     * Enters the mode, unless an earlier finding has.
     *
     * @param finding completes "This node is in rescue mode, because"
     * @return for the caller to throw
     */
    public RescueModeException enter(String finding) {
        if (found.complete(finding)) {
            LOG.error("{}", message(finding));
        }
        return new RescueModeException(message(found.resultNow()));
    }

    /**
     * Enters the mode if a comparison finds a difference that no lagging server explains (step 3).
     *
     * @throws RescueModeException                                 it does
     * @throws io.millrace.coordination.failure.RetriableException ZooKeeper does not answer now
     */
    public void enterIfFound(Znodes znodes, Supplier<Optional<String>> comparison) {
        Optional<String> finding = ConfirmedRead.of(znodes, comparison);
        if (finding.isPresent()) {
            throw enter(finding.get());
        }
    }

    /** Runs the action once: on the thread that enters the mode, or now if it is on. The action must not wait for other threads. */
    public void whenEntered(Runnable action) {
        var _ = found.thenRun(action).exceptionally(failure -> {
            LOG.error("A step into rescue mode failed", failure);
            return null;
        });
    }
}
