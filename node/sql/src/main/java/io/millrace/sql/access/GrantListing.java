package io.millrace.sql.access;

import io.millrace.sql.syntax.AccessStatement;
import io.millrace.sql.syntax.AccessStatement.GrantElement;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.Privilege.Level;
import io.millrace.sql.syntax.RoleSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Grants in the order and the words of ClickHouse's SHOW GRANTS. Pure. */
public final class GrantListing {
    /** On one target, each kind of privilege has a statement of its own. GLOBAL stands for all that is not on a bare name. */
    private static final List<Level> KINDS = List.of(Level.GLOBAL, Level.SOURCE, Level.TABLE_ENGINE, Level.DEFINER,
            Level.USER_NAME, Level.NAMED_COLLECTION);

    private GrantListing() {}

    /** As {@link Grants#lines}, each of one kind. On one target the grants come first; its grants and revokes never share a privilege. */
    public static List<GrantLine> lines(Grants grants) {
        return grants.lines()
                .stream()
                .flatMap(line -> KINDS.stream()
                        .map(kind -> new GrantLine(line.isRevoke(), line.withOption(),
                                line.privileges().stream().filter(each -> kind(each) == kind).toList(), line.target())))
                .filter(line -> !line.privileges().isEmpty())
                .sorted(Comparator.comparing((GrantLine line) -> TargetPaths.of(line.target()))
                        .thenComparing(GrantLine::isRevoke)
                        .thenComparing(GrantLine::withOption))
                .toList();
    }

    /** The statements that, run in order, give these grants to a user who has none. */
    public static List<AccessStatement> statements(Grants grants, String grantee) {
        List<AccessStatement> statements = new ArrayList<>();
        List<GrantLine> run = new ArrayList<>();
        for (GrantLine line : lines(grants)) {
            if (!run.isEmpty() && !head(line).equals(head(run.getFirst()))) {
                statements.add(statement(run, grantee));
                run.clear();
            }
            run.add(line);
        }
        if (!run.isEmpty()) {
            statements.add(statement(run, grantee));
        }
        return statements;
    }

    private static Level kind(Privilege privilege) {
        return privilege == Privilege.NAMED_COLLECTION_ADMIN ? Level.NAMED_COLLECTION
                : privilege.level().isNamed() ? privilege.level() : Level.GLOBAL;
    }

    /** What the lines of one statement have in common: they differ only in their columns. */
    private static List<Object> head(GrantLine line) {
        return List.of(line.isRevoke(), line.withOption(), kind(line.privileges().getFirst()), line.target().text());
    }

    private static AccessStatement statement(List<GrantLine> run, String grantee) {
        GrantLine first = run.getFirst();
        List<GrantElement> elements = elements(run);
        RoleSet to = RoleSet.of(List.of(grantee));
        return first.isRevoke() ? new AccessStatement.RevokePrivileges(null, first.withOption(), elements, to)
                : new AccessStatement.GrantPrivileges(null, elements, false, to, first.withOption(), false);
    }

    private static List<GrantElement> elements(List<GrantLine> run) {
        GrantLine first = run.getFirst();
        if (first.privileges().equals(List.of(Privilege.READ, Privilege.WRITE))) {
            Privilege source = first.target().names().isEmpty() ? Privilege.SOURCES
                    : Privilege.named(first.target().names().getFirst()).orElseThrow();
            return List.of(new GrantElement(source, GrantTarget.ALL, false));
        }
        Map<Privilege, List<GrantElement>> byPrivilege = run.stream()
                .flatMap(line -> line.privileges().stream().map(each -> new GrantElement(each, line.target(), false)))
                .collect(Collectors.groupingBy(GrantElement::privilege, LinkedHashMap::new, Collectors.toList()));
        // Of the lines that begin with the same column, the one with more columns comes first.
        return byPrivilege.values()
                .stream()
                .sorted(Comparator.comparing((List<GrantElement> same) -> TargetPaths.of(same.getFirst().target()))
                        .thenComparingInt(same -> -same.size()))
                .flatMap(List::stream)
                .toList();
    }
}
