package io.millrace.server.main;

import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.zkrecovery.RescueMode;
import io.millrace.coordination.zkrecovery.RescueModeException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Steps of the start that must wait for something: for ZooKeeper, or for room on the disk. Each is tried until it is done, and
 * the reason for the wait is reported meanwhile. Used by the thread {@code startup}.
 *
 * @param waitingFor told what the start waits for, whenever that changes
 */
record StartRetry(Ticker ticker, BooleanSupplier isStopping, Consumer<String> waitingFor) {
    private static final Logger LOG = LoggerFactory.getLogger(StartRetry.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** The same for a step that needs ZooKeeper; empty if the node is in rescue mode, or enters it meanwhile. */
    <T> Optional<T> unlessRescued(RescueMode rescue, String trouble, Supplier<T> step) {
        return untilDone(trouble, () -> {
            try {
                return rescue.isOn() ? Optional.empty() : Optional.of(step.get());
            } catch (RescueModeException e) {
                return Optional.empty();
            }
        });
    }

    /**
     * @param trouble describes the problem while the step fails; the failure's message follows
     * @throws RetriableException the node is stopping, or the thread was interrupted
     */
    <T> T untilDone(String trouble, Supplier<T> step) {
        String told = "";
        while (!isStopping.getAsBoolean()) {
            try {
                return step.get();
            } catch (RetriableException | UnknownOutcomeException | ConflictException e) {
                String why = String.valueOf(e.getMessage());
                if (!why.equals(told)) {
                    LOG.warn("{}, retrying: {}", trouble, why);
                    waitingFor.accept(trouble + ": " + why);
                    told = why;
                }
            }
            try {
                ticker.sleep(PAUSE);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new RetriableException("interrupted while " + trouble, e);
            }
        }
        throw new RetriableException("stopped while " + trouble);
    }
}
