package io.millrace.sql.group;

import io.millrace.sql.spill.SpillFile;
import io.millrace.sql.table.Workers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Step 4: finishes partitions on all threads, and gives what comes of them in order. Owned by the query's thread. */
final class FinalStep<T> implements Workers.Results<T> {
    private record Outcome<T>(Optional<T> result, int groupCount, List<Partition> rest) {}

    private final List<Partial> waiting;
    private final long mostBytes;
    private final Supplier<SpillFile> file;
    private final Workers workers;
    private final Function<GroupTable, T> ending;
    private final ToLongFunction<T> sizeBytes;
    /** Partitions split off from the running ones. They start when all of those have ended. */
    private List<Partition> rest = new ArrayList<>();
    private Workers.Results<Outcome<T>> outcomes;
    /** Partitions are alike, so the last one tells how large the table of the next will be. */
    private int expectedGroups;

    FinalStep(List<Partition> partitions, List<Partial> waiting, long mostBytes, Supplier<SpillFile> file,
            Workers workers, Function<GroupTable, T> ending, ToLongFunction<T> sizeBytes) {
        this.waiting = waiting;
        this.mostBytes = mostBytes;
        this.file = file;
        this.workers = workers;
        this.ending = ending;
        this.sizeBytes = sizeBytes;
        this.outcomes = start(partitions, waiting);
    }

    private Workers.Results<Outcome<T>> start(List<Partition> partitions, List<Partial> pieces) {
        return workers.inOrder(partitions, partition -> task(partition, pieces),
                outcome -> outcome.result().map(sizeBytes::applyAsLong).orElse(0L));
    }

    private Supplier<Outcome<T>> task(Partition partition, List<Partial> pieces) {
        int expected = expectedGroups;
        Supplier<Outcome<T>> work = () -> {
            Partition.Finished finished = partition.finish(pieces, expected, mostBytes, file);
            GroupTable table = finished.table();
            return new Outcome<>(table.size() == 0 ? Optional.empty() : Optional.of(ending.apply(table)),
                    finished.rest().isEmpty() ? table.size() : 0, finished.rest());
        };
        return partition.hasTable() ? work : Workers.PureTask.of(0, work);
    }

    @Override
    public @Nullable T next() {
        while (true) {
            Outcome<T> outcome = outcomes.next();
            if (outcome != null) {
                expectedGroups = outcome.groupCount();
                rest.addAll(outcome.rest());
                if (outcome.result().isPresent()) {
                    return outcome.result().get();
                }
            } else if (rest.isEmpty()) {
                return null;
            } else {
                outcomes.close();
                waiting.clear();
                expectedGroups = 0;
                outcomes = start(rest, List.of());
                rest = new ArrayList<>();
            }
        }
    }

    @Override
    public void close() {
        outcomes.close();
    }
}
