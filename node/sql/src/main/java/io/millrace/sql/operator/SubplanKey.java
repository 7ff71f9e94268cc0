package io.millrace.sql.operator;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.fragment.FragmentWriter;
import io.millrace.sql.fragment.Portability;
import io.millrace.sql.function.Trait;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ReadLimits;
import io.millrace.sql.table.ScanFilter;
import io.millrace.sql.table.SubplanCache;
import io.millrace.values.hash.SipHash;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Names the rows of a plan for the {@link SubplanCache}: plans with equal keys give the same rows.
 *
 * <p>A key has a hash of the plan in the form in which a shard would get it, and so with its constants, its row policies and the settings of its
 * functions. It also has the version of each table. Take the key before the plan runs: rows that are newer than their key are never
 * found again, because a version does not return.
 */
public final class SubplanKey {
    private final List<Object> terms = new ArrayList<>();
    private final Portability portability = new Portability();

    private SubplanKey() {}

    /**
     * Empty if the rows may depend on more than the key can tell, as with a dictionary, a random function or a table without versions.
     *
     * @param purpose all else that decides what the caller makes of the rows
     */
    public static Optional<Object> of(PlanNode plan, List<?> purpose, QueryContext context) {
        SubplanKey key = new SubplanKey();
        key.terms.addAll(List.of(purpose, context.settings(), context.serverZone()));
        return key.addVersions(plan, context) && key.addSteps(plan, context) ? Optional.of(key.terms)
                : Optional.empty();
    }

    private boolean addVersions(PlanNode step, QueryContext context) {
        if (!(step instanceof ScanNode scan)) {
            QueryContext inner = step instanceof SettingsNode clause ? clause.below(context) : context;
            return step.inputs().stream().allMatch(input -> addVersions(input, inner));
        }
        Optional<Object> version = new ReadLimits(context).mayEndScans() ? Optional.empty()
                : scan.table().version(scan.request(), context);
        version.ifPresent(terms::add);
        return version.isPresent()
                && scan.request().filter().map(filter -> addHints(scan, filter, context)).orElse(true);
    }

    /** A scan skips granules by conditions that may stand above the plan. Those that read only other tables make it skip none. */
    private boolean addHints(ScanNode scan, ScanFilter filter, QueryContext context) {
        return Parts.conjuncts(filter.condition()).stream().filter(condition -> {
            Set<Bound.Slot> slots = Parts.slotsOf(List.of(condition));
            return slots.isEmpty() || slots.stream().anyMatch(slot -> filter.columns().containsKey(slot.id()));
        }).allMatch(condition -> addSteps(new FilterNode(scan, condition), context));
    }

    private boolean addSteps(PlanNode plan, QueryContext context) {
        List<Bound> expressions = plan.steps().flatMap(step -> step.expressions().stream()).toList();
        if (!plan.steps().allMatch(portability::allows)
                || expressions.stream()
                        .anyMatch(each -> each.isVolatile() || Parts.any(each, SubplanKey::isPerQuery))) {
            return false;
        }
        if (expressions.stream().anyMatch(each -> Parts.any(each, ConditionKey::mayParseTime))) {
            terms.add(context.now().getEpochSecond() / ConditionKey.DATE_HOLDS_SECONDS);
        }
        // The bytes themselves may hold a large set.
        byte[] written = FragmentWriter.write(plan, false);
        Arrays.stream(SipHash.hash128(written, 0, written.length)).forEach(terms::add);
        return true;
    }

    private static boolean isPerQuery(Bound part) {
        return part instanceof Bound.Call call && call.function().has(Trait.PER_QUERY);
    }
}
