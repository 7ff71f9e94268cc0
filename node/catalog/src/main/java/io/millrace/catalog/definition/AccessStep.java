package io.millrace.catalog.definition;

import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.RowPolicy;
import io.millrace.catalog.access.change.AccessChange;
import io.millrace.sql.analysis.binding.DictionaryCalls;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The pure step of the catalog for an access statement. It has no effects: no table is opened anew for a change of rights. */
public final class AccessStep {
    private AccessStep() {}

    /** @throws UserException when the statement is invalid; the catalog stays as it was */
    public static CatalogStep apply(Catalog catalog, AccessChange change) {
        Directory next = change.apply(catalog.directory());
        requireDefinersOfViews(catalog, next);
        requireDefinersOfPolicies(catalog, next);
        return new CatalogStep(catalog.with(next), List.of());
    }

    /**
     * Refuses to drop the definer of a view or dictionary.
     * Detached and staged definitions count. Dropped ones do not: UNDROP checks the definer anew, and the right to act as it.
     *
     * @throws UserException HAVE_DEPENDENT_OBJECTS (630) if a definer would be gone, or another user of that name
     */
    private static void requireDefinersOfViews(Catalog catalog, Directory next) {
        Stream.concat(catalog.tables(), catalog.stagedTables())
                .forEach(stored -> stored.definer()
                        .flatMap(catalog.directory().users()::get)
                        .filter(user -> next.users()
                                .get(user.name())
                                .filter(now -> now.id().equals(user.id()))
                                .isEmpty())
                        .ifPresent(user -> {
                            throw new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS,
                                    "User " + SqlText.quotedIdentifier(user.name())
                                            + " cannot be dropped, replaced or renamed: it is the definer of "
                                            + stored.name()
                                            + ". Drop that first, or give it another with ALTER TABLE " + stored.name()
                                            + " MODIFY DEFINER = name");
                        }));
    }

    /**
     * Refuses to drop the definer of a row policy. A policy that this misses locks its table once its definer is gone.
     *
     * @throws UserException HAVE_DEPENDENT_OBJECTS (630) if such a user would be gone
     */
    private static void requireDefinersOfPolicies(Catalog catalog, Directory next) {
        next.policies()
                .unordered()
                .filter(policy -> policy.definer().userIn(next).isEmpty()
                        && policy.definer().userIn(catalog.directory()).isPresent() && needsDefiner(policy, catalog))
                .min(Comparator.comparing(RowPolicy::fullName))
                .ifPresent(policy -> {
                    throw new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS,
                            "User " + SqlText.quotedIdentifier(policy.definer().title(catalog.directory()))
                                    + " cannot be dropped or replaced: it is the definer of the row policy "
                                    + policy.fullName() + ", which reads other tables. Drop that first, or let another"
                                    + " user write its condition with ALTER ROW POLICY ... USING");
                });
    }

    private static boolean needsDefiner(RowPolicy policy, Catalog catalog) {
        return SyntaxTrees.any(policy.condition().stream().toList(), node -> switch (node) {
            case FromItem.Table _,FromItem.Function _ -> true;
            case Expression.FunctionCall call -> DictionaryCalls.isOne(call.name()) || call.name().startsWith("joinGet")
                    || (call.name().matches("(?i)(global)?(not)?(null)?in(IgnoreSet)?") && call.arguments().size() == 2
                            && call.arguments().getLast().withoutAlias() instanceof Expression.Identifier set
                            && isTable(set.parts(), policy.database(), catalog));
            case Expression.Identifier _ -> catalog.tables()
                    .anyMatch(table -> table.database().equals(policy.database())
                            && (policy.table().isEmpty() || table.name().name().equals(policy.table()))
                            && hasColumnsOfOthers(table));
            default -> false;
        });
    }

    private static boolean isTable(List<String> name, String database, Catalog catalog) {
        return name.size() > 1 || catalog.entry(QualifiedName.of(database, name.getFirst())).isPresent();
    }

    private static boolean hasColumnsOfOthers(TableEntry table) {
        return table.kind() == TableKind.MERGE || TableArguments.destination(table).isPresent()
                || (table.target().isPresent() && table.innerTable().isEmpty());
    }
}
