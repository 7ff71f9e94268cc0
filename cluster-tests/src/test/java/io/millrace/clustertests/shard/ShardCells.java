package io.millrace.clustertests.shard;

import io.millrace.clustertests.series.SeriesCell;
import java.util.List;
import java.util.stream.Stream;

/** All cells on shards, and the choice among them. Pure. */
final class ShardCells {
    private ShardCells() {}

    /**
     * Each run begins by growing and ends by shrinking.
     *
     * @param only the cells between, separated by commas; empty for all
     */
    static List<SeriesCell<ShardRig>> of(String only) {
        List<SeriesCell<ShardRig>> all = Stream
                .of(List.of(RebalanceCells.GROW), CommitCells.all(), AbsenceCells.all(), RebalanceCells.faults(),
                        List.of(RebalanceCells.SHRINK))
                .flatMap(List::stream)
                .toList();
        return SeriesCell.among(all, RebalanceCells.GROW.name() + "," + RebalanceCells.SHRINK.name() + "," + only);
    }
}
