package io.millrace.sql.access;

import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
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
                rights.adminRoles(), rights.profile(), rights.ownership()));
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
        return holds(need.privilege(), need.target(), rights.grants()::allows);
    }

    /** Whether it has the privilege on anything in the target, such as one column of a table. */
    public boolean mayAnyIn(Privilege privilege, GrantTarget target) {
        return holds(privilege, target, rights.grants()::hasAnyIn);
    }

    /** Asks the grants about the target, and about the same in the tables that it belongs to. */
    private boolean holds(Privilege privilege, GrantTarget target, BiPredicate<Privilege, GrantTarget> isGranted) {
        if (!isGranted.test(privilege, target)) {
            return false;
        }
        List<String> names = target.names();
        if (names.size() < 2 || !isName(names.getFirst(), names.get(1)) || (names.size() == 2 && target.isPrefix())) {
            return true;
        }
        Ownership.Owners owners = ownersOf(QualifiedName.of(names.getFirst(), names.get(1)));
        for (QualifiedName owner : owners.alike()) {
            List<String> there = new ArrayList<>(GrantTarget.table(owner).names());
            target.column().ifPresent(there::add);
            if (!isGranted.test(privilege, new GrantTarget(there, false, target.isPrefix()))) {
                return false;
            }
        }
        for (QualifiedName owner : owners.whole()) {
            boolean isAllowed = switch (privilege) {
                case SELECT ->
                    rights.grants().allows(privilege, GrantTarget.table(owner)) && policiesOf(owner).isEmpty();
                case SHOW_TABLES, SHOW_COLUMNS ->
                    rights.grants().allows(Privilege.SHOW_TABLES, GrantTarget.table(owner));
                default -> true;
            };
            if (!isAllowed) {
                return false;
            }
        }
        return true;
    }

    /** The system tables also ask about temporary tables, which have no database, and about names that are absent. */
    private static boolean isName(String database, String table) {
        return !database.isEmpty() && !table.isEmpty();
    }

    private Ownership.Owners ownersOf(QualifiedName table) {
        Ownership.Owners owners = rights.ownership().of(table);
        return owners.exemptUser().filter(user()::equals).isPresent() ? Ownership.Owners.NONE : owners;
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

    /** All of {@link #rowFilters} as one. */
    public Optional<RowFilter> rowFilter(String database, String table) {
        return !isName(database, table) ? rights.rowFilters().of(database, table)
                : rowFilters(QualifiedName.of(database, table)).values().stream().reduce(RowFilter::and);
    }

    /** The filters of the rows of a table, each under the name of the table that it was written for: that one, or an owner of it. */
    public Map<QualifiedName, RowFilter> rowFilters(QualifiedName table) {
        Ownership.Owners owners = ownersOf(table);
        Map<QualifiedName, RowFilter> filters = new LinkedHashMap<>();
        policiesOf(table).ifPresent(filter -> filters.put(table, filter));
        owners.alike().forEach(owner -> policiesOf(owner).ifPresent(filter -> filters.put(owner, filter)));
        if (owners.whole().stream().anyMatch(owner -> policiesOf(owner).isPresent())) {
            filters.put(table, RowFilter.of(Literal.IntegerLiteral.of(0), NODE));
        }
        return filters;
    }

    private Optional<RowFilter> policiesOf(QualifiedName table) {
        String database = Objects.requireNonNull(table.database());
        return DeadLetterFilter.narrow(rights.rowFilters().of(database, table.name()), rights.grants(), database,
                table.name());
    }

    /** Whether it may read every column and every row. */
    public boolean seesWhole(String database, String table) {
        return may(new Need(Privilege.SELECT, GrantTarget.table(database, table)))
                && rowFilter(database, table).isEmpty();
    }

    /** Whether it {@link #seesWhole} of each of these tables. */
    public boolean seesAllOf(Collection<QualifiedName> tables) {
        return tables.stream().allMatch(table -> seesWhole(Objects.requireNonNull(table.database()), table.name()));
    }

    /** Whether it may read all that an error of the background work of a table, view or dictionary can quote. */
    public boolean seesErrorsOf(String database, String table) {
        return seesWhole(database, table) && seesAllOf(rights.ownership().quotedBy(QualifiedName.of(database, table)));
    }

    /** Whether it may read a text that can quote any table. An unrestricted user may, whatever row policies name it. */
    public boolean seesEverything() {
        return isUnrestricted() || (may(Need.global(Privilege.SELECT)) && !rights.rowFilters().mayHideRows());
    }

    /** The sentence that stands in for an error which may quote hidden values. */
    public String withheldReason(String systemTable) {
        return "The details can quote values that " + user()
                + " may not read. A user who may read them finds the details in system."
                + systemTable;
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
        if (!mayAnyIn(privilege, whole)) {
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
