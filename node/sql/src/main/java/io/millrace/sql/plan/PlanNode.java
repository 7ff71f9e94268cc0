package io.millrace.sql.plan;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import java.util.List;
import java.util.stream.Stream;

/** A step of a query. Immutable; may be run any number of times. */
public sealed interface PlanNode
        permits UnaryNode, JoinNode, OuterRowsNode, PasteNode, RecursionNode, ScanNode, SetFilterNode, UnionNode,
        ValuesNode {
    /** What the operator's batches have. */
    Layout layout();

    /** The nodes below. */
    List<PlanNode> inputs();

    /** This node and all below it. */
    default Stream<PlanNode> steps() {
        return Stream.concat(Stream.of(this), inputs().stream().flatMap(PlanNode::steps));
    }

    /** What the node itself evaluates. */
    default List<Bound> expressions() {
        return List.of();
    }
}
