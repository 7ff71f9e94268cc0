package io.millrace.catalog.definition;

import io.millrace.sql.analysis.binding.DictionaryCalls;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The dictionaries that the columns and constraints of a table look into. Pure. */
public final class DictionaryUses {
    private DictionaryUses() {}

    /** @param tree an expression, or any other part of a statement */
    public static boolean areIn(@Nullable Object tree) {
        return SyntaxTrees.any(tree, DictionaryUses::isLookup);
    }

    /** Also for a detached table, which must be able to come back. */
    public static boolean includes(TableEntry table, QualifiedName dictionary) {
        return SyntaxTrees.any(table.elements(), node -> isLookup(node)
                && nameIn((Expression.FunctionCall) node)
                        .filter((dictionary.database() + "." + dictionary.name())::equals)
                        .isPresent());
    }

    /**
     * Writes the session's database into the name of each dictionary.
     *
     * @param part of a statement, with columns or constraints below it
     * @throws UserException BAD_ARGUMENTS (36) for a name that is computed: nobody could tell which dictionary must stay
     */
    static <T> T qualify(T part, String database) {
        return !areIn(part) ? part : SyntaxTrees.replaceBelow(part, Expression.FunctionCall.class, call -> {
            Expression.FunctionCall inner = qualify(call, database);
            if (!isLookup(inner)) {
                return inner;
            }
            Expression.FunctionCall qualified = TableArguments.qualify(inner, database, Set.of());
            if (nameIn(qualified).filter(name -> name.contains(".")).isEmpty()) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "In a table's definition, write the name of the dictionary as a string: "
                                + SqlText.format(call));
            }
            return qualified;
        });
    }

    /** The dictionary of a {@code dictGet}, or the table of a {@code joinGet}. Empty if its name is computed. */
    public static Optional<QualifiedName> lookedInto(Expression.FunctionCall lookup, String database) {
        return nameIn(TableArguments.qualify(lookup, database, Set.of())).map(name -> name.split("\\.", 2))
                .filter(parts -> parts.length == 2 && !parts[0].isEmpty() && !parts[1].isEmpty())
                .map(parts -> QualifiedName.of(parts[0], parts[1]));
    }

    private static boolean isLookup(Record node) {
        return node instanceof Expression.FunctionCall call && DictionaryCalls.isOne(call.name())
                && !call.arguments().isEmpty();
    }

    private static Optional<String> nameIn(Expression.FunctionCall lookup) {
        return lookup.arguments().getFirst() instanceof Expression.Identifier name ? Optional.of(name.joined())
                : text(lookup.arguments().getFirst());
    }

    /** {@code currentDatabase() || '.name'} has become a concatenation of literals. */
    private static Optional<String> text(Expression written) {
        return switch (written) {
            case Literal.StringLiteral literal -> Optional.of(literal.value());
            case Expression.FunctionCall call when call.name().equals("concat") -> call.arguments()
                    .stream()
                    .map(DictionaryUses::text)
                    .reduce(Optional.of(""), (left, right) -> left.flatMap(start -> right.map(start::concat)));
            default -> Optional.empty();
        };
    }
}
