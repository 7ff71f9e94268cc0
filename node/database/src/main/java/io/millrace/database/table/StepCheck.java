package io.millrace.database.table;

import io.millrace.catalog.deadletter.DeadLetterTables;
import io.millrace.catalog.deadletter.ViewErrorMode;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.CatalogStep.Effect;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.TtlClauses;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.database.system.StorageNames;
import io.millrace.database.table.definition.Constraints;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.dictionary.DictionaryDefinition;
import io.millrace.database.table.distributed.DistributedRules;
import io.millrace.database.table.distributed.RefreshShare;
import io.millrace.database.table.engine.KafkaEngine;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.insert.InsertPlanner;
import io.millrace.database.table.mergetree.MergeTreeDefinition;
import io.millrace.database.table.ttl.TableTtl;
import io.millrace.ingest.block.ErrorPolicy;
import io.millrace.ingest.settings.ErrorMode;
import io.millrace.sql.analysis.scope.InnerSettings;
import io.millrace.sql.settings.KnownSettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.ViewSecurity;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks, before a statement is logged, that the tables which it creates or changes could run. */
record StepCheck(TableServices services, CheckedTables tables) {
    void run(Catalog before, CatalogStep step) {
        new DictionaryCheck(services, tables).run(before, step.next());
        InsertPlanner planner = new InsertPlanner(step.next(), this::engineOf, tables, services.server().zone(),
                services.contexts(), services.server().definers()).forChecks();
        for (Effect effect : step.effects()) {
            DeadLetterTables.check(effect);
            switch (effect) {
                case Effect.Appeared e -> {
                    checkSecurity(e.table(), planner);
                    checkTable(e.table(), step.next(), before.earlier(e.table()), planner);
                    checkQuery(e.table(), before, step.next(), planner);
                }
                case Effect.Altered e -> {
                    boolean runsOtherwise = !e.after().query().equals(e.before().query())
                            || !e.after().security().equals(e.before().security());
                    if (runsOtherwise) {
                        checkSecurity(e.after(), planner);
                    }
                    checkTable(e.after(), step.next(), Optional.of(e.before()), planner);
                    if (runsOtherwise) {
                        requireNoneNewlyIgnored(e.before(), e.after());
                        checkQuery(e.after(), before, step.next(), planner);
                    }
                    new AlterCheck(e.before(), e.after(), services, tables).run(before, step.next(),
                            tables.engine(e.after().uuid()).orElse(null));
                }
                case Effect.Detached _,Effect.Dropped _,Effect.Renamed _ -> {
                    // Always possible. The step has checked the names.
                }
            }
        }
        // ATTACH and UNDROP must accept tables that were defined when there was only one shard.
        if (step.effects()
                .stream()
                .anyMatch(effect -> effect instanceof Effect.Appeared e && before.earlier(e.table()).isEmpty())
                && !services.storage().isOneShard()) {
            new DistributedRules(step.next(), services.contexts()).requireNoNewScattering(before);
        }
    }

    boolean needsDeadLetters(CatalogStep step) {
        return step.effects()
                .stream()
                .anyMatch(effect -> (effect instanceof Effect.Appeared appeared && writesLetters(appeared.table()))
                        || (effect instanceof Effect.Altered altered && writesLetters(altered.after())));
    }

    private boolean writesLetters(TableEntry table) {
        return engineOf(table) instanceof KafkaEngine kafka
                ? kafka.settings().errorMode() == ErrorMode.DEAD_LETTER_QUEUE
                : table.kind() == TableKind.MATERIALIZED_VIEW
                        && table.query().flatMap(ViewErrorMode::of).equals(Optional.of(ErrorPolicy.DEAD_LETTER_QUEUE));
    }

    private void checkTable(TableEntry entry, Catalog after, Optional<TableEntry> before, InsertPlanner planner) {
        engineOf(entry).check(after, before.isEmpty());
        new Constraints(entry, services.contexts());
        // Only a new TTL: a wrong one that an early release stored must not block ATTACH or ALTER.
        if (entry.kind().has(TableKind.Feature.PARTS)
                && before.map(TtlClauses::of).filter(TtlClauses.of(entry)::equals).isEmpty()) {
            new TableTtl(entry, MergeTreeDefinition.of(entry, services.storage().macros()), services.contexts());
        }
        if (!entry.storage().ttl().isEmpty()) {
            new StorageNames(entry, services.storage().policies()).check(before);
        }
        if (ViewSources.of(entry).filter(DeadLetterTables::includes).isPresent()
                && entry.query().flatMap(ViewErrorMode::of).isPresent()) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "An error mode is not supported for a view that reads dead letters");
        }
        if (entry.refresh().isPresent()) {
            RefreshCheck.run(entry, after, before);
            var _ = services.storage().topologies().known().map(topology -> RefreshShare.of(entry, after, topology));
        }
        // A materialized view must fit its source and its target, which may be made by the same statement.
        ViewSources.of(entry)
                .filter(source -> !source.equals(ViewSources.QUERY_LOG))
                .ifPresent(source -> planner.plan(after.require(source)));
    }

    /** First, so that a denial comes before what the other checks reveal about tables. */
    private void checkSecurity(TableEntry entry, InsertPlanner planner) {
        if (entry.kind() != TableKind.VIEW
                && entry.security().filter(clause -> clause.kind() == ViewSecurity.Kind.INVOKER).isPresent()) {
            throw new UserException(entry.kind().isView() ? ErrorCode.QUERY_IS_NOT_SUPPORTED_IN_MATERIALIZED_VIEW
                    : ErrorCode.BAD_ARGUMENTS,
                    "SQL SECURITY INVOKER is only for plain views: nobody invokes " + entry.name());
        }
        if (entry.kind() == TableKind.MATERIALIZED_VIEW) {
            planner.checkRights(entry);
        } else if (entry.kind() == TableKind.DICTIONARY && entry.definer().isPresent()) {
            new DictionaryDefinition(entry).checkRights(services.server(), tables);
        }
    }

    private void checkQuery(TableEntry view, Catalog before, Catalog after, InsertPlanner planner) {
        // ATTACH and UNDROP must take what an earlier release stored.
        if (!before.earlier(view).flatMap(TableEntry::query).equals(view.query())) {
            view.query().ifPresent(StepCheck::requireKnownSettings);
            StarvedViews.refuse(view, after);
        }
        if (view.kind() == TableKind.MATERIALIZED_VIEW && !view.isIncremental()) {
            new ViewCheck(before, after, services, tables).ofView(view, planner);
        }
    }

    private static void requireNoneNewlyIgnored(TableEntry before, TableEntry after) {
        List<String> ignored = new ArrayList<>(InnerSettings.ignoredIn(after.create()));
        ignored.removeAll(InnerSettings.ignoredIn(before.create()));
        InnerSettings.of(after.create())
                .filter(setting -> ignored.contains(setting.name()))
                .forEach(setting -> InnerSettings.check(setting, SettingValues.DEFAULTS));
    }

    /** As in ClickHouse, not those of subqueries. */
    private static void requireKnownSettings(Query query) {
        switch (query) {
            case Query.Select select -> select.settings()
                    .stream()
                    .filter(setting -> !setting.name().equals(ViewErrorMode.SETTING))
                    .forEach(setting -> KnownSettings.get().find(setting.name()));
            case Query.Union union -> union.members().forEach(StepCheck::requireKnownSettings);
        }
    }

    private TableEngine engineOf(TableEntry entry) {
        return tables.newEngine(entry, services, tables);
    }
}
