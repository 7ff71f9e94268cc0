package io.millrace.ingest.block;

import io.millrace.values.type.Block;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds the messages of a block that views fail on, by halving. Among n messages, one takes about 2 log n runs, and all take less than 2 n.
 * The same failures always give the same pieces. Used for one block, by one thread.
 */
public final class PoisonSearch {
    /** Runs views on pieces of the block, in its order, and keeps their rows. */
    public interface Trial {
        /** False if some message fails; then nothing is kept. */
        boolean tryAll(Block rows);

        /** Keeps what the views that do not fail make of one message. */
        List<Rejection> tryOne(KeptMessage message, Block rows);
    }

    public static final int MAX_REJECTIONS = 10_000;

    /** Enough for one poison message in any block, however slow the view is. */
    private static final int FREE_SPLITS = 32;

    private final Block block;
    private final List<KeptMessage> messages;
    private final int[] firstRows;
    private final BooleanSupplier isLate;
    private final List<Rejection> rejections = new ArrayList<>();
    private final Map<TopicPartition, Rejection> stops = new LinkedHashMap<>();
    private int splits;

    public PoisonSearch(Block block, List<KeptMessage> messages, BooleanSupplier isLate) {
        this.block = block;
        this.messages = messages;
        this.isLate = isLate;
        this.firstRows = new int[messages.size() + 1];
        for (int i = 0; i < messages.size(); i++) {
            firstRows[i + 1] = firstRows[i] + messages.get(i).rowCount();
        }
        if (firstRows[messages.size()] != block.rowCount()) {
            throw new IllegalArgumentException(
                    "the messages gave " + firstRows[messages.size()] + " rows, but the block has " + block.rowCount());
        }
    }

    /**
     * Gives each message to each trial once.
     *
     * @return what was skipped or is to be a dead letter
     * @throws PoisonException a topic partition must stop, or the search takes too much; what the trials kept is void
     */
    public List<Rejection> run(List<? extends Trial> trials) {
        trials.forEach(trial -> search(trial, 0, messages.size()));
        if (!stops.isEmpty()) {
            throw new PoisonException(stops.values(), false);
        }
        return List.copyOf(rejections);
    }

    private void search(Trial trial, int first, int endExclusive) {
        int from = first;
        while (from < endExclusive && isStopped(messages.get(from))) {
            from++;
        }
        if (from == endExclusive) {
            return;
        }
        Block rows = block.slice(firstRows[from], firstRows[endExclusive]);
        if (endExclusive - from == 1) {
            trial.tryOne(messages.get(from), rows).forEach(this::note);
        } else if (!trial.tryAll(rows)) {
            if (++splits > FREE_SPLITS && (rejections.size() >= MAX_REJECTIONS || isLate.getAsBoolean())) {
                throw new PoisonException(stops.values(), true);
            }
            int middle = (from + endExclusive) >>> 1;
            search(trial, from, middle);
            search(trial, middle, endExclusive);
        }
    }

    private void note(Rejection rejection) {
        if (rejection.policy() == ErrorPolicy.STOP) {
            stops.put(partitionOf(rejection.message()), rejection);
        } else {
            rejections.add(rejection);
        }
    }

    private boolean isStopped(KeptMessage message) {
        Rejection stop = stops.get(partitionOf(message));
        return stop != null && stop.message().offset() <= message.offset();
    }

    private static TopicPartition partitionOf(KeptMessage message) {
        return new TopicPartition(message.topic(), message.partition());
    }
}
