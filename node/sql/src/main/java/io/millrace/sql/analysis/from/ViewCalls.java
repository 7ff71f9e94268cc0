package io.millrace.sql.analysis.from;

import io.millrace.sql.analysis.binding.ExpressionBinder;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.PlannedQuery;
import io.millrace.sql.analysis.scope.QueryLine;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.table.TableSource;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Optional;

/** Views with parameters: {@code FROM name(parameter = value, …)}. */
record ViewCalls(ExpressionBinder binder) {
    /** Empty if there is no such view. */
    Optional<PlannedQuery> plan(String database, Expression.FunctionCall call) {
        Analyzer analyzer = binder.scope().analyzer();
        Optional<TableSource> view = analyzer.tables().open(QualifiedName.of(database, call.name()));
        return view.flatMap(TableSource::viewQuery)
                .filter(Query::hasParameters)
                .map(query -> {
                    SelectScope scope = new SelectScope(analyzer, null, null);
                    call.arguments().forEach(argument -> define(call.name(), argument, scope));
                    return analyzer.planView(query, view.flatMap(TableSource::definer), scope);
                });
    }

    private void define(String view, Expression argument, SelectScope scope) {
        if (!(argument instanceof Expression.FunctionCall pair && pair.isPair()
                && pair.arguments().getFirst() instanceof Expression.Identifier name
                && binder.bind(pair.arguments().getLast()) instanceof Bound.Constant value)) {
            throw new UserException(ErrorCode.UNKNOWN_QUERY_PARAMETER,
                    "View " + view + " takes arguments of the form name = constant, not " + QueryLine.of(argument));
        }
        scope.defineViewArgument(name.joined(), value);
    }
}
