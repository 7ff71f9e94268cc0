package io.millrace.sql.table;

import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import java.util.Objects;
import java.util.Optional;

/**
 * The arguments of the engine Merge and of the table function {@code merge}.
 *
 * @param database a name, a constant string, or {@code REGEXP(constant string)}
 * @param tables a constant regular expression for the names of tables
 */
public record TablePattern(Expression database, Expression tables) {
    /** Matches only this table, whose name has its database. */
    public static TablePattern of(QualifiedName table) {
        return new TablePattern(new Literal.StringLiteral(Objects.requireNonNull(table.database())),
                new Literal.StringLiteral("^" + table.name().replaceAll("\\p{Punct}", "\\\\$0") + "$"));
    }

    /** The argument of {@code REGEXP(…)}; empty if the database is written in another way. */
    public static Optional<Expression> regexpOf(Expression database) {
        return database instanceof Expression.FunctionCall call && call.name().equals("REGEXP")
                && call.arguments().size() == 1 ? Optional.of(call.arguments().getFirst()) : Optional.empty();
    }
}
