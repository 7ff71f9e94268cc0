package io.millrace.ingest.consume;

import io.millrace.coordination.time.Deadline;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;

/** What an operator has paused; shared by a table's consumers. For any thread; a consumer checks it in each round. */
final class PauseSwitch {
    private final Set<TopicPartition> partitions = ConcurrentHashMap.newKeySet();
    private final Set<ConsumerControl> consumers = ConcurrentHashMap.newKeySet();
    /** A job wants the ledgers to stand still until then. */
    private volatile Optional<Deadline> hold = Optional.empty();
    private volatile Commands commands = new Commands(0, 0, false, false);

    /**
     * The commands so far, numbered from 1.
     *
     * @param lastDrop  the last one that drops the open block
     * @param isRefresh whether the last one is REFRESH
     */
    record Commands(long count, long lastDrop, boolean isHalted, boolean isRefresh) {}

    synchronized void give(ConsumerCommand command) {
        Commands old = commands;
        long number = old.count() + 1;
        commands = switch (command) {
            case STOP -> new Commands(number, number, true, false);
            case PAUSE -> new Commands(number, old.lastDrop(), true, false);
            case START -> new Commands(number, old.lastDrop(), false, false);
            case CANCEL -> new Commands(number, number, old.isHalted(), false);
            case REFRESH -> new Commands(number, old.lastDrop(), old.isHalted(), true);
        };
    }

    void hold(Optional<Deadline> until) {
        hold = until;
    }

    boolean isHeld() {
        return hold.filter(until -> !until.isPassed()).isPresent();
    }

    Commands commands() {
        return commands;
    }

    void add(ConsumerControl consumer) {
        consumers.add(consumer);
    }

    void remove(ConsumerControl consumer) {
        consumers.remove(consumer);
    }

    /** Whether a consumer may still commit although the table is halted. */
    boolean isHalting() {
        Commands now = commands;
        return now.isHalted() && !consumers.stream().allMatch(consumer -> consumer.isQuietSince(now.count()));
    }

    void pauseAll(boolean isPaused) {
        give(isPaused ? ConsumerCommand.PAUSE : ConsumerCommand.START);
    }

    void pause(TopicPartition partition, boolean isPaused) {
        if (isPaused) {
            partitions.add(partition);
        } else {
            partitions.remove(partition);
        }
    }

    boolean isEverythingPaused() {
        return commands.isHalted();
    }

    boolean isPaused(TopicPartition partition) {
        return isEverythingPaused() || isPausedAlone(partition);
    }

    boolean isPausedAlone(TopicPartition partition) {
        return partitions.contains(partition);
    }

    void copyFrom(PauseSwitch other) {
        pauseAll(other.isEverythingPaused());
        partitions.addAll(other.partitions);
    }
}
