package io.millrace.backup.restore;

import io.millrace.backup.plan.PlanLine;
import io.millrace.backup.plan.RestorePlan;
import io.millrace.backup.plan.RestoredTable;
import io.millrace.catalog.definer.DefinerNeeds;
import io.millrace.catalog.definer.Definers;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.Renaming;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.database.table.DictionaryCheck;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.dictionary.DictionaryDefinition;
import io.millrace.database.table.dictionary.DictionaryRows;
import io.millrace.database.table.insert.InsertPlanner;
import io.millrace.database.table.mergetree.MergeTreeDefinition;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.ClusterTables;
import io.millrace.sql.table.FileTables;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Looks for what this cluster could not run: a macro or a named collection that it lacks, a host that it does not allow, a view that no
 * longer fits its tables. Opens nothing. Used once, by one thread.
 */
final class RunnableCheck implements TableResolver {
    private final LiveTables live;
    private final RestorePlan plan;
    private final Principal author;
    private final TableServices services;
    /** The tables that get a new definition. If a table is replaced by an identical one, the open table shows that it can run. */
    private final Set<QualifiedName> published;

    RunnableCheck(LiveTables live, TableServices present, RestorePlan plan, Principal author) {
        this.author = author;
        this.live = live;
        this.plan = plan;
        this.published = plan.tables()
                .stream()
                .filter(table -> table.isPublished()
                        && (!table.isSame() || plan.before().attached(table.name()).isEmpty()))
                .map(RestoredTable::name)
                .collect(Collectors.toSet());
        TableServices under = present.under(plan.after());
        this.services = new TableServices(
                under.server()
                        .withDictionaries(this)
                        .withDefiners(name -> live.principals().definer(name, plan.after().directory())),
                under.storage(), under.kafka());
    }

    List<PlanLine> lines() {
        List<PlanLine> lines = new ArrayList<>();
        plan.tables()
                .stream()
                .filter(RestoredTable::isPublished)
                .map(RestoredTable::entry)
                .forEach(entry -> checkDefiner(entry).ifPresent(lines::add));
        for (RestoredTable table : plan.tables()) {
            failure(() -> checkEngine(table)).ifPresent(e -> lines.add(PlanLine.refusal("table", table.name(), e.code(),
                    "Table " + table.name() + " could not run in this cluster: " + e.getMessage())));
        }
        plan.after()
                .tables()
                .filter(view -> view.kind() == TableKind.MATERIALIZED_VIEW && !view.isDetached())
                .forEach(view -> checkView(view).ifPresent(lines::add));
        failure(() -> new DictionaryCheck(services, this).run(plan.before(), plan.after())).ifPresent(
                e -> lines.add(PlanLine.refusal("dictionary", "", e.code(), String.valueOf(e.getMessage()))));
        return lines;
    }

    /** Definers are referenced by name, so a user who is created later under a missing name would get its views. */
    private Optional<PlanLine> checkDefiner(TableEntry entry) {
        return entry.definer().flatMap(name -> failure(() -> {
            Principal definer = services.server().definers().named(name);
            if (entry.kind() == TableKind.MATERIALIZED_VIEW) {
                DefinerNeeds.require(definer, entry, plan.after(), List.of());
            }
        }).map(e -> {
            if (e.code() == ErrorCode.UNKNOWN_USER) {
                return PlanLine.refusal("definer", entry.name(), e.code(), "The definer " + name + " of " + entry.name()
                        + " does not exist. Restore system.users and system.roles too, or create that user first");
            }
            // Such a view stops the inserts into its source, which only an operator may accept.
            String text = "View " + entry.name() + " cannot run until its definer has more rights. " + e.getMessage();
            return author.isUnrestricted() ? PlanLine.notice("definer", entry.name(), text)
                    : PlanLine.refusal("definer", entry.name(), e.code(), text);
        }));
    }

    private void checkEngine(RestoredTable table) {
        TableEntry entry = table.entry();
        if (table.isStaged() && entry.kind() == TableKind.MERGE_TREE) {
            var _ = MergeTreeDefinition.of(entry, services.storage().macros());
        } else if (table.isPublished() && !entry.isDetached()
                && Set.of(TableKind.KAFKA, TableKind.ICEBERG, TableKind.DICTIONARY, TableKind.REDIS)
                        .contains(entry.kind())) {
            live.newEngine(entry, services, this).check(plan.after(), false);
        }
    }

    /** Only a view that joins restored tables and others has never run as it would then. */
    private Optional<PlanLine> checkView(TableEntry view) {
        Set<QualifiedName> named = Renaming.namedBy(view);
        List<QualifiedName> ends = Stream.concat(ViewSources.of(view).stream(), view.target().stream()).toList();
        boolean isRestored = published.contains(view.name());
        boolean isNew = named.stream()
                .anyMatch(name -> plan.after().entry(name).isPresent() && published.contains(name) != isRestored);
        if (!isNew || ends.stream().anyMatch(name -> plan.after().attached(name).isEmpty())
                || (!isRestored && failureOf(view, plan.before(), live).isPresent())) {
            return Optional.empty();
        }
        // A table that is not open cannot be looked into, as by joinGet, so then the failure may be only this check's.
        boolean isSure = named.stream().allMatch(name -> ends.contains(name) || !published.contains(name));
        return failureOf(view, plan.after(), this).map(e -> isSure
                ? PlanLine.refusal("view", view.name(), ErrorCode.CANNOT_RESTORE_TABLE, "View " + view.name()
                        + " would not fit its tables after the RESTORE, and stop their inserts. Restore or drop it too, or leave it out. Cause: "
                        + e.getMessage())
                : PlanLine.notice("view", view.name(),
                        "View " + view.name() + " may not fit its tables after the RESTORE: " + e.getMessage()));
    }

    private Optional<UserException> failureOf(TableEntry view, Catalog catalog, TableResolver resolver) {
        InsertPlanner planner = new InsertPlanner(catalog, entry -> live.newEngine(entry, services, resolver), resolver,
                services.server().zone(), services.contexts(), services.server().definers()).forChecks();
        return failure(() -> {
            planner.checkColumns(view);
            planner.checkRows(view);
        }).filter(e -> !Definers.isRefusal(e)); // checkDefiner reports these
    }

    private static Optional<UserException> failure(Runnable check) {
        try {
            check.run();
            return Optional.empty();
        } catch (UserException e) {
            return Optional.of(e);
        }
    }

    @Override
    public Optional<TableSource> table(String database, String name) {
        QualifiedName full = QualifiedName.of(database, name);
        return !published.contains(full) ? live.table(database, name)
                : plan.after()
                        .attached(full)
                        .map(entry -> entry.kind() == TableKind.DICTIONARY
                                ? DictionaryRows.of(new DictionaryDefinition(entry), services.server(),
                                        services.storage(), this)
                                : live.newEngine(entry, services, this).withoutRows());
    }

    @Override
    public boolean databaseExists(String database) {
        return plan.after().database(database).isPresent() || live.databaseExists(database);
    }

    @Override
    public List<String> tableNames(String database) {
        return plan.after()
                .tables()
                .filter(each -> each.database().equals(database) && !each.isDetached())
                .map(each -> each.name().name())
                .toList();
    }

    @Override
    public List<String> databaseNames() {
        return List.copyOf(plan.after().databases().keySet());
    }

    @Override
    public FileTables files() {
        return live.files();
    }

    @Override
    public ClusterTables cluster(String function) {
        return live.cluster(function);
    }
}
