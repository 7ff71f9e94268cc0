package io.millrace.server.table;

import io.millrace.server.catalog.Catalog;
import io.millrace.server.catalog.CatalogStep;
import io.millrace.server.catalog.CatalogStep.Effect;
import io.millrace.server.catalog.TableEntry;
import io.millrace.server.catalog.TableKind;
import io.millrace.server.catalog.TtlClauses;
import io.millrace.server.catalog.ViewSources;
import io.millrace.server.table.definition.Constraints;
import io.millrace.server.table.definition.TableServices;
import io.millrace.server.table.engine.TableEngine;
import io.millrace.server.table.insert.InsertPlanner;
import io.millrace.server.table.mergetree.MergeTreeDefinition;
import io.millrace.server.table.ttl.TableTtl;
import java.util.Optional;

/** Checks, before a statement is logged, that the tables which it creates or changes could run. */
record StepCheck(TableServices services, LiveTables tables) {
    void run(Catalog before, CatalogStep step) {
        for (Effect effect : step.effects()) {
            switch (effect) {
                case Effect.Appeared e -> checkTable(e.table(), step.next(),
                        before.earlier(e.table()));
                case Effect.Altered e -> {
                    checkTable(e.after(), step.next(), Optional.of(e.before()));
                    new AlterCheck(e.before(), e.after(), services, tables).run(before, step.next(),
                            tables.engine(e.after().uuid()).orElse(null));
                }
                case Effect.Detached e -> {
                    // always possible
                }
                case Effect.Dropped e -> {
                    // always possible
                }
                case Effect.Renamed e -> {
                    // the step saw to the names
                }
            }
        }
    }

    private void checkTable(TableEntry entry, Catalog after, Optional<TableEntry> before) {
        engineOf(entry).check(after, before.isEmpty());
        new Constraints(entry, services.contexts());
        // Only a new TTL: a wrong one that an early release stored must not block ATTACH or ALTER.
        if (entry.kind().has(TableKind.Feature.PARTS)
                && before.map(TtlClauses::of).filter(TtlClauses.of(entry)::equals).isEmpty()) {
            new TableTtl(entry, MergeTreeDefinition.of(entry, services.macros()), services.contexts());
        }
        // A materialized view must fit its source and its target, which may be made by the same statement.
        ViewSources.of(entry)
                .ifPresent(
                        source -> new InsertPlanner(after, this::engineOf, tables, services.zone(), services.contexts())
                                .plan(after.require(source)));
    }

    private TableEngine engineOf(TableEntry entry) {
        return TableEngine.of(entry, services, tables);
    }
}
