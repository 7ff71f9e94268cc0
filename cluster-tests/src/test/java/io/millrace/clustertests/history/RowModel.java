package io.millrace.clustertests.history;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Computes from the calls of a history when each table may have a row, and when it must. One thread. */
final class RowModel {
    /**
     * One commit that may have given a table the row.
     *
     * @param arrival      when it was committed
     * @param provisionalNs until then a cancelled POPULATE may take it back, even if a read has shown it
     */
    record Copy(Call arrival, long provisionalNs, long lowestValue, long highestValue) {
        Copy arriving(Call other) {
            return new Copy(other, provisionalNs, lowestValue, highestValue);
        }
    }

    /** The copies of a row that a table has from its beginning, or from a REPROCESS that has replaced the earlier ones. */
    record Generation(Call start, List<Copy> copies) {}

    private static final Call BEGINNING = Call.ok(-1, -1);

    private final History history;
    private final Sightings sightings;
    /** By then all messages are consumed, and all replayed letters are stored. */
    private final long endNs;
    private final Map<String, Map<Long, List<Generation>>> known = new HashMap<>();

    RowModel(History history, Sightings sightings, long endNs) {
        this.history = history;
        this.sightings = sightings;
        this.endNs = endNs;
    }

    /** Oldest first. There is at least one. */
    List<Generation> generations(String table, long id) {
        Map<Long, List<Generation>> ofTable = known.computeIfAbsent(table, _ -> new HashMap<>());
        if (!ofTable.containsKey(id)) {
            ofTable.put(id, history.kafkaTables.containsKey(table)
                    ? List.of(new Generation(BEGINNING, consumed(table, id)))
                    : stored(table, id));
        }
        return ofTable.get(id);
    }

    /** Nothing is committed during the final reads, so what one of them shows was there before all of them. */
    private long firstSeenNs(String table, long id) {
        long seenNs = sightings.firstNs(table, id);
        return seenNs == Call.NEVER ? seenNs : Math.min(seenNs, endNs);
    }

    // --- where rows come from

    /** A message is consumed once, unless a seek skips it. Each seek to an earlier offset may bring it once more. */
    private List<Copy> consumed(String kafkaTable, long id) {
        History.Message message = history.messages.get(id);
        if (message == null || message.call().hasFailed()) {
            return List.of();
        }
        long earliestNs = Math.max(message.call().earliestNs(), history.kafkaTables.get(kafkaTable).earliestNs());
        List<History.Seek> seeks = seeksOf(kafkaTable, id).toList();
        boolean isOwed = message.call().isOk() && seeks.stream().allMatch(seek -> seek.offset() <= message.offset());
        long certainNs = Math.min(isOwed ? endNs : Call.NEVER, firstSeenBehind(kafkaTable, id));
        List<Copy> copies = new ArrayList<>(List.of(new Copy(new Call(earliestNs, certainNs, certainNs), 0, 0, 0)));
        seeks.stream()
                .filter(seek -> seek.offset() <= message.offset())
                .forEach(seek -> copies.add(new Copy(Call.unknown(seek.call().earliestNs(), Call.NEVER), 0, 0, 0)));
        return copies;
    }

    private Stream<History.Seek> seeksOf(String kafkaTable, long id) {
        History.Message message = history.messages.get(id);
        return history.seeks.stream()
                .filter(seek -> seek.kafkaTable().equals(kafkaTable) && seek.partition() == message.partition()
                        && seek.call().overlaps(message.call().earliestNs(), Call.NEVER));
    }

    /** A job reads the topic by itself, so the rows in its target do not show that the consumers have committed them. */
    private long firstSeenBehind(String source, long id) {
        return history.views.stream()
                .filter(view -> view.source.equals(source)
                        && !(view.hasJobs() && history.kafkaTables.containsKey(source)))
                .mapToLong(view -> Math.min(firstSeenNs(view.target, id), firstSeenBehind(view.target, id)))
                .min()
                .orElse(Call.NEVER);
    }

    /** A block is committed as a whole. So once any table has shown any of its rows, all targets must have all of them. */
    private Optional<Copy> inserted(String table, long id) {
        History.Insert insert = history.inserts.get(id);
        if (insert == null || !insert.table().equals(table) || insert.call().hasFailed()) {
            return Optional.empty();
        }
        long seenNs = insert.rows()
                .stream()
                .flatMapToLong(row -> sightings.tables().stream().mapToLong(any -> firstSeenNs(any, row.id())))
                .min()
                .orElse(Call.NEVER);
        long value = insert.rows().stream().filter(row -> row.id() == id).findFirst().orElseThrow().value();
        return Optional.of(new Copy(insert.call().seenAt(seenNs), 0, value, value));
    }

    // --- how views pass them on

    private List<Generation> stored(String table, long id) {
        List<Copy> arrived = new ArrayList<>(inserted(table, id).stream().toList());
        List<Generation> later = new ArrayList<>();
        for (RecordedView view : history.views) {
            if (view.target.equals(table)) {
                arrived.addAll(view.populates ? filled(view, view.creation, view.creation.certainNs(), id)
                        : passedOn(view, id));
                view.reprocessings.stream()
                        .filter(each -> each.ids().test(id) && !each.job().hasFailed())
                        .forEach(each -> later.add(new Generation(each.job(), filled(view, each.job(), 0, id))));
            }
        }
        // Rows that were moved away come back beside those of a repeat.
        List<Copy> first = new ArrayList<>(
                withRepeats(arrived,
                        repeatsAfter(history.detachments, table, id) + repeatsOfLostOutboxes(table, id)
                                + repeatsBesideMovedRows(table, id))
                        .toList());
        // A row that the view may have got is there for certain once it was seen.
        long seenNs = firstSeenNs(table, id);
        if (first.size() == 1 && later.stream().allMatch(each -> seenNs < each.start().earliestNs())) {
            first.replaceAll(copy -> copy.arriving(copy.arrival().seenAt(Math.max(seenNs, copy.provisionalNs()))));
        }
        later.addFirst(new Generation(BEGINNING, first));
        return later;
    }

    /**
     * A table forgets the blocks of a table partition that leaves it, so that their rows can be inserted again. Returns how often such a
     * statement may have come between two tries of the row's INSERT.
     */
    private long repeatsAfter(List<History.RowChange> changes, String table, long id) {
        History.Insert insert = history.inserts.get(id);
        return insert == null ? 0
                : Math.min(Math.max(0, insert.tryCount() - 1), changes.stream()
                        .filter(change -> change.table().equals(table)
                                && change.call().overlaps(insert.call().earliestNs(), insert.call().latestNs())
                                && insert.rows().stream().anyMatch(row -> change.ids().test(row.id())))
                        .count());
    }

    /** One shard may forget a block whose rows a rebalance has moved to another, if the statement does not reach all shards. */
    private long repeatsBesideMovedRows(String table, long id) {
        return repeatsAfter(history.forgettings.stream()
                .filter(change -> !change.call().isOk()
                        && history.rebalances.stream()
                                .anyMatch(rebalance -> rebalance.overlaps(0, change.call().latestNs())))
                .toList(), table, id);
    }

    /** Only the outbox of a shard that was given up knew that it had sent the block, so a repeat is sent again. */
    private long repeatsOfLostOutboxes(String table, long id) {
        return history.outputTopics.contains(table) ? repeatsAfter(
                history.lostShards.stream().map(lost -> new History.RowChange(table, _ -> true, lost.call())).toList(),
                table,
                id) : 0;
    }

    private static Stream<Copy> withRepeats(List<Copy> copies, long repeatCount) {
        return Stream.concat(copies.stream(), copies.stream()
                .limit(1)
                .flatMap(copy -> Collections
                        .nCopies(Math.toIntExact(repeatCount), copy.arriving(copy.arrival().withUnknownOutcome()))
                        .stream()));
    }

    /** A view gets each block that began after its CREATE was acknowledged, and none that had ended before its CREATE began. */
    private List<Copy> passedOn(RecordedView view, long id) {
        return offeredTo(view, id).filter(copy -> view.mayRun(copy.arrival().earliestNs(), copy.arrival().latestNs()))
                .map(copy -> {
                    Call arrival = copy.arrival();
                    boolean isOwed = view.creation.certainNs() < arrival.earliestNs()
                            && !view.mayPause(arrival.earliestNs(), arrival.certainNs());
                    return madeBy(view, isOwed ? arrival : arrival.withUnknownOutcome(), copy.provisionalNs());
                })
                .toList();
    }

    /**
     * A job gives the view what its source has, and the view gets the later blocks. Together they give it each row once.
     *
     * @param completeNs from then on readers see all that the job has written. The rows of a REPROCESS are complete whenever they show
     */
    private List<Copy> filled(RecordedView view, Call job, long completeNs, long id) {
        if (generations(view.source, id).size() > 1) {
            throw new IllegalArgumentException(view.source + " is both reprocessed and the source of a job");
        }
        return offeredTo(view, id)
                .filter(copy -> !job.hasFailed() && (copy.arrival().earliestNs() <= job.latestNs()
                        || view.mayRun(copy.arrival().earliestNs(), copy.arrival().latestNs())))
                .map(copy -> {
                    Call arrival = copy.arrival();
                    long earliestNs = Math.max(arrival.earliestNs(), job.earliestNs());
                    long certainNs = Math.max(arrival.certainNs(), completeNs);
                    if (history.kafkaTables.containsKey(view.source)
                            && seeksOf(view.source, id).findAny().isPresent()) {
                        // The job stops at the ledger, which a seek may have put before the message.
                        certainNs = Math.max(certainNs, isSkippable(view.source, id) ? Call.NEVER : endNs);
                    }
                    boolean mayBeMissed = (arrival.earliestNs() <= job.certainNs()
                            && mayLack(view.source, id, copy, job.earliestNs(), job.latestNs()))
                            || (arrival.certainNs() >= job.earliestNs() && view.mayPause(earliestNs, certainNs));
                    return madeBy(view, new Call(earliestNs, mayBeMissed ? Call.NEVER : certainNs,
                            Math.max(arrival.latestNs(), job.latestNs())),
                            Math.max(copy.provisionalNs(), completeNs));
                })
                .toList();
    }

    private boolean isSkippable(String kafkaTable, long id) {
        return seeksOf(kafkaTable, id).anyMatch(seek -> seek.offset() > history.messages.get(id).offset());
    }

    /** The commits of the view's source. A message that became a dead letter arrives with a replay after the query was corrected. */
    private Stream<Copy> offeredTo(RecordedView view, long id) {
        Stream<Copy> copies = withRepeats(generations(view.source, id).getFirst().copies(),
                repeatsAfter(history.forgettings, view.source, id));
        Optional<Call> correction = view.correctionFor(id);
        if (correction.isEmpty()) {
            return copies;
        }
        Call corrected = correction.get();
        return copies.filter(_ -> !corrected.hasFailed()).map(copy -> {
            Call arrival = copy.arrival();
            if (corrected.certainNs() < arrival.earliestNs()) {
                return copy;
            }
            boolean isReplayed = history.replays.stream()
                    .anyMatch(replay -> replay.kafkaTable().equals(view.source) && replay.call().isOk()
                            && replay.call().earliestNs() > corrected.certainNs());
            // The letter waits in the shard that has read the message.
            boolean mayBeLost = history.lostShards.stream()
                    .anyMatch(lost -> lost.call().overlaps(arrival.earliestNs(), Call.NEVER));
            return copy.arriving(new Call(Math.max(arrival.earliestNs(), corrected.earliestNs()),
                    isReplayed && arrival.isOk() && !mayBeLost ? endNs : Call.NEVER, Call.NEVER));
        });
    }

    private static Copy madeBy(RecordedView view, Call arrival, long provisionalNs) {
        return new Copy(arrival, provisionalNs, view.lowestVersionFrom(arrival.earliestNs()),
                view.highestVersionUntil(arrival.latestNs()));
    }

    // --- how they leave a table

    /** Whether the table may be without this copy at some moment between these times, although it has arrived. */
    boolean mayLack(String table, long id, Copy copy, long fromNs, long toNs) {
        if (history.kafkaTables.containsKey(table)) {
            return false;
        }
        long arrivedNs = copy.arrival().earliestNs();
        return changesOf(history.deletions, table, id).anyMatch(call -> call.overlaps(arrivedNs, toNs))
                || changesOf(history.detachments, table, id).anyMatch(call -> call.overlaps(fromNs, toNs))
                || history.lostShards.stream()
                        .anyMatch(
                                lost -> lost.call().overlaps(arrivedNs, toNs) && !hasSurvived(table, id, lost, fromNs))
                || history.restores.stream().anyMatch(restore -> mayTakeBack(restore, table, id, copy, fromNs, toNs));
    }

    /**
     * Whether another shard has the row from a time on. A repeat of an INSERT rightly stores the rows again that were given up, so a read
     * that may have shown those of a repeat proves nothing about earlier times.
     */
    private boolean hasSurvived(String table, long id, History.LostShard lost, long fromNs) {
        History.Insert insert = history.inserts.get(id);
        boolean mayBeStoredAgain = insert != null && insert.tryCount() > 1
                && insert.call().latestNs() >= Math.max(lost.call().earliestNs(), fromNs);
        return hasOneCopy(table, id) && sightings.inOwnShard(table, id)
                .filter(read -> !mayBeStoredAgain || read.endNs() < Math.max(lost.call().earliestNs(), fromNs))
                .anyMatch(read -> !read.shard().equals(lost.shard())
                        && staysInItsShard(table, id, read, lost.call().earliestNs(), lost.call().latestNs()));
    }

    /** A restore takes back what came after its backup. Messages are read again by the end, and INSERTs are gone. */
    private boolean mayTakeBack(History.Restore restore, String table, long id, Copy copy, long fromNs, long toNs) {
        if (copy.arrival().certainNs() < restore.backup().earliestNs()
                || !restore.call().overlaps(copy.arrival().earliestNs(), toNs)) {
            return false;
        }
        History.Insert insert = history.inserts.get(id);
        if (insert == null) {
            return fromNs <= endNs;
        }
        // An INSERT is acknowledged only when its messages are in the output topic.
        return !history.outputTopics.contains(table) || insert.call().certainNs() > restore.call().earliestNs();
    }

    /** Whether the table must be without this copy in the end. */
    boolean isDeleted(String table, long id, Copy copy) {
        Call arrival = copy.arrival();
        return changesOf(history.deletions, table, id)
                .anyMatch(call -> call.isOk() && arrival.latestNs() < call.earliestNs() && !mayBeUndone(call))
                || (history.inserts.containsKey(id) && !history.outputTopics.contains(table)
                        && history.restores.stream()
                                .anyMatch(restore -> restore.call().isOk()
                                        && restore.backup().latestNs() < arrival.earliestNs()
                                        && arrival.latestNs() < restore.call().earliestNs()));
    }

    /** A shard that was removed does not run the statement, and a restore brings the rows of its backup back. */
    private boolean mayBeUndone(Call deletion) {
        return history.shardAbsences.stream()
                .anyMatch(away -> away.call().overlaps(deletion.earliestNs(), deletion.latestNs()))
                || history.restores.stream().anyMatch(restore -> restore.call().latestNs() >= deletion.earliestNs());
    }

    private static Stream<Call> changesOf(List<History.RowChange> changes, String table, long id) {
        return changes.stream()
                .filter(change -> change.table().equals(table) && change.ids().test(id))
                .map(History.RowChange::call);
    }

    // --- in which shard they are

    boolean hasOneCopy(String table, long id) {
        return generations(table, id).stream().allMatch(generation -> generation.copies().size() <= 1);
    }

    /** Whether nothing can have moved the row between a read that has shown it and these times. */
    boolean staysInItsShard(String table, long id, Read shown, long fromNs, long toNs) {
        long firstNs = Math.min(shown.startNs(), fromNs);
        long lastNs = Math.max(shown.endNs(), toNs);
        // A replica shows the rows from before a REPROCESS for as long as it lacks the new ones.
        return history.rebalances.stream().noneMatch(call -> call.overlaps(firstNs - HistoryChecker.MAX_LAG_NS, lastNs))
                && generations(table, id).stream().skip(1).noneMatch(each -> each.start().overlaps(0, lastNs))
                && changesOf(history.deletions, table, id).noneMatch(call -> call.overlaps(0, lastNs));
    }
}
