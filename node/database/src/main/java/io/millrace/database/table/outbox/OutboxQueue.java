package io.millrace.database.table.outbox;

import io.millrace.storage.part.TableColumn;
import io.millrace.values.type.Block;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** One replica's view of the parts in an outbox. It may lag. */
public interface OutboxQueue {
    /**
     * An outbox part: what one view made of one block.
     *
     * @param index         its log index
     * @param mark          its lineage, which a repaired part has too. Not its checksum: a log that is filled again may get the same rows
     * @param schemaVersion of the table when it was made
     * @param isHere        false until it is fetched
     */
    record OutboxPart(long index, String mark, long sizeBytes, int schemaVersion, boolean isHere) {}

    /** In log order. */
    List<OutboxPart> first(int most);

    /** The last one with this index or a lower one. */
    Optional<OutboxPart> lastUpTo(long index);

    /** The blocks have those of the columns that the part has. */
    void read(OutboxPart outboxPart, List<TableColumn> columns, Consumer<Block> to);

    /** Applies all that was committed before this call. Returns the applied log index. */
    long sync();

    /** Removes the parts up to and including this index, on all replicas, and in log order. */
    void dropUpTo(long index);

    /** Asks ZooKeeper. After {@link #sync}, the answer has every change that was made before. */
    SendingNote readNote();

    /** Returns when ZooKeeper has the changed note. */
    void updateNote(UnaryOperator<SendingNote> change);

    /**
     * The parts to send next. It stops at a missing one, because the progress would pass it.
     *
     * @param enoughBytes it takes no further part once it has this much
     */
    default List<OutboxPart> batch(int most, long enoughBytes) {
        List<OutboxPart> outboxParts = first(most);
        int count = 0;
        long sizeBytes = 0;
        while (count < outboxParts.size() && outboxParts.get(count).isHere() && sizeBytes < enoughBytes) {
            sizeBytes += outboxParts.get(count++).sizeBytes();
        }
        return outboxParts.subList(0, count);
    }

    /**
     * Applies the log to its end, and tells whether a progress that was read before belongs to it. A recovered log gives its indexes out
     * again. Parts are dropped in order, so the last that was sent is there while any is.
     *
     * @param mark empty if the destination has none
     */
    default boolean syncAndKnows(long index, String mark) {
        return index <= sync() && (mark.isEmpty()
                || lastUpTo(index).map(last -> last.index() == index && last.mark().equals(mark)).orElse(true));
    }
}
