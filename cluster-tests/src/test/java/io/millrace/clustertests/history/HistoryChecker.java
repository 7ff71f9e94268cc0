package io.millrace.clustertests.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares each read of a history with what reads promise. Pure.
 *
 * <ol>
 * <li>No read has a row that was not committed. None has a row twice, unless its notice says that rows may just have moved.
 * <li>A query of all shards has every block that was acknowledged or shown before it began, unless it has a notice.
 * <li>A query of a node's own table has what that node has acknowledged or shown before, and every block of its shard that was committed
 * more than {@link #MAX_LAG_NS} before it began, unless it has a notice.
 * <li>A strict query has every block of the shards that it reads that was acknowledged or shown before it began.
 * <li>These rules hold for each table of a query. A newer block may be in some of its targets only, which is counted.
 * <li>In the end each table and each output topic has all its rows, and no table has a deleted one.
 * </ol>
 */
public final class HistoryChecker {
    static final long MAX_LAG_NS = 10_000_000_000L;

    private final History history;
    private final List<Long> ids;
    private final Sightings sightings;
    private final RowModel model;
    private final List<Anomaly> anomalies = new ArrayList<>();
    private long rowCount;
    private long partlyShownCount;

    private HistoryChecker(History history, List<Read> finalReads) {
        this.history = history;
        this.ids = history.ids();
        this.sightings = new Sightings(Stream.concat(history.reads.stream(), finalReads.stream()).toList());
        this.model = new RowModel(history, sightings,
                finalReads.stream().mapToLong(read -> read.startNs() - 1).min().orElse(Call.NEVER));
    }

    /**
     * @param finalReads made after all other calls have ended. They are judged as if the cluster had caught up with everything, so a
     *                   caller that does not know this repeats them for a while before it believes a missing or an undeleted row
     */
    public static Verdict judge(History history, List<Read> finalReads) {
        HistoryChecker checker = new HistoryChecker(history, finalReads);
        finalReads.forEach(read -> checker.judge(read, true));
        history.reads.forEach(read -> checker.judge(read, false));
        return new Verdict(checker.anomalies, checker.rowCount, checker.partlyShownCount);
    }

    private void judge(Read read, boolean isFinal) {
        Map<String, Map<Long, List<Row>>> shown = new TreeMap<>();
        read.rows().forEach((table, rows) -> {
            Map<Long, List<Row>> byId = rows.stream()
                    .collect(Collectors.groupingBy(Row::id, TreeMap::new, Collectors.toList()));
            shown.put(table, byId);
            rowCount += rows.size();
            byId.values()
                    .stream()
                    .flatMap(same -> surplus(read, isFinal, table, same).stream())
                    .findFirst()
                    .or(() -> shortage(read, isFinal, table, byId))
                    .ifPresent(anomalies::add);
        });
        if (shown.size() > 1) {
            partlyShownCount += ids.stream().filter(id -> isPartlyShown(read, shown, id)).count();
        }
    }

    /** @param same the rows of the read that have one id */
    private Optional<Anomaly> surplus(Read read, boolean isFinal, String table, List<Row> same) {
        long id = same.getFirst().id();
        List<List<RowModel.Copy>> possible = visible(table, id, isFinal ? read.startNs() : 0, read.endNs())
                .map(generation -> generation.copies()
                        .stream()
                        .filter(copy -> copy.arrival().earliestNs() <= read.endNs()
                                && !(isFinal && model.isDeleted(table, id, copy)))
                        .toList())
                .toList();
        int most = possible.stream().mapToInt(List::size).max().orElse(0);
        boolean mayBeInSeveralShards = read.admitsMovedRows()
                && history.rebalances.stream().anyMatch(call -> call.overlaps(0, read.endNs()));
        if (same.size() > most * (mayBeInSeveralShards ? history.shards.size() : 1)) {
            return Optional
                    .of(anomaly(most == 0 ? Anomaly.Kind.UNEXPECTED_ROW : Anomaly.Kind.DUPLICATE, read, table, id,
                            "has row " + id + " " + same.size() + " times, and may have it " + most + " times"));
        }
        return same.stream()
                .filter(row -> possible.stream()
                        .flatMap(List::stream)
                        .noneMatch(copy -> copy.lowestValue() <= row.value() && row.value() <= copy.highestValue()))
                .findFirst()
                .map(row -> anomaly(Anomaly.Kind.WRONG_VALUE, read, table, id,
                        "has row " + id + " with the value " + row.value()));
    }

    private Optional<Anomaly> shortage(Read read, boolean isFinal, String table, Map<Long, List<Row>> shown) {
        if (!isFinal && isExcused(read, table)) {
            return Optional.empty();
        }
        List<Long> missing = ids.stream()
                .filter(id -> lacks(read, isFinal, table, id, shown.getOrDefault(id, List.of()).size()))
                .toList();
        return missing.stream()
                .findFirst()
                .map(id -> anomaly(isFinal ? Anomaly.Kind.LOST_ROW : Anomaly.Kind.SHORT_ANSWER, read, table, id,
                        "lacks the rows " + missing.stream().limit(20).toList() + ", " + missing.size() + " in all"));
    }

    /** A shard that was removed is no longer part of the cluster, so no query of all shards has its rows until it returns. */
    private boolean isExcused(Read read, String table) {
        return read.scope() == Read.Scope.TOPIC || read.admitsStaleness()
                || (read.admitsUnfilledTable() && history.isPopulated(table))
                || history.shardAbsences.stream()
                        .anyMatch(away -> away.call().overlaps(read.startNs(), read.endNs())
                                && (read.scope() == Read.Scope.ALL_SHARDS || read.shard().equals(away.shard())));
    }

    private boolean lacks(Read read, boolean isFinal, String table, long id, int shownCount) {
        if ((shownCount > 0 && model.hasOneCopy(table, id))
                || owedCount(read, table, id, read.startNs(), read.startNs()) <= shownCount) {
            return false;
        }
        if (read.scope() != Read.Scope.OWN_SHARD) {
            return true;
        }
        long oldNs = isFinal || read.isStrict() ? read.startNs() : read.startNs() - MAX_LAG_NS;
        return isInShardOf(read, table, id)
                && owedCount(read, table, id, Math.max(oldNs, knownToNodeNs(read, table, id)), oldNs) > shownCount;
    }

    /** The fewest copies that the table has throughout the read, of those that were committed before a time. */
    private long owedCount(Read read, String table, long id, long committedNs, long reprocessedNs) {
        return visible(table, id, reprocessedNs, read.endNs())
                .mapToLong(generation -> generation.copies()
                        .stream()
                        .filter(copy -> copy.arrival().certainNs() < committedNs
                                && !model.mayLack(table, id, copy, reprocessedNs, read.endNs()))
                        .count())
                .min()
                .orElse(0);
    }

    /** The generations that may have begun by the second time, without those that were certainly replaced before the first. */
    private Stream<RowModel.Generation> visible(String table, long id, long fromNs, long toNs) {
        List<RowModel.Generation> all = model.generations(table, id);
        int first = IntStream.range(0, all.size()).filter(i -> all.get(i).start().certainNs() < fromNs).max().orElse(0);
        return all.stream().skip(first).filter(generation -> generation.start().earliestNs() <= toNs);
    }

    private boolean isInShardOf(Read read, String table, long id) {
        return history.shards.size() <= 1 || (model.hasOneCopy(table, id) && sightings.inOwnShard(table, id)
                .anyMatch(shown -> shown.shard().equals(read.shard()) && !mayShowLaterRepeat(shown, id, read)
                        && model.staysInItsShard(table, id, shown, read.startNs(), read.endNs())));
    }

    /** The repeat of an INSERT rightly stores a row again, in another shard, after the shard that had it was given up. */
    private boolean mayShowLaterRepeat(Read shown, long id, Read read) {
        History.Insert insert = history.inserts.get(id);
        return insert != null && insert.tryCount() > 1 && history.lostShards.stream()
                .anyMatch(lost -> lost.call().earliestNs() <= shown.endNs()
                        && Math.max(lost.call().earliestNs(), read.startNs() - MAX_LAG_NS) <= insert.call().latestNs());
    }

    /** The node has the copies of the row that were committed before this time. A repeat on another node may have added later ones. */
    private long knownToNodeNs(Read read, String table, long id) {
        if (model.hasOneCopy(table, id) && sightings.inOwnShard(table, id)
                .anyMatch(shown -> shown.node().equals(read.node()) && shown.endNs() < read.startNs())) {
            return read.startNs();
        }
        History.Insert insert = history.inserts.get(id);
        long acknowledgedNs = insert == null ? Call.NEVER
                : insert.acknowledgements().getOrDefault(read.node(), Call.NEVER);
        if (insert == null || acknowledgedNs >= read.startNs()) {
            return 0;
        }
        // A repeat is no block of a table whose view was dropped or detached after the first try.
        return insert.tryCount() > 1 && history.mayBeCutOff(table, insert.call().earliestNs(), acknowledgedNs) ? 0
                : acknowledgedNs + 1;
    }

    /** Whether one table of the query has the row, and another lacks it although the same commit has given it the row. */
    private boolean isPartlyShown(Read read, Map<String, Map<Long, List<Row>>> shown, long id) {
        return (read.scope() == Read.Scope.ALL_SHARDS || history.shards.size() <= 1) && !read.admitsMissingRows()
                && history.views.stream()
                        .anyMatch(view -> shown.containsKey(view.source) && shown.containsKey(view.target)
                                && shown.get(view.source).containsKey(id) != shown.get(view.target).containsKey(id)
                                && view.creation.certainNs() < read.startNs()
                                && Stream.of(view.source, view.target)
                                        .allMatch(table -> owedCount(read, table, id, Call.NEVER, read.startNs()) > 0));
    }

    private Anomaly anomaly(Anomaly.Kind kind, Read read, String table, long id, String finding) {
        return new Anomaly(kind, "in " + table + ", " + read + " " + finding + ". Row " + id + " is "
                + (history.messages.containsKey(id) ? "a message"
                        : history.inserts.containsKey(id) ? "inserted" : "unknown")
                + ", and the model has " + model.generations(table, id) + ". Notices: " + read.notices());
    }
}
