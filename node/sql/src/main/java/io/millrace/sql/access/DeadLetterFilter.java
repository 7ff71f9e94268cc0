package io.millrace.sql.access;

import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Privilege;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The dead letters of all Kafka tables lie in one table, and READ DEAD LETTERS decides row by row who sees them. It is a row filter, so it
 * holds for every way of reading. Pure.
 */
final class DeadLetterFilter {
    private static final List<String> NAME_COLUMNS = List.of("database", "table");
    private static final Expression NO = Literal.IntegerLiteral.of(0);
    private static final Expression YES = Literal.IntegerLiteral.of(1);

    private DeadLetterFilter() {}

    /** A user who may read some dead letters gets SELECT on their table. An existing grant of some columns stays as it is. */
    static Grants withSelect(Grants grants) {
        GrantTarget queue = GrantTarget.table("system", "dead_letter_queue");
        return !grants.hasAnyIn(Privilege.SELECT, queue)
                && grants.hasAnyIn(Privilege.READ_DEAD_LETTERS, GrantTarget.ALL)
                        ? grants.grant(Privilege.SELECT, queue, false)
                        : grants;
    }

    /** @param ofPolicies what row policies leave of the same table */
    static Optional<RowFilter> narrow(Optional<RowFilter> ofPolicies, Grants grants, String database, String table) {
        if (!database.equals("system") || !table.startsWith("dead_letter_")
                || grants.has(Privilege.READ_DEAD_LETTERS, GrantTarget.ALL)) {
            return ofPolicies;
        }
        // A row of dead_letter_replays does not say whose letter it is about.
        RowFilter granted = RowFilter.of(table.equals("dead_letter_queue") ? condition(grants) : NO, Principal.NODE);
        return Optional.of(ofPolicies.map(granted::and).orElse(granted));
    }

    /** The condition uses names, not the catalog's tables, because dead letters outlive their table. The narrowest target decides. */
    private static Expression condition(Grants grants) {
        Grants only = grants.intersect(Grants.NONE.grant(Privilege.READ_DEAD_LETTERS, GrantTarget.ALL, false));
        List<Expression> branches = new ArrayList<>();
        for (GrantLine line : only.lines().reversed()) {
            branches.add(covers(line.target()));
            branches.add(line.isRevoke() ? NO : YES);
        }
        branches.add(NO);
        return branches.size() == 1 ? NO : Expression.FunctionCall.of("multiIf", branches);
    }

    private static Expression covers(GrantTarget target) {
        List<Expression> terms = new ArrayList<>();
        for (int i = 0; i < target.names().size(); i++) {
            boolean isPrefix = target.isPrefix() && i == target.names().size() - 1;
            terms.add(Expression.FunctionCall.of(isPrefix ? "startsWith" : "equals",
                    Expression.Identifier.of(NAME_COLUMNS.get(i)), new Literal.StringLiteral(target.names().get(i))));
        }
        return terms.isEmpty() ? YES : terms.size() == 1 ? terms.getFirst() : Expression.FunctionCall.of("and", terms);
    }
}
