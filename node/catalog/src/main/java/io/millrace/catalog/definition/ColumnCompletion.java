package io.millrace.catalog.definition;

import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement.ColumnDefinition;
import io.millrace.sql.syntax.DdlStatement.DefaultKind;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.TypeName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Gives columns their types: a column without one takes that of its expression, and every type gets the name that ClickHouse has
 * for it. Used by one thread, once.
 */
final class ColumnCompletion {
    private final ColumnTypes types;
    private final List<ColumnDefinition> known;

    /** @param others columns that the expressions may read besides, complete */
    ColumnCompletion(ColumnTypes types, List<ColumnDefinition> others) {
        this.types = types;
        this.known = new ArrayList<>(others);
    }

    /** @throws UserException when no type can be told */
    List<ColumnDefinition> complete(List<ColumnDefinition> written) {
        List<Optional<ColumnDefinition>> complete = new ArrayList<>();
        for (ColumnDefinition column : written) {
            complete.add(column.type() == null ? Optional.empty() : Optional.of(known(column)));
        }
        // Each after those that its expression reads.
        boolean isMoving = true;
        while (isMoving) {
            isMoving = false;
            for (int i = 0; i < written.size(); i++) {
                if (complete.get(i).isEmpty()) {
                    boolean isLast = complete.stream().filter(Optional::isEmpty).count() == 1;
                    complete.set(i, typed(written.get(i), isLast));
                    isMoving |= complete.get(i).isPresent();
                }
            }
        }
        for (int i = 0; i < written.size(); i++) {
            if (complete.get(i).isEmpty()) {
                throw new UserException(ErrorCode.CYCLIC_ALIASES, "Column " + written.get(i).name()
                        + " has no type, and its expression depends on others that have none");
            }
        }
        return complete.stream().map(Optional::orElseThrow).toList();
    }

    private Optional<ColumnDefinition> typed(ColumnDefinition column, boolean isLast) {
        Expression expression = column.defaultExpression();
        if (expression == null) {
            if (column.defaultKind() == DefaultKind.EPHEMERAL) {
                return Optional.of(known(withType(column, TypeName.of("String"))));
            }
            throw new UserException(ErrorCode.SYNTAX_ERROR,
                    "Syntax error: column " + column.name() + " has neither a type nor a default expression");
        }
        try {
            return Optional.of(known(withType(column, types.ofExpression(expression, known))));
        } catch (UserException e) {
            if (e.code() == ErrorCode.UNKNOWN_IDENTIFIER && !isLast) {
                return Optional.empty(); // reads a column whose type is still to be found
            }
            throw e;
        }
    }

    private ColumnDefinition known(ColumnDefinition column) {
        ColumnDefinition canonical = withType(column, SqlParser.parseType(TableEntries.typeOf(column).text()));
        known.add(canonical);
        return canonical;
    }

    private static ColumnDefinition withType(ColumnDefinition c, TypeName type) {
        return new ColumnDefinition(c.name(), type, null, c.defaultKind(), c.defaultExpression(), c.comment(),
                c.codecs(), c.ttl());
    }
}
