package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlParserGrammar.ProjectionBodyContext;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Query;
import io.millrace.values.error.UserException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The definition of a projection. The grammar takes any query there. Stateless. */
final class ProjectionReader {

    private ProjectionReader() {}

    static DdlStatement.ProjectionDefinition read(ProjectionBodyContext context, TreeReader tree) {
        String name = TreeReader.identifier(context.identifier());
        if (context.INDEX() != null || context.SETTINGS() != null) {
            throw SyntaxErrors.notSupported("PROJECTION with " + (context.INDEX() != null ? "INDEX" : "SETTINGS"));
        }
        if (!(tree.queries().union(context.selectUnion()) instanceof Query.Select written)) {
            throw refusal(name);
        }
        Query.GroupBy groupBy = written.groupBy() == null ? null
                : new Query.GroupBy(Query.GroupBy.Kind.PLAIN, written.groupBy().keys(), false);
        List<Expression> orderBy = written.orderBy().stream().map(Query.OrderBy::expression).toList();
        List<Query.OrderBy> ascending = orderBy.stream().map(key -> new Query.OrderBy(key, false, null, null)).toList();
        if (!written.equals(select(written, groupBy, ascending))) {
            throw refusal(name);
        }
        return new DdlStatement.ProjectionDefinition(name, select(written, groupBy, List.of()),
                orderBy.size() == 1 && orderBy.getFirst() instanceof Expression.TupleExpression tuple
                        && tuple.elements().size() > 1 ? tuple.elements() : orderBy);
    }

    private static Query.Select select(Query.Select written, Query.@Nullable GroupBy groupBy,
            List<Query.OrderBy> orderBy) {
        return new Query.Select(written.with(), false, written.columns(), null, null, written.where(), groupBy, null,
                orderBy, null, null, null, List.of());
    }

    private static UserException refusal(String name) {
        return SyntaxErrors.because("projection " + name
                + " may have only WITH, SELECT, WHERE, and a plain GROUP BY or an ascending ORDER BY");
    }
}
