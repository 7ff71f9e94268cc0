package io.millrace.sql.operator;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.RowSieve;
import io.millrace.sql.expression.SlotValues;
import io.millrace.sql.plan.BarrierNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.table.Granules;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.column.Column;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A scan and the filters and projections above it, as a pure function of a granule. A column is read or computed only when something needs
 * it, so a granule in which no row passes costs only the columns of the filter. For any thread.
 *
 * @param steps from the scan upwards
 * @param lengths see {@link MeasuredStrings}
 * @param isLookup whether the scan seeks a few keys. That takes less time than waking a thread, or naming its filter for the cache
 */
record GranuleSteps(Granules granules, Layout scanned, List<PlanNode> steps, GranuleSkips skips,
        Map<Integer, IntFunction<Column>> lengths, boolean isLookup) {
    private static final int MAX_LOOKUP_GRANULES = 32;

    /** What a granule gave. Without rows it has no columns. */
    record Piece(List<Column> columns, int rowCount, long readBytes) {}

    /** Empty for any other plan, and for a table without granules. The caller closes the granules. */
    static Optional<GranuleSteps> open(PlanNode plan, Run run) {
        List<PlanNode> steps = new ArrayList<>();
        PlanNode node = plan;
        for (; isPure(node); node = node.inputs().getFirst()) {
            // As a projection, a barrier hands on the columns, but nothing that the policy has computed of them.
            steps.addFirst(node instanceof BarrierNode barrier
                    ? new ProjectNode(barrier.input(), List.copyOf(barrier.layout().slots()), barrier.layout())
                    : node);
        }
        return node instanceof ScanNode scan
                ? run.granulesOf(scan).map(granules -> over(granules, scan.layout(), steps, run.context()))
                : Optional.empty();
    }

    private static GranuleSteps over(Granules granules, Layout scanned, List<PlanNode> steps, QueryContext context) {
        try {
            context.usage().expectRows(IntStream.range(0, granules.count()).mapToLong(granules::rowCount).sum());
            boolean isLookup = granules.count() <= MAX_LOOKUP_GRANULES
                    && IntStream.range(0, granules.count()).allMatch(granules::isSoughtIn);
            GranuleSkips skips = !isLookup && !steps.isEmpty() && steps.getFirst() instanceof FilterNode first
                    ? GranuleSkips.of(first.condition(), scanned, granules, context)
                    : GranuleSkips.none(granules);
            MeasuredStrings measured = MeasuredStrings.in(steps, scanned, granules);
            return new GranuleSteps(granules, scanned, measured.steps(), skips, measured.readers(), isLookup);
        } catch (RuntimeException | Error e) {
            granules.close();
            throw e;
        }
    }

    private static boolean isPure(PlanNode node) {
        if (node instanceof BarrierNode) {
            return true;
        }
        return node instanceof FilterNode filter ? !filter.condition().isVolatile()
                : node instanceof ProjectNode project && project.expressions().stream().noneMatch(Bound::isVolatile);
    }

    boolean hasFilter() {
        return afterLastFilter() > 0;
    }

    private int afterLastFilter() {
        int end = steps.size();
        while (end > 0 && !(steps.get(end - 1) instanceof FilterNode)) {
            end--;
        }
        return end;
    }

    /** The scanned column that an output slot passes on unchanged. */
    OptionalInt columnOf(Bound.Slot output) {
        Bound value = output;
        for (PlanNode step : steps.reversed()) {
            if (step instanceof ProjectNode project && value instanceof Bound.Slot slot) {
                value = expressionOf(project, slot);
            }
        }
        return value instanceof Bound.Slot slot ? OptionalInt.of(scanned.positionOf(slot.id())) : OptionalInt.empty();
    }

    /** @param picked the wanted rows, numbered among those that pass the filters; null for all of these */
    Piece apply(int granule, List<Bound.Slot> outputs, int @Nullable [] picked) {
        return apply(granule, outputs, picked, false);
    }

    /** @param keepsCodes see {@link Evaluator#evaluateCoded} */
    Piece apply(int granule, List<Bound.Slot> outputs, int @Nullable [] picked, boolean keepsCodes) {
        int[] candidates = skips.whole().hasNoRow(granule) ? null : granules.candidates(granule);
        if (candidates == null ? skips.skips(granule) : candidates.length == 0) {
            return new Piece(List.of(), 0, 0);
        }
        long[] readBytes = {0};
        Evaluator stored = stored(granule, readBytes);
        int split = afterLastFilter();
        int afterFirst = Math.min(1, split);
        Evaluator first = through(candidates == null ? stored : RowSieve.pick(stored, candidates), 0, afterFirst);
        // A later filter may have chosen the candidates, so other rows may pass the first.
        if (candidates == null || first.rowCount() > 0) {
            skips.whole().note(granule, first.rowCount() > 0);
        }
        Evaluator passed = through(first, afterFirst, split);
        if (passed.rowCount() > 0) {
            granules.expect(granule, () -> columnsOf(outputs));
        }
        Evaluator rows = through(picked == null ? passed : RowSieve.pick(passed, picked), split, steps.size());
        List<Column> columns = new ArrayList<>();
        for (int c = 0; rows.rowCount() > 0 && c < outputs.size(); c++) {
            columns.add(keepsCodes ? rows.evaluateCoded(outputs.get(c)) : rows.evaluate(outputs.get(c)));
        }
        return new Piece(columns, rows.rowCount(), readBytes[0]);
    }

    /** All rows of a granule. The sizes of the columns that are read are added to {@code readBytes[0]}. */
    private Evaluator stored(int granule, long[] readBytes) {
        UnaryOperator<Column> counted = column -> {
            readBytes[0] += column.sizeBytes();
            return column;
        };
        return new Evaluator(new SlotValues(granules.rowCount(granule), slot -> {
            IntFunction<Column> measure = lengths.get(slot.id());
            return counted.apply(measure != null ? measure.apply(granule)
                    : granules.readCoded(granule, scanned.positionOf(slot.id())));
        }, (slot, rows) -> {
            IntFunction<Column> measure = lengths.get(slot.id());
            return counted.apply(measure != null ? measure.apply(granule).gather(rows, rows.length)
                    : granules.readRows(granule, scanned.positionOf(slot.id()), rows));
        }));
    }

    /** The scanned columns that the outputs are computed from. */
    private IntStream columnsOf(List<Bound.Slot> outputs) {
        Set<Bound.Slot> slots = new HashSet<>(outputs);
        for (PlanNode step : steps.reversed()) {
            if (step instanceof ProjectNode project) {
                slots = slotsIn(slots.stream().map(slot -> expressionOf(project, slot)).toList());
            }
        }
        return slots.stream().mapToInt(Bound.Slot::id).filter(id -> !lengths.containsKey(id)).map(scanned::positionOf);
    }

    /** Expressions share their branches, so each is visited once. */
    private static Set<Bound.Slot> slotsIn(List<Bound> expressions) {
        Set<Bound.Slot> slots = new HashSet<>();
        Set<Bound> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Deque<Bound> left = new ArrayDeque<>(expressions); !left.isEmpty();) {
            Bound next = left.pop();
            if (next instanceof Bound.Slot slot) {
                slots.add(slot);
            } else if (seen.add(next)) {
                left.addAll(next.children());
            }
        }
        return slots;
    }

    private Evaluator through(Evaluator input, int fromStep, int endStepExclusive) {
        Evaluator rows = input;
        for (int i = fromStep; i < endStepExclusive; i++) {
            Evaluator below = rows;
            rows = steps.get(i) instanceof ProjectNode project
                    ? new Evaluator(
                            new SlotValues(below.rowCount(), slot -> below.evaluateCoded(expressionOf(project, slot)),
                                    (slot, some) -> below.evaluateAt(expressionOf(project, slot), some)))
                    : RowSieve.where(below, ((FilterNode) steps.get(i)).condition());
        }
        return rows;
    }

    private static Bound expressionOf(ProjectNode project, Bound.Slot slot) {
        return project.expressions().get(project.layout().positionOf(slot.id()));
    }
}
