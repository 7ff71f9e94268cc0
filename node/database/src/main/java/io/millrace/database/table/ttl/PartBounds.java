package io.millrace.database.table.ttl;

import io.millrace.coordination.log.Mutation;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.database.table.mergetree.AddedColumns;
import io.millrace.database.table.mutation.CompiledMutation;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.table.GranulePruner;
import io.millrace.storage.table.PartIndex;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.TableScan;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.type.Block;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Remembers when parts are due, so that each is read at most once, and only when its statistics say that it may be. Any thread. */
final class PartBounds {

    /** @param isRead false while the bounds only say that nothing is due earlier */
    private record Known(TableTtl.Bounds bounds, boolean isRead) {}

    private final TableTtl ttl;
    private final AddedColumns added;
    private final PartIndex index;
    private final Map<PartId, Known> known = new ConcurrentHashMap<>();
    /** Whether a mutation updates rows; forgotten with it. */
    private final Map<MutationCommand, Boolean> updates = Collections.synchronizedMap(new WeakHashMap<>());

    PartBounds(TableTtl ttl, AddedColumns added, PartIndex index) {
        this.ttl = ttl;
        this.added = added;
        this.index = index;
    }

    /** Whether its stored values are about to be updated, and so say nothing about when it is due. */
    boolean awaitsUpdate(PartFact part) {
        return index.mutations()
                .pendingFor(part)
                .stream()
                .map(Mutation::command)
                .anyMatch(command -> !command.isRewrite()
                        && updates.computeIfAbsent(command, CompiledMutation::hasUpdates));
    }

    /** A bound that has passed was computed from all rows. Empty if the part awaits an update, or has to be read and is not here. */
    Optional<TableTtl.Bounds> of(PartId part, long nowSeconds, Allowance allowance) {
        if (index.find(part).map(PartRecord::fact).filter(this::awaitsUpdate).isPresent()) {
            return Optional.empty();
        }
        Known found = known.get(part);
        if (found == null || (!found.isRead() && found.bounds().firstSeconds() <= nowSeconds)) {
            try (PartSnapshot held = index.snapshotOf(List.of(part)).orElse(null)) {
                if (held == null) {
                    return Optional.empty();
                }
                long notBefore = ttl.notBefore(held.parts().getFirst().stored());
                found = notBefore > nowSeconds ? new Known(new TableTtl.Bounds(notBefore, notBefore), false)
                        : new Known(allowance.during(() -> read(held, nowSeconds, allowance)), true);
                known.put(part, found);
            }
        }
        return Optional.of(found.bounds());
    }

    private TableTtl.Bounds read(PartSnapshot part, long nowSeconds, Allowance allowance) {
        return ttl.bounds(rows(part, ttl.requiredColumns(), added, allowance), nowSeconds);
    }

    /** Gives these columns of all rows of one part in order, then null. */
    static Supplier<@Nullable Block> rows(PartSnapshot part, List<String> wanted,
            AddedColumns added,
            Allowance allowance) {
        TableScan scan = part.scan(added.readRequest(wanted, part.parts(), GranulePruner.NONE));
        return () -> {
            allowance.nextBatch();
            Block block = scan.next();
            return block == null ? null : added.complete(block, scan.part().manifest(), wanted);
        };
    }

    void forgetGoneParts() {
        known.keySet().removeIf(part -> index.find(part).isEmpty());
    }
}
