package io.millrace.database.round;

import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.table.CursorPhase;
import io.millrace.coordination.table.JobCursor;
import io.millrace.database.statement.insert.BlockGatherer;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.replica.ReplicaPhase;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * One batch of the rows that a job reads from a table, held in memory. It belongs to a round, which is one pass over a fixed range of the
 * table's parts.
 *
 * @param next where the round goes on; empty if these are its last rows
 * @param storedRows how many rows of parts the batch stands for. It may have fewer, because mutations are applied while it is read
 * @param restRows how many rows of parts the round has after this batch
 */
public record RoundBatch(BlockGatherer rows, Optional<JobCursor.Place> next, long storedRows, long restRows) {
    private static final Duration REPAIR_TIME = Duration.ofMinutes(30);

    /**
     * Reads a job's next batch of rows from a table, part by part. It begins at the position in {@code round}, the range of parts that the
     * job is working through, and ends at the limits or at the end of that range.
     *
     * @param source must have applied its log up to the end of the round
     * @param schemaVersion the version of the source's definition when the caller chose the columns
     * @throws RetriableException this replica does not have the first part yet
     */
    public static RoundBatch read(MergeTreeSource source, int schemaVersion, CursorPhase.Reading round,
            List<String> columns,
            BatchSize limits,
            QueryContext context) {
        List<PartFact> parts = unread(source, round);
        requireFollowing(source);
        BlockGatherer gathered = new BlockGatherer(schemaOf(source.definition(), columns), context.allowance());
        Predicate<Block> takes = block -> {
            gathered.add(block);
            return hasRoom(gathered, limits);
        };
        Optional<JobCursor.Place> next = Optional.empty();
        for (int i = 0; i < parts.size() && next.isEmpty(); i++) {
            PartFact part = parts.get(i);
            requireKnownColumns(part, schemaVersion);
            int first = firstGranule(part, round.next());
            try (PartSnapshot here = source.replica()
                    .storage()
                    .index()
                    .snapshotOf(List.of(part.partId()))
                    .orElse(null)) {
                if (here == null && i == 0) {
                    throw missing(source.replica(), part);
                }
                OptionalInt rest = here == null || !hasRoom(gathered, limits) ? OptionalInt.of(first)
                        : source.readFrom(here, first, columns, context, takes);
                if (rest.isPresent()) {
                    next = Optional.of(placeOf(part, rest.getAsInt()));
                }
            }
        }
        long restRows = next.map(place -> rowsFrom(parts, place)).orElse(0L);
        return new RoundBatch(gathered, next, rowsFrom(parts, round.next()) - restRows, restRows);
    }

    /**
     * Reads a job's next batch of rows like {@link #read}, but with FINAL. That needs all parts of {@code round} at once, so progress is
     * counted in ranges of the sorting key instead of in parts. The returned position has the number of the next range in its field
     * {@code granule}, and a block number below those of all parts.
     */
    public static RoundBatch readFinal(MergeTreeSource source, int schemaVersion, CursorPhase.Reading round,
            List<String> columns,
            BatchSize limits, QueryContext context) {
        List<PartFact> parts = unread(source, round);
        requireFollowing(source);
        parts.forEach(part -> requireKnownColumns(part, schemaVersion));
        Schema schema = schemaOf(source.definition(), columns);
        BlockGatherer gathered = new BlockGatherer(schema, context.allowance());
        Set<PartId> wanted = parts.stream().map(PartFact::partId).collect(Collectors.toSet());
        try (PartSnapshot all = source.replica().storage().snapshot();
                PartSnapshot inRound = all.only(part -> wanted.contains(part.partId()))) {
            inRound.parts().forEach(part -> wanted.remove(part.partId()));
            for (PartFact part : parts) {
                if (wanted.contains(part.partId())) {
                    throw missing(source.replica(), part);
                }
            }
            int first = round.next().granule();
            MergeTreeSource.RangesRead read = source.readFinalFrom(inRound, first, columns, context, block -> {
                gathered.add(block);
                return hasRoom(gathered, limits);
            });
            IntToLongFunction rowsFrom = range -> inRound.rowCount() * (read.count() - range)
                    / Math.max(1, read.count());
            long restRows = rowsFrom.applyAsLong(read.next());
            return new RoundBatch(gathered,
                    Optional.of(new JobCursor.Place(JobCursor.Place.FIRST.minBlock(), "", read.next()))
                            .filter(_ -> read.next() < read.count()),
                    rowsFrom.applyAsLong(first) - restRows, restRows);
        }
    }

    private static void requireFollowing(MergeTreeSource source) {
        ReplicaPhase phase = source.replica().view().phase();
        if (phase != ReplicaPhase.FOLLOWING) { // a table that is closed would seem to have no rows
            throw new RetriableException("the replica of " + source.replica().path() + " is " + phase);
        }
    }

    private static void requireKnownColumns(PartFact part, int schemaVersion) {
        if (part.schemaVersion() > schemaVersion) {
            throw new StaleBlockException("the source has got a column that this batch would leave out");
        }
    }

    /**
     * Returns the error for a part that this replica lacks. Usually the part arrives soon. But if no replica has it, its repair may need to
     * replace it by other rows, which is forbidden while a job has still to read the part. The job must then give way, and gets an error
     * that fails it.
     */
    private static RuntimeException missing(TableReplica replica, PartFact part) {
        return !replica.storage().index().wholeCover(part.partId()).isEmpty()
                && replica.changes().isUnavailable(part.partId(), REPAIR_TIME)
                        ? new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS,
                                "No replica has part " + part.name() + ", and its repair waits for this job")
                        : new RetriableException("this replica does not have part " + part.name() + " yet");
    }

    private static boolean hasRoom(BlockGatherer gathered, BatchSize limits) {
        return gathered.rowCount() < limits.rowCount() && gathered.sizeBytes() < limits.sizeBytes();
    }

    private static Schema schemaOf(TableDefinition table, List<String> columns) {
        return new Schema(columns.stream()
                .map(name -> new Field(name, table.column(name)
                        .orElseThrow(() -> new UserException(ErrorCode.NOT_IMPLEMENTED,
                                "POPULATE cannot read column " + name + ", which " + table.fullName()
                                        + " does not store"))
                        .type()))
                .toList());
    }

    public static long unreadRows(MergeTreeSource source, CursorPhase.Reading round) {
        return rowsFrom(unread(source, round), round.next());
    }

    private static List<PartFact> unread(MergeTreeSource source, CursorPhase.Reading round) {
        return unread(source.replica().storage().partSet().stream().map(PartRecord::fact).toList(), round);
    }

    /** Returns the parts in the range {@code round} that the job has not read to their end yet, in the order in which they are read. */
    static List<PartFact> unread(List<PartFact> partSet, CursorPhase.Reading round) {
        List<PartFact> inRound = partSet.stream()
                .filter(part -> part.maxBlock() > round.doneUpTo() && part.minBlock() <= round.upTo())
                .toList();
        for (PartFact part : inRound) {
            if (part.minBlock() <= round.doneUpTo() || part.maxBlock() > round.upTo()) {
                throw new UserException(ErrorCode.LOGICAL_ERROR,
                        "Part " + part.name() + " has rows of two rounds: blocks above "
                                + round.doneUpTo() + " up to " + round.upTo() + " are being read");
            }
        }
        return inRound.stream()
                .filter(part -> placeOf(part, Integer.MAX_VALUE).compareTo(round.next()) > 0)
                .sorted(Comparator.comparing(part -> placeOf(part, 0)))
                .toList();
    }

    private static long rowsFrom(List<PartFact> parts, JobCursor.Place place) {
        return parts.stream()
                .filter(part -> placeOf(part, Integer.MAX_VALUE).compareTo(place) > 0)
                .mapToLong(part -> part.rowCount() - (long) firstGranule(part, place) * PartLayout.GRANULE_ROWS)
                .sum();
    }

    private static int firstGranule(PartFact part, JobCursor.Place place) {
        return placeOf(part, place.granule()).equals(place) ? place.granule() : 0;
    }

    private static JobCursor.Place placeOf(PartFact part, int granule) {
        return new JobCursor.Place(part.minBlock(), part.tablePartition(), granule);
    }

    /**
     * Returns the job's cursor moved past this batch, with a report that counts the batch's rows and what was written of them.
     *
     * @param isRoundShort whether the present pass over the table's new parts has been quick. If this batch ends that pass, the cursor then
     *     records that the job has nearly caught up, and may make inserts wait while it finishes
     */
    public JobCursor advanced(JobCursor before, long writtenRows, long writtenBytes, String node,
            boolean isRoundShort) {
        JobCursor.Report old = before.report();
        long readRows = old.readRows() + storedRows;
        return next.map(before::at)
                .orElseGet(() -> before.endRound(isRoundShort))
                .with(new JobCursor.Report(node, readRows, readRows + restRows, old.writtenRows() + writtenRows,
                        old.writtenBytes() + writtenBytes, ""));
    }
}
