package io.millrace.storage.partrepair;

import io.millrace.coordination.log.SourceRange;
import io.millrace.storage.table.InsertRows;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;

/** Makes the rows of a Kafka block again. Several threads call it at the same time. */
@FunctionalInterface
public interface BlockReplay {
    /**
     * Reads the messages and runs the views. Offers each set of rows that the table may have got, until one is taken.
     *
     * @param committedAt about when the views ran
     * @return whether rows were taken
     * @throws NotReplayableException the messages are gone
     * @throws RuntimeException        any other failure; it says nothing about the messages
     */
    boolean replay(UUID tableId, List<SourceRange> ranges, Instant committedAt, Predicate<InsertRows> taker);
}
