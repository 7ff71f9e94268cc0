package io.millrace.sql.parser;

import io.millrace.sql.access.Grants;
import io.millrace.sql.syntax.AccessStatement;
import io.millrace.sql.syntax.AccessStatement.GrantElement;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.RoleSet;
import io.millrace.sql.syntax.Statement;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.antlr.v4.runtime.Token;
import org.jspecify.annotations.Nullable;

/** Reads GRANT, REVOKE and CHECK GRANT. Owned by one parse. */
record GrantReader(AccessCursor in) {

    /** Null if the text begins like none of them. */
    @Nullable
    Statement read() {
        if (in.take("CHECK GRANT")) {
            return new Statement.CheckGrant(fitting(elements()));
        }
        return in.take("GRANT") ? grant() : in.take("REVOKE") ? revoke() : null;
    }

    private Statement grant() {
        String cluster = in.cluster(null);
        boolean isOfCurrentGrants = in.take("CURRENT GRANTS");
        List<GrantElement> elements = isOfCurrentGrants ? currentGrants()
                : seesPrivileges() ? fitting(elements()) : List.of();
        List<String> roles = elements.isEmpty() ? in.roles().names() : List.of();
        cluster = in.cluster(cluster);
        in.expect("TO");
        RoleSet to = in.members();
        cluster = in.cluster(cluster);
        boolean replaces = in.take("WITH REPLACE OPTION");
        boolean withOption = in.take(elements.isEmpty() ? "WITH ADMIN OPTION" : "WITH GRANT OPTION");
        replaces = replaces || in.take("WITH REPLACE OPTION");
        cluster = in.cluster(cluster);
        return elements.isEmpty() ? new AccessStatement.GrantRoles(cluster, roles, to, withOption, replaces)
                : new AccessStatement.GrantPrivileges(cluster, elements, isOfCurrentGrants, to, withOption, replaces);
    }

    private Statement revoke() {
        String cluster = in.cluster(null);
        boolean isOfPrivileges = seesPrivileges();
        boolean isOnlyOption = in.take(isOfPrivileges ? "GRANT OPTION FOR" : "ADMIN OPTION FOR");
        List<GrantElement> elements = isOfPrivileges ? elements() : List.of();
        RoleSet roles = isOfPrivileges ? RoleSet.NONE : in.roles("ALL");
        cluster = in.cluster(cluster);
        in.expect("FROM");
        RoleSet from = in.members("ALL");
        cluster = in.cluster(cluster);
        return isOfPrivileges ? new AccessStatement.RevokePrivileges(cluster, isOnlyOption, elements, from)
                : new AccessStatement.RevokeRoles(cluster, isOnlyOption, roles, from);
    }

    /** Any word may name a role, so only a target or columns tell privileges from roles. */
    private boolean seesPrivileges() {
        for (int i = 1; in.peek(i).getType() != Token.EOF && !in.seesAny(i, "TO", "FROM"); i++) {
            if (in.seesAny(i, "ON", "(")) {
                return !(in.sees(i, "ON CLUSTER") && in.isName(i + 2) && in.seesAny(i + 3, "TO", "FROM"));
            }
        }
        return false;
    }

    private List<GrantElement> currentGrants() {
        if (in.take("ON")) {
            return on(List.of(new Written(Privilege.ALL, List.of())));
        }
        in.expect("(");
        List<GrantElement> elements = fitting(elements());
        in.expect(")");
        return elements;
    }

    private List<GrantElement> elements() {
        return in.list(() -> {
            List<Written> privileges = in.list(this::privilege);
            in.expect("ON");
            return on(privileges);
        }).stream().flatMap(List::stream).distinct().toList();
    }

    /** @param columns empty for the whole target */
    private record Written(Privilege privilege, List<String> columns) {
        boolean isOnBareName() {
            return new GrantElement(privilege, GrantTarget.ALL, false).isOnBareName();
        }
    }

    private Written privilege() {
        List<String> words = new ArrayList<>();
        while (in.isWord(0) && !in.seesAny(0, "ON", "TO", "FROM")) {
            words.add(in.next());
        }
        if (words.isEmpty()) {
            throw in.failure("privilege");
        }
        String text = String.join(" ", words);
        Privilege privilege = Privilege.named(text)
                .orElseThrow(() -> SyntaxErrors.because("unknown privilege " + text));
        if (!in.take("(")) {
            return new Written(privilege, List.of());
        }
        List<String> columns = in.list(in::dottedName);
        in.expect(")");
        return new Written(privilege, columns);
    }

    /** Reads what stands after ON. */
    private List<GrantElement> on(List<Written> privileges) {
        if (in.take("* . *")) {
            return elements(privileges, GrantTarget.ALL, false);
        }
        String first = in.take("*") ? null : in.name();
        boolean isPrefix = first != null && in.take("*");
        if (first != null && in.take(isPrefix ? ". *" : ".")) {
            GrantTarget target = isPrefix || in.take("*") ? GrantTarget.database(first)
                    : GrantTarget.table(first, in.name());
            return elements(privileges, prefix(target, isPrefix || (target.names().size() > 1 && in.take("*"))), false);
        }
        if (privileges.stream().noneMatch(Written::isOnBareName)) {
            return elements(privileges,
                    first == null ? GrantTarget.database("") : prefix(GrantTarget.table("", first), isPrefix), true);
        }
        if (!privileges.stream().allMatch(Written::isOnBareName)) {
            throw new UserException(ErrorCode.INVALID_GRANT, "Privileges on a table and privileges on a named "
                    + "collection, user, engine or source cannot share one ON");
        }
        if (first != null && privileges.stream().anyMatch(each -> each.privilege().level() == Privilege.Level.SOURCE)) {
            return elements(privileges, source(isPrefix ? first + "*" : first), false);
        }
        return elements(privileges, first == null ? GrantTarget.ALL : prefix(GrantTarget.named(first), isPrefix),
                false);
    }

    private static GrantTarget prefix(GrantTarget target, boolean isPrefix) {
        return isPrefix ? target.asPrefix() : target;
    }

    private GrantTarget source(String name) {
        if (in.sees(0, "(")) {
            throw SyntaxErrors.notSupported("A grant on a source with a pattern of URLs");
        }
        return Privilege.named(name.replace('_', ' '))
                .filter(source -> source.level() == Privilege.Level.SOURCE_NAME)
                .map(source -> source == Privilege.SOURCES ? GrantTarget.ALL : GrantTarget.named(source.text()))
                .orElseThrow(() -> SyntaxErrors.because("unknown source " + name));
    }

    private static List<GrantElement> elements(List<Written> privileges, GrantTarget target,
            boolean isInCurrentDatabase) {
        return privileges.stream().flatMap(each -> {
            if (!each.columns().isEmpty() && (target.names().size() != 2 || target.isPrefix())) {
                throw SyntaxErrors.because("the columns of " + each.privilege().text() + " need one table after ON");
            }
            Stream<GrantTarget> targets = each.columns().isEmpty() ? Stream.of(target)
                    : each.columns()
                            .stream()
                            .map(column -> GrantTarget.column(target.names().getFirst(), target.names().get(1),
                                    column));
            return targets.map(one -> new GrantElement(each.privilege(), one, isInCurrentDatabase));
        }).toList();
    }

    /** To revoke what cannot have been granted is harmless, so REVOKE does not ask. */
    private static List<GrantElement> fitting(List<GrantElement> elements) {
        for (GrantElement element : elements) {
            GrantTarget target = element.target();
            if (!Grants.fits(element.privilege(), target)) {
                String level = target.isNamed() ? "this name"
                        : "the " + List.of("global", "database", "table", "column").get(target.names().size())
                                + " level";
                throw new UserException(ErrorCode.INVALID_GRANT,
                        element.privilege().text() + " cannot be granted on " + level);
            }
        }
        return elements;
    }
}
