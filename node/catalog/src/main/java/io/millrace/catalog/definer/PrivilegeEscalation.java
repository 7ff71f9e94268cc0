package io.millrace.catalog.definer;

import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.PolicyDefiner;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.CatalogStep.Effect;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.sql.access.Identity;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.UserException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Keeps the author of a statement from making a view, dictionary or row policy do, with the rights of another, what the author may not. Pure. */
public final class PrivilegeEscalation {
    private static final Need AS_NODE = Need.global(Privilege.ALLOW_SQL_SECURITY_NONE);

    private PrivilegeEscalation() {}

    /** @throws UserException ACCESS_DENIED (497) */
    public static void check(Principal author, CatalogStep step) {
        if (author.isUnrestricted()) {
            return;
        }
        for (Effect effect : step.effects()) {
            switch (effect) {
                case Effect.Appeared(TableEntry table) -> {
                    requireMayActAs(author, table);
                    checkName(author, table, step.next());
                }
                case Effect.Altered(TableEntry before, TableEntry after) -> {
                    if (!behaviourOf(before).equals(behaviourOf(after))) {
                        requireMayActAs(author, after);
                        if (after.runsAsReader()) {
                            checkName(author, after, step.next());
                        }
                    }
                }
                case Effect.Renamed(_, TableEntry after) -> {
                    // A dictionary looks for its source in its own database.
                    if (after.kind() == TableKind.DICTIONARY) {
                        requireMayActAs(author, after);
                    }
                    checkName(author, after, step.next());
                }
                case Effect.Detached _,Effect.Dropped _ -> {
                    // a dropped or detached definition runs nothing
                }
            }
        }
    }

    /** @throws UserException ACCESS_DENIED (497) if it runs with rights that the author may not use */
    public static void requireMayActAs(Principal author, TableEntry stored) {
        if (stored.hasOwnRights()) {
            requireMayActAs(author, stored.definer());
        }
    }

    /** @param definer empty for the node */
    public static void requireMayActAs(Principal author, Optional<String> definer) {
        lacked(author, definer).ifPresent(author::require);
    }

    private static Optional<Need> lacked(Principal author, Optional<String> definer) {
        boolean isAuthor = definer.equals(Optional.of(author.user())) && !(author.identity() instanceof Identity.Token);
        return Optional.of(definer.map(name -> new Need(Privilege.SET_DEFINER, GrantTarget.named(name)))
                .orElse(AS_NODE))
                .filter(need -> !isAuthor && !author.isUnrestricted() && !author.may(need));
    }

    private static Optional<Need> lacked(Principal author, PolicyDefiner definer, Directory directory) {
        return switch (definer) {
            case PolicyDefiner.Node _ -> lacked(author, Optional.empty());
            case PolicyDefiner.Stored _ ->
                definer.userIn(directory).flatMap(user -> lacked(author, Optional.of(user.name())));
            case PolicyDefiner.Configured(String name) -> lacked(author, Optional.of(name));
            case PolicyDefiner.Token _ -> Optional.empty(); // a token's user has no rights that a policy could use
        };
    }

    private static List<Object> behaviourOf(TableEntry table) {
        return List.of(table.query(), table.refresh(), table.security(),
                table.kind().isView() ? table.columns() : List.of());
    }

    /** Checks a table that forwards to others: a definition that uses its name would reach tables of the author's choice. */
    private static void checkName(Principal author, TableEntry table, Catalog catalog) {
        if (!standsForOthers(table, catalog)) {
            return;
        }
        List<Map.Entry<TableEntry, ReachedNames>> others = catalog.tables()
                .filter(each -> !each.uuid().equals(table.uuid())
                        && (each.hasOwnRights() || standsForOthers(each, catalog)))
                .map(each -> Map.entry(each, ReachedNames.of(each)))
                .toList();
        Set<QualifiedName> reached = new HashSet<>(Set.of(table.name()));
        Deque<QualifiedName> open = new ArrayDeque<>(reached);
        while (!open.isEmpty()) {
            QualifiedName name = open.removeFirst();
            for (Map.Entry<TableEntry, ReachedNames> other : others) {
                TableEntry user = other.getKey();
                if (!other.getValue().mayInclude(name)) {
                    continue;
                }
                if (user.hasOwnRights()) {
                    lacked(author, user.definer()).ifPresent(need -> {
                        throw denial(author, need, table,
                                author.maySee(user.database(), user.name().name()) ? user.name().toString()
                                        : "a view or dictionary");
                    });
                }
                if (standsForOthers(user, catalog) && reached.add(user.name())) {
                    open.add(user.name());
                }
            }
        }
        Directory directory = catalog.directory();
        directory.policies()
                .values()
                .flatMap(policy -> lacked(author, policy.definer(), directory)
                        .filter(_ -> policy.condition()
                                .map(condition -> ReachedNames.of(condition, policy.database()))
                                .filter(names -> reached.stream().anyMatch(names::mayInclude))
                                .isPresent())
                        .stream())
                .findFirst()
                .ifPresent(need -> {
                    throw denial(author, need, table, "a row policy");
                });
    }

    private static UserException denial(Principal author, Need need, TableEntry table, String user) {
        return author.denial(need.text() + ": " + table.name() + " stands for other tables, and " + user
                + " would use it with rights that are not the user's");
    }

    private static boolean standsForOthers(TableEntry table, Catalog catalog) {
        if (table.innerTable().isPresent()) {
            return table.innerTable()
                    .flatMap(catalog::entry)
                    .filter(inner -> standsForOthers(inner, catalog))
                    .isPresent();
        }
        return table.runsAsReader() || table.kind() == TableKind.MERGE || table.passesTo().isPresent();
    }
}
