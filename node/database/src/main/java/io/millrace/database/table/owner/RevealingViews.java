package io.millrace.database.table.owner;

import io.millrace.catalog.access.AccessConfig;
import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.Principals;
import io.millrace.catalog.definer.Definers;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.system.ShardWarning;
import io.millrace.sql.access.Identity;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.values.error.UserException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rows of {@code system.warnings} about views through which a user or role can read what the grants or row policies of a table hide
 * from it. They are computed when somebody asks, and at most once for each catalog. Any thread.
 */
public final class RevealingViews {
    private static final String FORMAT = "View {} shows values of {} that grants or row policies hide from {}. If that is not meant, run {}";
    private static final int MAX_NAMED = 5;
    /** No grant names this table, so it has what was granted on its whole database. */
    private static final String ANY_TABLE = "\uffff";

    private final PresentOwners owners;
    private final Principals principals;
    private volatile @Nullable Found last;

    private record Found(CatalogOwners owners, AccessConfig config, List<ShardWarning> warnings) {}

    public RevealingViews(PresentOwners owners, Principals principals) {
        this.owners = owners;
        this.principals = principals;
    }

    @SuppressWarnings("ReferenceEquality") // both stay the same objects until they change
    public List<ShardWarning> warnings() {
        CatalogOwners now = owners.present();
        AccessConfig config = principals.config();
        Found found = last;
        if (found == null || found.owners() != now || found.config() != config) {
            List<Principal> readers = readers(now.catalog().directory(), config);
            found = new Found(now, config, readers.isEmpty() ? List.of()
                    : now.catalog().tables().flatMap(view -> warningsOf(view, readers, now)).toList());
            last = found;
        }
        return found.warnings();
    }

    /** Each user with its default roles, and each role by itself, unless nothing is hidden from it. */
    private List<Principal> readers(Directory directory, AccessConfig config) {
        Stream<Identity> identities = Stream.<Stream<? extends Identity>> of(
                directory.roles()
                        .values()
                        .map(role -> new Identity.Token(role.name(), Set.of(role.name()), Instant.MAX)),
                directory.users().values().map(user -> new Identity.Stored(user.id(), user.name())),
                config.users().values().stream()).flatMap(each -> each);
        return identities.map(Principal::of)
                .map(principals.under(directory)::resolve)
                .filter(reader -> !reader.seesEverything())
                .toList();
    }

    private Stream<ShardWarning> warningsOf(TableEntry view, List<Principal> readers, CatalogOwners now) {
        if (!view.kind().isView() || !view.hasOwnRights() || view.isDetached() || view.innerTable().isPresent()) {
            return Stream.empty();
        }
        Principal definer;
        try {
            definer = ((Definers) principals::definer).of(view);
        } catch (UserException e) {
            return Stream.empty(); // a view whose definer is missing lends nothing
        }
        Catalog catalog = now.catalog();
        boolean isPlain = view.target().isEmpty();
        Set<QualifiedName> lent = isPlain ? now.readBy(view)
                : CatalogOwners.closure(view.target().stream(),
                        name -> catalog.entry(name).flatMap(TableEntry::target).stream());
        Predicate<String> isUsed = isPlain ? columnsUsedBy(view) : _ -> true;
        List<Principal> ofView = readers.stream()
                .filter(reader -> reader.mayAnyIn(Privilege.SELECT, GrantTarget.table(view.name())))
                .toList();
        return lent.stream()
                .flatMap(name -> catalog.entry(name).stream())
                .filter(table -> isPlain || definer.seesAllOf(List.of(table.name())))
                .flatMap(table -> warningOf(view, table, isUsed, definer, ofView).stream());
    }

    /** It errs towards too many: the query is not analyzed, so each name in it counts, and {@code *} stands for all. */
    private static Predicate<String> columnsUsedBy(TableEntry view) {
        List<Record> nodes = SyntaxTrees.nodes(view.query().orElseThrow()).toList();
        if (nodes.stream()
                .anyMatch(node -> node instanceof Expression.Asterisk || node instanceof Expression.ColumnsMatching)) {
            return _ -> true;
        }
        return nodes.stream()
                .flatMap(node -> node instanceof Expression.Identifier name
                        ? Stream.concat(name.parts().stream(), Stream.of(name.joined()))
                        : Stream.empty())
                .collect(Collectors.toSet())::contains;
    }

    private static Optional<ShardWarning> warningOf(TableEntry view, TableEntry table, Predicate<String> isUsed,
            Principal definer, List<Principal> readers) {
        List<String> names = new ArrayList<>();
        List<String> statements = new ArrayList<>();
        for (Principal reader : readers) {
            revealed(view, table, isUsed, definer, reader).ifPresent(privilege -> {
                names.add(reader.user());
                statements.add("REVOKE " + privilege + " ON " + SqlText.name(view.name()) + " FROM "
                        + SqlText.identifier(reader.user()));
            });
        }
        if (names.isEmpty()) {
            return Optional.empty();
        }
        int count = Math.min(names.size(), MAX_NAMED);
        return Optional.of(ShardWarning.of(FORMAT, view.name(), table.name(),
                String.join(", ", names.subList(0, count))
                        + (names.size() > count ? " and " + (names.size() - count) + " more" : ""),
                String.join("; ", statements.subList(0, count))
                        + (view.target().isEmpty() ? ", or give the view SQL SECURITY INVOKER" : "")));
    }

    /** The privilege on the view that shows the reader hidden values of the table, if there is one. */
    private static Optional<String> revealed(TableEntry view, TableEntry table, Predicate<String> isUsed,
            Principal definer, Principal reader) {
        if (reader.seesAllOf(List.of(table.name()))) {
            return Optional.empty();
        }
        if (!reader.mayAnyIn(Privilege.SELECT, GrantTarget.table(table.name()))) {
            // To grant a view by its name in place of its table is what definers are for.
            return Optional.of("SELECT")
                    .filter(_ -> mayRead(reader, GrantTarget.table(view.database(), ANY_TABLE))
                            || mayRead(reader, GrantTarget.table(table.database(), ANY_TABLE)));
        }
        // The policies of a target hold through its materialized view. A plain view has those of its definer.
        if (view.target().isEmpty() && reader.rowFilters(view.name()).isEmpty()
                && !reader.rowFilters(table.name()).isEmpty() && !reader.user().equals(definer.user())) {
            return Optional.of("SELECT");
        }
        String columns = table.columns()
                .stream()
                .map(CatalogColumn::name)
                .filter(column -> isUsed.test(column) && !mayRead(reader, columnOf(table, column))
                        && mayRead(reader, columnOf(view, column)) && mayRead(definer, columnOf(table, column)))
                .map(SqlText::identifier)
                .collect(Collectors.joining(", "));
        // A plain view can give a column another name, so only revoking all of it is sure to help.
        return Optional.of(view.target().isEmpty() ? "SELECT" : "SELECT(" + columns + ")")
                .filter(_ -> !columns.isEmpty());
    }

    private static GrantTarget columnOf(TableEntry table, String column) {
        return GrantTarget.column(table.database(), table.name().name(), column);
    }

    private static boolean mayRead(Principal reader, GrantTarget target) {
        return reader.may(new Need(Privilege.SELECT, target));
    }
}
