package io.millrace.clustertests.shard;

import java.util.List;
import java.util.stream.Stream;

/** All cells on shards, and the choice among them. Pure. */
public final class ShardCells {
    private ShardCells() {}

    public static List<String> names() {
        return of("").stream().map(ShardCell::name).toList();
    }

    /**
     * Each run begins by growing and ends by shrinking.
     *
     * @param only the cells between, separated by commas; empty for all
     */
    static List<ShardCell> of(String only) {
        List<ShardCell> all = Stream
                .of(List.of(RebalanceCells.GROW), CommitCells.all(), AbsenceCells.all(), RebalanceCells.faults(),
                        List.of(RebalanceCells.SHRINK))
                .flatMap(List::stream)
                .toList();
        List<String> wanted = Stream.concat(Stream.of(RebalanceCells.GROW.name(), RebalanceCells.SHRINK.name()),
                Stream.of(only.split(",", -1)).map(String::strip)).toList();
        for (String name : wanted) {
            if (all.stream().noneMatch(cell -> cell.isMeantBy(name))) {
                throw new IllegalArgumentException(
                        "no cell is named '" + name + "'; there are " + all.stream().map(ShardCell::name).toList());
            }
        }
        return all.stream().filter(cell -> wanted.stream().anyMatch(cell::isMeantBy)).toList();
    }
}
