package io.millrace.backup.load;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.StoredAs;
import io.millrace.coordination.commit.JointCommit;
import io.millrace.coordination.fence.FenceToken;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.LogEntryCodec;
import io.millrace.storage.call.Service;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** The messages between the coordinator and other nodes. A callee may send {@link Read} and {@link Notice} before its answer. */
sealed interface LoadMessage {
    JsonCodec<LoadMessage> CODEC = JsonCodec.of("load-call", 2, LoadMessage.class, StoredAs.text(LogEntry.class,
            LogEntryCodec::encode, text -> LogEntryCodec.decode(text, "in a call of a restore")));
    Service<LoadMessage, LoadMessage> SERVICE = new Service<>("load-2", CODEC, CODEC);

    /**
     * What goes into one staged table, or into its outbox.
     *
     * @param saved      the table's UUID in the backup
     * @param shards     of the backup, in the order in which they are loaded
     * @param partitions empty for all
     * @param target     of a twin: the table that stays. Its storage policy holds for the twin too
     */
    record Task(UUID staged, UUID saved, List<String> shards, Optional<Set<String>> partitions,
            Optional<UUID> target) {}

    /**
     * What a table has got in one shard.
     *
     * @param savedRows those in the backup's parts; mutations may have left fewer
     * @param logIndex  no entry with these rows is above it
     */
    record Outcome(UUID table, long savedRows, long rows, long logIndex) {}

    /** @param replaced the table partitions whose present rows go */
    record Twin(UUID staged, UUID target, Set<String> replaced) {}

    /**
     * Steps 2 and 3. Answered by {@link Done}.
     *
     * @param backup the reader's handle, in Base64. It has credentials
     */
    record Load(String backup, List<Task> tasks) implements LoadMessage {
        @Override
        public String toString() {
            return "Load" + tasks;
        }
    }

    /** Steps 4 and 7. Answered by {@link Done}. Rows are counted only in staged tables. */
    record Await(List<Outcome> tables) implements LoadMessage {}

    /** Step 5. Answered by {@link Done}; the call goes on. */
    record Copy(List<Twin> twins) implements LoadMessage {}

    /** Step 6. Answered by {@link TokenGiven}; the call goes on. */
    record Offer() implements LoadMessage {}

    /** Step 7. Answered by {@link Done}. */
    record Apply() implements LoadMessage {}

    record Read(long files, long bytes) implements LoadMessage {}

    record Notice(String text) implements LoadMessage {}

    record Done(List<Outcome> tables) implements LoadMessage {}

    record TokenGiven(FenceToken fenceToken, List<JointCommit.Entries> logs) implements LoadMessage {}
}
