package io.millrace.database.table.remote;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.table.CursorPhase;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.table.ViewCursor;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.ConfirmedRead;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Tells a read to see only the rows of some blocks of a table's log, in each shard. An incremental view reads a table so as it was at a
 * bound of its {@link ViewCursor}, or reads what came between two bounds. The ranges travel to the shards as a parameter of the query.
 *
 * @param view the UUID of the view whose cursor must hold the bounds
 * @param byLog the range for each log, by its path
 * @param storedColumns the ids of the columns that each part must store, since their defaults would differ from one read to the next
 */
public record LogRanges(String view, Map<String, Range> byLog, List<Integer> storedColumns) {

    /** No query can name this parameter, since it has a space. */
    private static final String PARAMETER = "log ranges";
    private static final JsonCodec<LogRanges> CODEC = JsonCodec.of("log-ranges", 1, LogRanges.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    /** The blocks above {@code above}, up to and including {@code upTo}. */
    public record Range(long above, long upTo) {

        public static Range upTo(long bound) {
            return new Range(CursorPhase.NO_BLOCK, bound);
        }

        private boolean has(long block) {
            return above < block && block <= upTo;
        }

        private boolean isHeldBy(ViewCursor cursor) {
            return cursor.holds(upTo) && (above == CursorPhase.NO_BLOCK || cursor.holds(above));
        }
    }

    public LogRanges {
        byLog = Map.copyOf(byLog);
        storedColumns = List.copyOf(storedColumns);
    }

    Map<String, String> asParameters() {
        return Map.of(PARAMETER, CODEC.text(this));
    }

    /** Returns the parameters of a client's query for the shards. A client can send any name, also that of the ranges. */
    static Map<String, String> ofClient(Map<String, String> parameters) {
        Map<String, String> others = new HashMap<>(parameters);
        others.remove(PARAMETER);
        return others;
    }

    static Optional<LogRanges> in(Map<String, String> parameters) {
        return Optional.ofNullable(parameters.get(PARAMETER)).map(text -> CODEC.parse(text, PARAMETER));
    }

    /**
     * Returns the rows that this node's replica has in its range. The caller closes their {@link MergeTreeSource#only}.
     *
     * @throws RetriableException the replica lacks some of those rows, or the cursor no longer holds the range
     */
    public MergeTreeSource cut(MergeTreeSource table, StorageServices storage, QueryContext context) {
        TableReplica replica = table.replica();
        String name = table.definition().fullName();
        Range range = Optional.ofNullable(byLog.get(replica.path().path())).orElseThrow(() -> moved(name));
        Supplier<Optional<ViewCursor>> holding = () -> storage.context()
                .fence()
                .readSettled(() -> new Tables(storage.context().znodes()).head(replica.path()))
                .flatMap(head -> head.value().cursorOf(view))
                .filter(range::isHeldBy);
        ViewCursor cursor = holding.get().or(() -> {
            ConfirmedRead.passThroughLeader(storage.context().znodes()); // This node's ZooKeeper server may lag.
            return holding.get();
        }).orElseThrow(() -> moved(name));
        BooleanSupplier hasRows = () -> replica.view().appliedIndex() >= range.upTo() && replica.showsUpTo(range.upTo())
                && replica.storage().index().hasBeenLocalUpTo(cursor.since());
        Deadline deadline = Deadline.after(storage.ticker(), TIMEOUT);
        if (!replica.awaitApplied(range.upTo(), deadline)
                || !Retry.doubling(Duration.ofMillis(1), Duration.ofMillis(100))
                        .await(deadline, hasRows, context::checkRunning)) {
            throw new RetriableException(
                    "node " + storage.nodeName() + " lacks parts of " + name + "; see system.replication_queue");
        }
        try (PartSnapshot all = replica.storage().snapshot()) {
            // An entry that changes rows breaks the cursor in its own transaction. So if the cursor holds now, the snapshot has no such change.
            if (holding.get().isEmpty()
                    || all.parts().stream().map(VisiblePart::fact).anyMatch(part -> spans(part, range))) {
                throw moved(name);
            }
            requireStored(table, all);
            return table.limitedTo(all.only(part -> range.has(part.fact().minBlock())));
        }
    }

    /** A merge can have joined parts of both sides between the reading of a log's end and the storing of that bound. */
    private static boolean spans(PartFact part, Range range) {
        return LongStream.of(range.above(), range.upTo())
                .anyMatch(bound -> part.minBlock() <= bound && bound < part.maxBlock());
    }

    private void requireStored(MergeTreeSource table, PartSnapshot parts) {
        for (TableColumn column : table.meaning().layout().columns()) {
            if (storedColumns.contains(column.id()) && parts.parts()
                    .stream()
                    .anyMatch(part -> part.manifest()
                            .columns()
                            .stream()
                            .noneMatch(stored -> stored.id() == column.id()))) {
                throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Older rows of " + table.definition().fullName()
                        + " have no fixed value in column " + column.name()
                        + ", whose DEFAULT is computed when they are read. Store it with ALTER TABLE … MATERIALIZE COLUMN");
            }
        }
    }

    private static RetriableException moved(String table) {
        return new RetriableException("the rows of " + table + " were changed during the round");
    }
}
