package io.millrace.sql.explain;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Columns;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Writes the expressions of a plan for people. Long ones are cut, since shared parts can make them of any size. */
final class BoundText {
    private static final int MAX_LENGTH = 400;

    private final FormatSettings settings;
    /** What the computed slots stand for. */
    private final Map<Bound, String> slots = new HashMap<>();

    /** @param nodes each before its inputs */
    BoundText(List<PlanNode> nodes, ZoneId zone) {
        this.settings = FormatSettings.defaults(zone);
        for (PlanNode node : nodes.reversed()) {
            if (node instanceof ProjectNode project) {
                name(project.layout(), project.expressions());
            } else if (node instanceof AggregateNode groups) {
                name(groups.layout(), groups.keys());
                groups.calls()
                        .forEach(call -> slots.put(call.slot(),
                                call.slot().name() + "(" + list(call.arguments()) + ")"));
            }
        }
    }

    private void name(Layout layout, List<Bound> values) {
        for (int i = 0; i < values.size(); i++) {
            slots.put(layout.slots().get(i), of(values.get(i)));
        }
    }

    String list(List<? extends Bound> expressions) {
        return expressions.stream().map(this::of).collect(Collectors.joining(", "));
    }

    String of(Bound expression) {
        StringBuilder out = new StringBuilder();
        write(expression, out);
        return out.length() > MAX_LENGTH ? out.substring(0, MAX_LENGTH) + "…" : out.toString();
    }

    private void write(Bound expression, StringBuilder out) {
        switch (expression) {
            case Bound.Slot slot -> out.append(slots.getOrDefault(slot, slot.name()));
            case Bound.Parameter parameter -> out.append('$').append(parameter.id());
            case Bound.Call call -> call(call.function().name(), call, out);
            case Bound.HigherOrder call -> call(call.name(), call, out);
            case Bound.Membership in -> call(in.negated() ? "notInSet" : "inSet", in, out);
            case Bound.Constant constant -> {
                ByteSink text = new ByteSink(16);
                constant.type().newWriter(settings).quoted(Columns.full(constant.value()), 0, text);
                out.append(text.copyString());
            }
        }
    }

    private void call(String name, Bound call, StringBuilder out) {
        out.append(name).append('(');
        List<Bound> arguments = call.children();
        for (int i = 0; i < arguments.size() && out.length() <= MAX_LENGTH; i++) {
            write(arguments.get(i), out.append(i == 0 ? "" : ", "));
        }
        out.append(')');
    }
}
