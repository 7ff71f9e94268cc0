package io.millrace.catalog.access;

import io.millrace.coordination.codec.Stored;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.SqlText;
import java.util.Optional;
import java.util.UUID;

/**
 * Which rows of a table its users see.
 *
 * @param table     empty for all tables of the database
 * @param condition a policy without one counts for nothing
 */
@Stored("ROW_POLICY")
public record RowPolicy(UUID id, String name, String database, String table, boolean isRestrictive,
        Optional<Expression> condition, PolicyDefiner definer, NameSet to) implements AccessEntity {

    public static GrantTarget target(String database, String table) {
        return table.isEmpty() ? GrantTarget.database(database) : GrantTarget.table(database, table);
    }

    public static String fullName(String name, GrantTarget target) {
        return SqlText.identifier(name) + " ON " + target.text();
    }

    public GrantTarget target() {
        return target(database, table);
    }

    /** As in a statement: {@code p ON db.t}. */
    @Override
    public String fullName() {
        return fullName(name, target());
    }

    public RowPolicy with(NameSet next) {
        return new RowPolicy(id, name, database, table, isRestrictive, condition, definer, next);
    }

    public RowPolicy with(PolicyDefiner next) {
        return new RowPolicy(id, name, database, table, isRestrictive, condition, next, to);
    }
}
