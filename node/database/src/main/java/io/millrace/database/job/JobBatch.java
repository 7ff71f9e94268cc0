package io.millrace.database.job;

import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.table.JobCursor;
import io.millrace.database.statement.insert.BlockGatherer;
import io.millrace.database.table.insert.HistoryWriter;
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
 * The next rows of a round.
 *
 * @param next       empty if they are its last
 * @param storedRows how many rows of parts they stand for. Mutations that are applied while reading may have left fewer
 * @param restRows   the same for all that follow in the round
 */
record JobBatch(BlockGatherer rows, Optional<JobCursor.Place> next, long storedRows, long restRows) {
    private static final Duration REPAIR_TIME = Duration.ofMinutes(30);

    /**
     * @param source has applied its log up to the end of the round
     * @param schemaVersion of the source, when the columns were chosen
     * @throws RetriableException this replica does not have the first part yet
     */
    static JobBatch read(MergeTreeSource source, int schemaVersion, JobCursor cursor, List<String> columns,
            Batches.Limits limits,
            QueryContext context) {
        List<PartFact> parts = unread(source, cursor);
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
            int first = firstGranule(part, cursor.next());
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
        return new JobBatch(gathered, next, rowsFrom(parts, cursor.next()) - restRows, restRows);
    }

    /**
     * As {@link #read}, for a round that is read with FINAL. It takes all parts of the round at once, so the cursor's granule counts ranges
     * of keys instead, and its block stays below those of all parts.
     */
    static JobBatch readFinal(MergeTreeSource source, int schemaVersion, JobCursor cursor, List<String> columns,
            Batches.Limits limits, QueryContext context) {
        List<PartFact> parts = unread(source, cursor);
        requireFollowing(source);
        parts.forEach(part -> requireKnownColumns(part, schemaVersion));
        Schema schema = schemaOf(source.definition(), columns);
        BlockGatherer gathered = new BlockGatherer(schema, context.allowance());
        Set<PartId> wanted = parts.stream().map(PartFact::partId).collect(Collectors.toSet());
        try (PartSnapshot all = source.replica().storage().snapshot();
                PartSnapshot round = all.only(part -> wanted.contains(part.partId()))) {
            round.parts().forEach(part -> wanted.remove(part.partId()));
            for (PartFact part : parts) {
                if (wanted.contains(part.partId())) {
                    throw missing(source.replica(), part);
                }
            }
            int first = cursor.next().granule();
            MergeTreeSource.RangesRead read = source.readFinalFrom(round, first, columns, context, block -> {
                gathered.add(block);
                return hasRoom(gathered, limits);
            });
            IntToLongFunction rowsFrom = range -> round.rowCount() * (read.count() - range) / Math.max(1, read.count());
            long restRows = rowsFrom.applyAsLong(read.next());
            return new JobBatch(gathered,
                    Optional.of(new JobCursor.Place(JobCursor.Place.FIRST.minBlock(), "", read.next()))
                            .filter(_ -> read.next() < read.count()),
                    rowsFrom.applyAsLong(first) - restRows, restRows);
        }
    }

    private static void requireFollowing(MergeTreeSource source) {
        ReplicaPhase phase = source.replica().view().phase();
        if (phase != ReplicaPhase.FOLLOWING) { // a closed table looks empty
            throw new RetriableException("the replica of " + source.replica().path() + " is " + phase);
        }
    }

    private static void requireKnownColumns(PartFact part, int schemaVersion) {
        if (part.schemaVersion() > schemaVersion) {
            throw new StaleBlockException("the source has got a column that this batch would leave out");
        }
    }

    /** A repair that gives other rows than the lost part had cannot commit during the round, so the job must give way. */
    private static RuntimeException missing(TableReplica replica, PartFact part) {
        return !replica.storage().index().wholeCover(part.partId()).isEmpty()
                && replica.changes().isUnavailable(part.partId(), REPAIR_TIME)
                        ? new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS,
                                "No replica has part " + part.name() + ", and its repair waits for this job")
                        : new RetriableException("this replica does not have part " + part.name() + " yet");
    }

    private static boolean hasRoom(BlockGatherer gathered, Batches.Limits limits) {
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

    static long unreadRows(MergeTreeSource source, JobCursor cursor) {
        return rowsFrom(unread(source, cursor), cursor.next());
    }

    private static List<PartFact> unread(MergeTreeSource source, JobCursor cursor) {
        return unread(source.replica().storage().partSet().stream().map(PartRecord::fact).toList(), cursor);
    }

    /** The parts of the round that are not read to their end, in the order of reading. Pure. */
    static List<PartFact> unread(List<PartFact> partSet, JobCursor cursor) {
        List<PartFact> inRound = partSet.stream()
                .filter(part -> !cursor.allowsMerge(part.minBlock(), part.maxBlock()))
                .toList();
        for (PartFact part : inRound) {
            if (part.minBlock() <= cursor.doneUpTo() || part.maxBlock() > cursor.upTo()) {
                throw new UserException(ErrorCode.LOGICAL_ERROR,
                        "Part " + part.name() + " has rows of two rounds: blocks above "
                                + cursor.doneUpTo() + " up to " + cursor.upTo() + " are being read");
            }
        }
        return inRound.stream()
                .filter(part -> placeOf(part, Integer.MAX_VALUE).compareTo(cursor.next()) > 0)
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

    /** The cursor after these rows. */
    JobCursor advanced(JobCursor before, HistoryWriter.Written written, String node, boolean isRoundShort) {
        JobCursor.Report old = before.report();
        long readRows = old.readRows() + storedRows;
        return next.map(before::at)
                .orElseGet(() -> before.afterRound(isRoundShort))
                .with(new JobCursor.Report(node, readRows, readRows + restRows, old.writtenRows() + written.rowCount(),
                        old.writtenBytes() + written.sizeBytes(), ""));
    }
}
