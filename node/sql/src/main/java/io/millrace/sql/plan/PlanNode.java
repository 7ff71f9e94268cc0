package io.millrace.sql.plan;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import java.util.List;
import java.util.stream.Stream;

/** A step of a query. Immutable; may be run any number of times. */
public sealed interface PlanNode
        permits UnaryNode, ExchangeNode, JoinNode, OuterRowsNode, PasteNode, RecursionNode, ScanNode, SetFilterNode,
        UnionNode,
        ValuesNode {
    /** What the operator's batches have. */
    Layout layout();

    /** The nodes below. */
    default List<PlanNode> inputs() {
        return List.of();
    }

    /** This node and all below it. */
    default Stream<PlanNode> steps() {
        return Stream.concat(Stream.of(this), inputs().stream().flatMap(PlanNode::steps));
    }

    /** What the node itself evaluates. */
    default List<Bound> expressions() {
        return List.of();
    }

    /**
     * The same step over other inputs; this node if they are the very same. A layout that begins with the inputs' slots follows them.
     *
     * @param others have the slots that the step reads
     */
    @SuppressWarnings("ReferenceEquality") // equals would walk all that is below
    default PlanNode withInputs(List<PlanNode> others) {
        List<PlanNode> present = inputs();
        int sameCount = 0;
        while (sameCount < present.size() && present.get(sameCount) == others.get(sameCount)) {
            sameCount++;
        }
        if (sameCount == present.size()) {
            return this;
        }
        PlanNode first = others.getFirst();
        return switch (this) {
            case AggregateNode n ->
                new AggregateNode(first, n.keys(), n.calls(), n.layout(), n.oneGroup(), n.enoughGroups());
            case ArrayJoinNode n -> new ArrayJoinNode(first, n.arrays(), layoutOver(others), n.keepEmpty());
            case BarrierNode n -> new BarrierNode(first, n.table());
            case FillNode n -> new FillNode(first, n.prefix(), n.keys(), n.axes(), n.interpolations());
            case FilterNode n -> new FilterNode(first, n.condition());
            case GroupingNode n -> new GroupingNode((AggregateNode) first, n.sets(), n.groupings(), n.keepsEmptySet(),
                    n.hasTotals(), n.having(), n.layout());
            case JoinNode n -> new JoinNode(first, others.getLast(), n.leftKeys(), n.rightKeys(), n.pairCondition(),
                    n.asof(), n.kind(), layoutOver(others));
            case LimitByNode n -> new LimitByNode(first, n.keys(), n.limit(), n.offset());
            case LimitNode n -> new LimitNode(first, n.limit(), n.offset());
            case PasteNode _ -> new PasteNode(first, others.getLast(), layoutOver(others));
            case ProjectNode n -> new ProjectNode(first, n.expressions(), n.layout());
            case RecursionNode n -> new RecursionNode(n.name(), first, others.getLast(), n.planner());
            case SetFilterNode n -> new SetFilterNode(first, others.getLast(), n.keepsMatched());
            case SettingsNode n -> new SettingsNode(first, n.settings(), n.definer());
            case SortNode n -> new SortNode(first, n.keys(), n.limit(), n.readsInOrder());
            case TiesNode n -> new TiesNode(first, n.keys(), n.limit(), n.offset());
            case UnionNode n -> new UnionNode(others, n.layout());
            case WindowNode n -> new WindowNode(first, n.partitionBy(), n.orderBy(), n.calls(), layoutOver(others));
            case ExchangeNode _,OuterRowsNode _,ScanNode _,ValuesNode _ -> this;
        };
    }

    /** The slots of other inputs, then those that this step adds to the slots of its own. */
    default Layout layoutOver(List<PlanNode> others) {
        int inherited = inputs().stream().mapToInt(input -> input.layout().size()).sum();
        return new Layout(Stream.concat(others.stream().flatMap(input -> input.layout().slots().stream()),
                layout().slots().stream().skip(inherited)).toList());
    }
}
