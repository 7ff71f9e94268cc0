package io.millrace.sql.access;

import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * On whose behalf a statement, a view or a task runs. No query is without one. Immutable.
 *
 * @param chosenRoles    by SET ROLE; empty for the default roles
 * @param readOnlyReason why it may change nothing, in words for the user; empty if it may
 */
public record Principal(Identity identity, Optional<Set<String>> chosenRoles, Rights rights,
        Optional<String> readOnlyReason) {
    /** The principal of the node's own work, and of stored definitions that have no definer. */
    public static final Principal NODE = of(new Identity.Node()).with(Rights.ALL);

    public Principal {
        chosenRoles = chosenRoles.map(Set::copyOf);
    }

    /** The principal right after login. It may do nothing until it is resolved against a catalog. */
    public static Principal of(Identity identity) {
        return new Principal(identity, Optional.empty(), Rights.NONE, Optional.empty());
    }

    /** An unrestricted user of the configuration who manages access. */
    public static Principal of(String user) {
        return of(Identity.Configured.unrestricted(user, true)).with(Rights.ALL);
    }

    /** What {@link #encode} has made. It may do nothing until it is resolved, unless it is the node. */
    public static Principal decode(String text) {
        return PrincipalText.decode(text);
    }

    /** For another node: all but the rights. */
    public String encode() {
        return PrincipalText.encode(this);
    }

    public Principal with(Rights resolved) {
        return new Principal(identity, chosenRoles, resolved, readOnlyReason);
    }

    /** It may do nothing until it is resolved again. */
    public Principal choosing(Optional<Set<String>> roles) {
        return new Principal(identity, roles, Rights.NONE, readOnlyReason);
    }

    /** The same user, who may only read. Nothing lifts that again. */
    public Principal readOnly(String reason) {
        return new Principal(identity, chosenRoles, rights, Optional.of(reason));
    }

    /** For a read that the node makes on its behalf, and has checked in another way. Other nodes do not learn of it. */
    public Principal alsoReading(String database, String table) {
        return with(new Rights(rights.grants().grant(Privilege.SELECT, GrantTarget.table(database, table), false),
                rights.rowFilters(), rights.currentRoles(), rights.enabledRoles(), rights.defaultRoles(),
                rights.adminRoles(), rights.profile()));
    }

    public String user() {
        return identity.name();
    }

    public boolean isNode() {
        return identity instanceof Identity.Node;
    }

    /** Whether it is the node, or a user of the configuration without a list of grants. */
    public boolean isUnrestricted() {
        return isNode() || (identity instanceof Identity.Configured user && user.isUnrestricted());
    }

    public boolean isReadOnly() {
        return readOnlyReason.isPresent();
    }

    /** Looks only at the grants; {@link #requireWrite} is a separate check. */
    public boolean may(Need need) {
        return rights.grants().allows(need.privilege(), need.target());
    }

    public boolean maySee(String database) {
        return may(new Need(Privilege.SHOW_DATABASES, GrantTarget.database(database)));
    }

    public boolean maySee(String database, String table) {
        return may(new Need(Privilege.SHOW_TABLES, GrantTarget.table(database, table)));
    }

    public boolean maySee(String database, String table, String column) {
        return may(new Need(Privilege.SHOW_COLUMNS, GrantTarget.column(database, table, column)));
    }

    public Optional<RowFilter> rowFilter(String database, String table) {
        return DeadLetterFilter.narrow(rights.rowFilters().of(database, table), rights.grants(), database, table);
    }

    /** Whether it may read every column and every row. */
    public boolean seesWhole(String database, String table) {
        return may(new Need(Privilege.SELECT, GrantTarget.table(database, table)))
                && rowFilter(database, table).isEmpty();
    }

    /** @throws UserException READONLY (164) */
    public void requireWrite() {
        if (readOnlyReason.isPresent()) {
            throw new UserException(ErrorCode.READONLY,
                    "Cannot execute query in readonly mode: " + readOnlyReason.get());
        }
    }

    /** @throws UserException ACCESS_DENIED (497) */
    public void require(Need need) {
        if (!may(need)) {
            throw denial(need.text());
        }
    }

    /** @throws UserException ACCESS_DENIED (497), naming the columns that it lacks */
    public void requireColumns(Privilege privilege, String database, String table, Collection<String> columns) {
        GrantTarget whole = GrantTarget.table(database, table);
        if (may(new Need(privilege, whole))) {
            return;
        }
        // A user with no grant on any column must not learn the column names.
        if (!rights.grants().hasAnyIn(privilege, whole)) {
            throw denial(new Need(privilege, whole).text());
        }
        String missing = columns.stream()
                .distinct()
                .filter(column -> !may(new Need(privilege, GrantTarget.column(database, table, column))))
                .map(SqlText::identifier)
                .collect(Collectors.joining(", "));
        if (!missing.isEmpty()) {
            throw denial(privilege.text() + "(" + missing + ") ON " + whole.text());
        }
    }

    /** @throws UserException ACCESS_DENIED (497) unless it {@link #seesWhole} */
    public void requireWhole(String database, String table) {
        require(new Need(Privilege.SELECT, GrantTarget.table(database, table)));
        requireUnfiltered(database, table);
    }

    /** @throws UserException ACCESS_DENIED (497) if a row policy hides rows from it */
    public void requireUnfiltered(String database, String table) {
        if (rowFilter(database, table).isPresent()) {
            throw new UserException(ErrorCode.ACCESS_DENIED,
                    user() + ": Not enough privileges. This query takes all rows of "
                            + GrantTarget.table(database, table).text() + ", and a row policy limits the user to some");
        }
    }

    /** @param grant what would stand between GRANT and TO */
    public UserException denial(String grant) {
        return new UserException(ErrorCode.ACCESS_DENIED,
                user() + ": Not enough privileges. To execute this query, it's necessary to have the grant " + grant);
    }
}
