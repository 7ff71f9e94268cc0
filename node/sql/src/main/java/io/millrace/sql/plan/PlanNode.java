package io.millrace.sql.plan;

import io.millrace.sql.expression.Layout;
import java.util.List;

/** A step of a query. Immutable; may be run any number of times. */
public sealed interface PlanNode
        permits UnaryNode, JoinNode, PasteNode, RecursionNode, ScanNode, SetFilterNode, UnionNode, ValuesNode {
    /** What the operator's batches have. */
    Layout layout();

    /** The nodes below. */
    List<PlanNode> inputs();
}
