package io.millrace.sql.fragment;

import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.AggregateOrigin;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.CallOrigin;
import io.millrace.sql.expression.ChangedCalls;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.function.Argument;
import io.millrace.sql.function.Trait;
import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.ArrayJoinNode;
import io.millrace.sql.plan.BarrierNode;
import io.millrace.sql.plan.ExchangeNode;
import io.millrace.sql.plan.FillNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.GroupingNode;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.plan.LimitByNode;
import io.millrace.sql.plan.LimitNode;
import io.millrace.sql.plan.OuterRowsNode;
import io.millrace.sql.plan.PasteNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.RecursionNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.plan.SetFilterNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.plan.SortNode;
import io.millrace.sql.plan.TiesNode;
import io.millrace.sql.plan.UnionNode;
import io.millrace.sql.plan.ValuesNode;
import io.millrace.sql.plan.WindowNode;
import io.millrace.sql.table.TableSpread;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.DataType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Which steps and expressions may be in a fragment. Owned by one thread. */
public final class Portability {
    /** The limit for a constant or a set. A larger one stays on the initiator, so that a fragment fits into a message. */
    private static final long MAX_VALUE_BYTES = 32 << 20;
    /** Volatile functions that do not look at other rows, or at how these are cut into batches. */
    private static final Pattern OF_ONE_ROW = Pattern
            .compile("rand.*|generateU.*|materialize|sleep.*|arrayShuffle|arrayRandomSample");

    private final Map<String, Boolean> types = new HashMap<>();
    private boolean hasOlderNode;

    /** From now on, allows only what all nodes of these shards compute as this node does. */
    public void restrictTo(TableSpread shards) {
        hasOlderNode = hasOlderNode || shards.hasOlderNode();
    }

    public boolean allows(Bound expression) {
        return !Parts.any(expression, part -> !allowsPart(part));
    }

    public boolean allows(AggregateCall call) {
        return allows(call.function()) && call.arguments().stream().allMatch(this::allows);
    }

    /** Does not check the step's inputs. */
    public boolean allows(PlanNode step) {
        return obstacleIn(step).isEmpty();
    }

    /** What keeps a step from a fragment, in words for the user. */
    public Optional<String> obstacleIn(PlanNode step) {
        Optional<String> ofKind = Optional.ofNullable(switch (step) {
            case SettingsNode node -> node.definer().isPresent() ? "a view with a definer" : null;
            case ScanNode _,BarrierNode _,FilterNode _,ProjectNode _,ArrayJoinNode _,SortNode _,LimitNode _,LimitByNode _,JoinNode _,UnionNode _ ->
                null;
            case AggregateNode node -> node.calls()
                    .stream()
                    .filter(call -> !allows(call.function()))
                    .findFirst()
                    .map(call -> "function " + call.slot().name())
                    .orElse(null);
            case ValuesNode node -> node.layout().size() == 0 && node.batches().size() == 1
                    && node.batches().getFirst().rowCount() == 1 ? null : "rows that only this node has";
            case GroupingNode _ -> "ROLLUP, CUBE, GROUPING SETS or WITH TOTALS";
            case WindowNode _ -> "a window function";
            case FillNode _ -> "WITH FILL";
            case TiesNode _ -> "WITH TIES";
            case PasteNode _ -> "PASTE JOIN";
            case SetFilterNode _ -> "INTERSECT or EXCEPT";
            case RecursionNode _ -> "WITH RECURSIVE";
            case OuterRowsNode _ -> "a column of the outer query";
            case ExchangeNode _ -> "a Distributed table";
        });
        List<Bound> parts = new ArrayList<>();
        Parts.each(step.expressions(), parts::add);
        parts.addAll(step.layout().slots());
        return ofKind.or(() -> parts.stream().filter(part -> !allowsPart(part)).findFirst().map(this::inWords));
    }

    private String inWords(Bound part) {
        return switch (part) {
            case Bound.Call call ->
                "function " + call.function().name() + (isChanged(call) ? " until all nodes are upgraded" : "");
            case Bound.Membership _ -> "a large set after IN";
            default -> "a value of type " + part.type().text();
        };
    }

    private boolean isChanged(Bound part) {
        return hasOlderNode && ChangedCalls.isOne(part);
    }

    private boolean allowsPart(Bound part) {
        return allows(part.declaredType()) && !isChanged(part) && switch (part) {
            case Bound.Slot _,Bound.Parameter _,Bound.HigherOrder _ -> true;
            case Bound.Constant constant -> constant.value().sizeBytes() <= MAX_VALUE_BYTES;
            case Bound.Membership in -> in.set().types().stream().allMatch(this::allows)
                    && IntStream.range(0, in.values().size())
                            .mapToLong(i -> in.set().values(i).sizeBytes())
                            .sum() <= MAX_VALUE_BYTES;
            case Bound.Call call -> switch (call.origin()) {
                case null -> false;
                case CallOrigin.OnShard _ -> true;
                case CallOrigin.Converted(DataType from) -> allows(from);
                case CallOrigin.BuiltIn origin -> allowsAll(origin.arguments())
                        && (!call.function().has(Trait.VOLATILE)
                                || OF_ONE_ROW.matcher(call.function().name()).matches());
            };
        };
    }

    private boolean allows(AggregateFunction function) {
        return allows(function.declaredType()) && switch (function.origin()) {
            case null -> false;
            case AggregateOrigin.StatesOf(AggregateFunction whole) -> allows(whole);
            case AggregateOrigin.Called called ->
                allowsAll(called.parameters()) && called.types().stream().allMatch(this::allows);
        };
    }

    private boolean allowsAll(List<Argument> arguments) {
        return arguments.stream().allMatch(argument -> allows(argument.type()));
    }

    /** A type travels as its name, and some that only functions make have none that can be read. */
    private boolean allows(DataType type) {
        return types.computeIfAbsent(type.text(), text -> {
            try {
                return DataTypes.parseDeclared(text).equals(type);
            } catch (UserException _) {
                return false;
            }
        });
    }
}
