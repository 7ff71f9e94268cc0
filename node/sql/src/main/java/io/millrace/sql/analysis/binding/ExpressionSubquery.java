package io.millrace.sql.analysis.binding;

import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.OuterValues;
import io.millrace.sql.analysis.scope.PlannedQuery;
import io.millrace.sql.analysis.scope.QueryLine;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.Literals;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.function.FunctionDefinition;
import io.millrace.sql.function.Trait;
import io.millrace.sql.operator.SubqueryRuns;
import io.millrace.sql.plan.LimitByNode;
import io.millrace.sql.plan.LimitNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.plan.SortNode;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Query;
import io.millrace.values.error.UserException;
import io.millrace.values.type.TypeTraits;
import java.util.List;
import java.util.Set;

/**
 * A subquery in an expression, which may read values of the query around it. If it does, it becomes a function of these values, and
 * so may stand wherever a function may. Used once.
 */
public final class ExpressionSubquery {
    private final ExpressionBinder binder;
    private final Analyzer analyzer;
    private final Query query;
    private final OuterValues outerValues;
    private final SelectScope inside;
    private final PlannedQuery planned;

    ExpressionSubquery(ExpressionBinder binder, Query query) {
        this.binder = binder;
        this.analyzer = binder.scope().analyzer();
        this.query = query;
        this.outerValues = new OuterValues(analyzer, binder.identifiers()::findAnywhere);
        this.inside = binder.scope().forSubquery(outerValues);
        this.planned = analyzer.plan(query, inside);
    }

    /** It can run by itself unless it {@linkplain #isCorrelated is correlated}. */
    PlannedQuery planned() {
        return planned;
    }

    boolean isCorrelated() {
        return planned.node()
                .steps()
                .flatMap(step -> step.expressions().stream())
                .anyMatch(expression -> Parts.any(expression, inside::isOuterValue));
    }

    Bound exists() {
        return call("exists", rowsOnly(planned.node()), Literals.of(Literal.IntegerLiteral.of(1)), false);
    }

    /** Without the last steps, which cannot change whether there are rows. So {@code SELECT *} holds no columns. */
    private static PlanNode rowsOnly(PlanNode plan) {
        return switch (plan) {
            case ProjectNode node -> rowsOnly(node.input());
            case SortNode node -> rowsOnly(node.input());
            case LimitNode node when node.limit() > 0 && node.offset() == 0 -> rowsOnly(node.input());
            case LimitByNode node when node.limit() > 0 && node.offset() == 0 -> rowsOnly(node.input());
            case SettingsNode node -> node.withInput(rowsOnly(node.input()));
            default -> plan;
        };
    }

    Bound scalar() {
        if (planned.outputs().size() > 1) {
            throw refusal("with several columns; put them into a tuple");
        }
        Bound.Slot output = planned.outputs().getFirst();
        return call("subquery", planned.node(), analyzer.cast(output, TypeTraits.asNullable(output.type())), true);
    }

    private Bound call(String name, PlanNode plan, Bound value, boolean isScalar) {
        if (!binder.scope().isOfSelect()) {
            throw refusal("outside a SELECT");
        }
        analyzer.noteCorrelatedSubquery();
        Decorrelation joined = new Decorrelation(binder, plan, inside::isOuterValue, this::refusal);
        Bound.Slot number = joined.outerRows().rowNumber();
        PlanNode answers = new ProjectNode(joined.plan(), List.of(number, value),
                new Layout(List.of(number, analyzer.newSlot(value.type(), name))));
        SubqueryRuns runs = new SubqueryRuns(analyzer.optimize(answers).plan(), joined.outerRows(), isScalar,
                analyzer.context());
        analyzer.context().stayOnOneThread();
        if (analyzer.isMaterializedView()) {
            // A view learns from the scans which columns of its source it needs.
            runs.load();
        }
        // Two calls with the same arguments are the same only with the same query.
        String fullName = name + binder.scope().numberOf(query) + "(" + QueryLine.of(query) + ")";
        FunctionDefinition function = new FunctionDefinition(fullName, Set.of(Trait.MAY_THROW), (_, _) -> {
            throw refusal("over a key that group_by_use_nulls makes Nullable");
        });
        return new Bound.Call(function,
                joined.arguments().stream().map(argument -> argument.replace(outerValues::valueOf)).toList(),
                value.type(), runs);
    }

    /** @param what completes "a correlated subquery …" */
    UserException refusal(String what) {
        return ExpressionBinder.notSupported("a correlated subquery " + what + ". In scope " + QueryLine.of(query));
    }
}
