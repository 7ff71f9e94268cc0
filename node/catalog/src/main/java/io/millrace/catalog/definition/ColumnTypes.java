package io.millrace.catalog.definition;

import io.millrace.sql.syntax.DdlStatement.ColumnDefinition;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.TypeName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;

/** Type inference by the SQL engine, for columns without a declared type. */
public interface ColumnTypes {
    /** The columns that a query answers. */
    List<ColumnDefinition> ofQuery(Query query);

    /**
     * The type of an expression over columns that have one.
     *
     * @throws UserException UNKNOWN_IDENTIFIER (47) when it reads a column that is not there
     */
    default TypeName ofExpression(Expression expression, List<ColumnDefinition> columns) {
        throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Every column needs a type here");
    }
}
