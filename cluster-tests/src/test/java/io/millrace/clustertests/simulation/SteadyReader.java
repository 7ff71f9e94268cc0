package io.millrace.clustertests.simulation;

import io.millrace.coordination.log.PartId;
import io.millrace.storage.table.PartIndex;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.TableStorage;
import io.millrace.storage.table.VisiblePart;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * Looks at what one node shows after every event, across restarts: no row twice, and none less than before unless it was dropped or
 * its file was damaged here. It counts in inserted parts; {@link Judgement} compares the rows inside the parts. One thread.
 */
final class SteadyReader {
    private record Sight(PartIndex index, long changeCount, Set<PartId> inserts) {}

    private final World world;
    private final SimulatedNode node;
    private final Map<UUID, Sight> sights = new HashMap<>();

    SteadyReader(World world, SimulatedNode node) {
        this.world = world;
        this.node = node;
    }

    void look() {
        if (node.isUp()) {
            for (Tables.Target target : world.plan().fixedTables()) {
                look(target, node.running().table(target).storage());
            }
        }
    }

    private void look(Tables.Target target, TableStorage storage) {
        Sight before = sights.get(target.id());
        PartIndex index = storage.index();
        if (before != null && before.index() == index && before.changeCount() == index.changeCount()) {
            return;
        }
        TableModel model = world.auditor().table(target.path().path());
        Set<PartId> now = insertsIn(storage, model);
        for (PartId insert : shown(target)) {
            if (!now.contains(insert) && !model.isDropped(insert) && !wasDamaged(model, insert)) {
                throw new Violation(Violation.Kind.LOST_WRITE,
                        node + " no longer shows the rows of " + insert + " in " + model.path());
            }
        }
        sights.put(target.id(), new Sight(index, index.changeCount(), now));
    }

    private Set<PartId> insertsIn(TableStorage storage, TableModel model) {
        Set<PartId> inserts = new HashSet<>();
        try (PartSnapshot snapshot = storage.snapshot()) {
            for (VisiblePart visible : snapshot.parts()) {
                TableModel.Part part = model.ever(visible.partId());
                if (part == null) {
                    throw new Violation(Violation.Kind.ABORTED_READ,
                            node + " shows " + visible.name() + ", which was never committed");
                }
                if (!part.inserts().stream().allMatch(inserts::add)) {
                    throw new Violation(Violation.Kind.DUPLICATE,
                            node + " shows rows of " + visible.name() + " twice in " + model.path());
                }
            }
        }
        return inserts;
    }

    private boolean wasDamaged(TableModel model, PartId insert) {
        return node.disk()
                .everDamaged()
                .stream()
                .map(model::ever)
                .anyMatch(part -> part != null && part.inserts().contains(insert));
    }

    /** The inserted parts whose rows the node showed at the last look. */
    Set<PartId> shown(Tables.Target target) {
        Sight sight = sights.get(target.id());
        return sight == null ? Set.of() : sight.inserts();
    }

    void forget() {
        sights.clear();
    }
}
