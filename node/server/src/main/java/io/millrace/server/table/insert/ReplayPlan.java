package io.millrace.server.table.insert;

import io.millrace.coordination.log.SourceRange;
import io.millrace.server.table.engine.TableEngine;
import io.millrace.server.table.engine.TableWrite;
import io.millrace.storage.table.InsertRows;
import io.millrace.values.type.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;

/** The views of a Kafka table that lead to one MergeTree table. Immutable; any thread. */
public final class ReplayPlan {
    private final UUID target;
    private final InsertPlan plan;

    public ReplayPlan(InsertPlan whole, UUID target) {
        this.target = target;
        this.plan = pruned(whole);
    }

    private InsertPlan pruned(InsertPlan from) {
        // The rows were accepted once. A constraint that was added later must not lose them.
        return new InsertPlan(from.table(), from.columns(), null, from.views()
                .stream()
                .map(view -> new InsertPlan.View(view.name(), view.id(), view.version(), view.program(),
                        pruned(view.target())))
                .filter(view -> isTarget(view.target().table()) || !view.target().views().isEmpty())
                .toList());
    }

    private boolean isTarget(TableEngine table) {
        return table.entry().uuid().equals(target);
    }

    public Set<String> requiredColumns() {
        return plan.columnsOfViews();
    }

    /** Offers the rows of each view, without and with {@code optimize_on_insert}. Returns whether some were taken. */
    public boolean offer(Block messages, List<SourceRange> ranges, Predicate<InsertRows> taker) {
        List<InsertPlan.Routed> routed = new ArrayList<>();
        plan.pass(messages, routed::add);
        for (InsertPlan.Routed each : routed) {
            if (isTarget(each.table()) && each.table().write(each.block(), ranges, 0) instanceof TableWrite.Parts parts
                    && (taker.test(parts.rows()) || taker.test(parts.merge().apply(parts.rows())))) {
                return true;
            }
        }
        return false;
    }
}
