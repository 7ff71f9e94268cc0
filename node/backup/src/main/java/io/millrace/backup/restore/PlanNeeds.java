package io.millrace.backup.restore;

import io.millrace.backup.format.BackupManifest;
import io.millrace.backup.plan.PlanLine;
import io.millrace.backup.plan.RestorePlan;
import io.millrace.backup.plan.RestoredTable;
import io.millrace.catalog.definer.PrivilegeEscalation;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.HiddenNames;
import io.millrace.catalog.definition.Renaming;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * What a planned RESTORE needs of its author. The author may have written the backup's files by hand, so each definition counts as its
 * own statement. Pure. All denials are ACCESS_DENIED (497).
 *
 * @param statementNeeds throws unless the author may run the statement on that catalog
 */
record PlanNeeds(Principal author, BackupManifest backup, BiConsumer<DdlStatement, Catalog> statementNeeds) {
    void check(RestorePlan plan) {
        if (author.isUnrestricted()) {
            return;
        }
        plan.staged().collections().values().forEach(each -> statementNeeds.accept(each.create(), plan.before()));
        PrivilegeEscalation.check(author,
                new CatalogStep(plan.after(),
                        plan.tables()
                                .stream()
                                .filter(RestoredTable::isPublished).<CatalogStep
                                        .Effect> map(table -> new CatalogStep.Effect.Appeared(table.entry()))
                                .toList()));
        Map<QualifiedName, QualifiedName> viewByInner = new HashMap<>();
        plan.tables()
                .forEach(view -> view.result().innerTable().ifPresent(inner -> viewByInner.put(inner, view.name())));
        // Check against a catalog without the tables that are replaced, and with the restored collections.
        Catalog around = plan.after()
                .withDropped(plan.before().dropped())
                .onlyTables(table -> plan.staged().entry(table.name()).isEmpty());
        for (RestoredTable table : plan.tables()) {
            if (table.isStaged()) {
                TableEntry named = !viewByInner.containsKey(table.name()) ? table.entry()
                        : new Renaming(name -> viewByInner.getOrDefault(name, name), database -> database)
                                .apply(table.entry());
                statementNeeds.accept(named.create(), around);
                checkUnfinished(table);
            }
        }
    }

    /** They run with the node's rights while the rows are loaded. */
    private void checkUnfinished(RestoredTable table) {
        if (table.loadsRows() && backup.table(table.saved().uuid())
                .rows()
                .stream()
                .anyMatch(rows -> !rows.mutations().all().isEmpty())
                && !author.may(Need.global(Privilege.ALLOW_SQL_SECURITY_NONE))) {
            throw author.denial(Need.global(Privilege.ALLOW_SQL_SECURITY_NONE).text() + ": the backup has mutations of "
                    + table.saved().name() + " that were not finished");
        }
    }

    /** @param moved the present Kafka tables whose positions change */
    void checkPositions(RestorePlan plan, Set<UUID> moved) {
        plan.before().tables().filter(table -> moved.contains(table.uuid())).forEach(table -> {
            Need seek = new Need(Privilege.SYSTEM_SEEK_CONSUMERS, GrantTarget.table(table.name()));
            if (!author.may(seek)) {
                throw author.denial((author.maySee(table.database(), table.name().name()) ? seek.text()
                        : seek.privilege().text() + " ON " + HiddenNames.SOMETHING)
                        + ". To leave the positions in Kafka as they are, set restore_kafka_offsets = 0");
            }
        });
    }

    /** A line about a table that the author may not see keeps only its kind, severity and error code. */
    List<PlanLine> shown(List<PlanLine> lines, Catalog present) {
        HiddenNames hidden = new HiddenNames(Stream.concat(present.tables(), backup.withFeeders().tables()), author);
        return author.isUnrestricted() ? lines
                : lines.stream()
                        .map(line -> !hidden.areIn(line.object()) && !hidden.areIn(line.text()) ? line
                                : new PlanLine(line.kind(), "", "The RESTORE concerns " + HiddenNames.SOMETHING
                                        + ". An administrator gets the details with dry_run = 1", line.severity(),
                                        line.code(), line.repeatsRows()))
                        .distinct()
                        .toList();
    }
}
