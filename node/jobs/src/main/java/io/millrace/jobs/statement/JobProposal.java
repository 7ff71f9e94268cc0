package io.millrace.jobs.statement;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.FillingViews;
import io.millrace.catalog.definition.KafkaKeyTables;
import io.millrace.catalog.definition.ShadowDefinitions;
import io.millrace.catalog.definition.ShadowJob;
import io.millrace.catalog.definition.ShadowStep;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.coordination.table.TablePath;
import io.millrace.database.table.distributed.ShardPaths;
import io.millrace.jobs.state.Job;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.JobStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a statement would make a job do. It follows from the statement and the catalog alone, so EXPLAIN can show it without starting
 * anything.
 *
 * @param written the tables that get rows or lose them
 * @param leftAlone the tables that views fill from the written ones, but that REPROCESS does not change. They keep what the old rows have
 *     given them
 * @param shadows the hidden tables that the job would fill; empty for POPULATE
 */
record JobProposal(Job.Subject subject, TableEntry source, List<TableEntry> written, List<TableEntry> leftAlone,
        Optional<ShadowJob> shadows) {
    /**
     * Returns the job for a REBUILD TABLE.
     *
     * @param name the table's name with its database
     */
    static JobProposal ofRebuild(UUID id, QualifiedName name, JobStatement.Rebuild statement, long keepSeconds,
            Catalog catalog) {
        TableEntry named = catalog.require(name);
        TableEntry table = named.innerTable().map(catalog::require).orElse(named);
        KafkaKeyTables.requireOther(name);
        if (statement.columns().isEmpty() && statement.storage().equals(DdlStatement.Storage.NONE)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "REBUILD TABLE needs a change: MODIFY COLUMN, ENGINE, PARTITION BY, PRIMARY KEY, ORDER BY or SAMPLE BY");
        }
        if (named.kind().isView() && !statement.columns().isEmpty()) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "The columns of view " + name + " follow from its query. Use CREATE OR REPLACE with POPULATE");
        }
        TableEntry shadow = ShadowDefinitions.of(table, shadowId(id, table), statement.columns(), statement.storage());
        if (ShardPaths.isOneLog(shadow) != ShardPaths.isOneLog(table)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "A rebuild moves no rows between shards. So the new engine needs a path in ZooKeeper "
                            + (ShardPaths.isOneLog(table) ? "without {shard}" : "with {shard}, or none") + ", as "
                            + name + " has");
        }
        return new JobProposal(
                new Job.Subject(named.database(), name.name(), table.uuid(), new Job.Rebuild(keepSeconds)), table,
                List.of(table), List.of(),
                Optional.of(new ShadowJob(id, false, List.of(table.uuid()),
                        List.of(new ShadowJob.Shadow(table.uuid(), shadow)))));
    }

    private static UUID shadowId(UUID job, TableEntry table) {
        return UUID.nameUUIDFromBytes((job + "/" + table.uuid()).getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns the MergeTree table that stores the rows of a materialized view. That is its target, or the table to which a Distributed
     * target forwards its rows.
     */
    static TableEntry targetOf(TableEntry view, Catalog catalog) {
        if (ViewSources.of(view).isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    view.name() + " is not a materialized view that inserts run");
        }
        TableEntry target = catalog.require(view.target().orElseThrow());
        TableEntry stored = target.kind() == TableKind.DISTRIBUTED ? catalog.require(target.passesTo().orElseThrow())
                : target;
        if (stored.kind() != TableKind.MERGE_TREE) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "REPROCESS needs a target of the MergeTree family, and "
                    + stored.name() + " has the engine " + stored.engineName());
        }
        return stored;
    }

    /**
     * Returns the job for a REPROCESS VIEW.
     *
     * @param partitions the ids of the table partitions of the view's target that are replaced; empty for all
     */
    static JobProposal ofReprocessing(UUID id, TableEntry view, Set<String> partitions, boolean isCascade,
            Catalog catalog) {
        TableEntry target = targetOf(view, catalog);
        QualifiedName sourceName = ViewSources.of(view).orElseThrow();
        TableEntry source = FillingViews.storedSource(sourceName, catalog)
                .filter(_ -> view.query().orElseThrow() instanceof Query.Select)
                .orElseThrow(() -> new UserException(ErrorCode.NOT_IMPLEMENTED,
                        "REPROCESS needs a view without UNION whose source is a MergeTree or Kafka table, and "
                                + view.name() + " reads " + sourceName));
        List<TableEntry> reached = catalog.reachedFrom(view);
        List<TableEntry> written = reached.stream()
                .filter(table -> table.equals(target) || (isCascade && table.kind() == TableKind.MERGE_TREE))
                .toList();
        Stream<TableEntry> onTheWay = reached.stream()
                .filter(table -> !Collections.disjoint(catalog.reachedFrom(table), written));
        List<UUID> uses = Stream.concat(onTheWay, FillingViews.readBy(view, catalog).stream().map(catalog::require))
                .map(TableEntry::uuid)
                .distinct()
                .toList();
        SamePartitions same = new SamePartitions(target, catalog);
        List<Job.Target> targets = written.stream()
                .map(table -> new Job.Target(table.uuid(), same.holdIn(table) ? partitions : Set.of()))
                .toList();
        List<ShadowJob.Shadow> shadows = written.stream()
                .map(table -> new ShadowJob.Shadow(table.uuid(),
                        ShadowDefinitions.of(table, shadowId(id, table), List.of(), DdlStatement.Storage.NONE)))
                .toList();
        return new JobProposal(
                new Job.Subject(view.database(), view.name().name(), source.uuid(),
                        new Job.Reprocess(view.uuid(), targets)),
                source, written,
                keepingRows(reached).filter(table -> !written.contains(table)).toList(),
                Optional.of(new ShadowJob(id, false, uses, shadows)));
    }

    /**
     * Returns the tables that REPROCESS replaces whole although the statement names table partitions, because their partitions do not match
     * those of the view's target.
     */
    List<TableEntry> replacedWhole() {
        if (!(subject.work() instanceof Job.Reprocess work)
                || work.targets().stream().allMatch(target -> target.partitions().isEmpty())) {
            return List.of();
        }
        return written.stream()
                .filter(table -> work.targets().contains(new Job.Target(table.uuid(), Set.of())))
                .toList();
    }

    /**
     * Returns the job for a CREATE MATERIALIZED VIEW with POPULATE.
     *
     * @param target the table after TO; empty if the view has a hidden table of its own
     */
    static JobProposal ofPopulation(QualifiedName view, Optional<UUID> replaces, TableEntry source,
            boolean isFinal, Optional<TableEntry> target,
            Function<TableEntry, List<TablePath>> logs, Catalog catalog) {
        List<TableEntry> written = keepingRows(target.map(catalog::reachedFrom).orElse(List.of())).toList();
        Map<Boolean, List<TableEntry>> byLog = written.stream()
                .collect(Collectors.partitioningBy(table -> table.kind() == TableKind.MERGE_TREE));
        Job.Work work = new Job.Populate(replaces,
                byLog.getOrDefault(true, List.of())
                        .stream()
                        .flatMap(table -> logs.apply(table).stream())
                        .map(TablePath::path)
                        .toList(),
                !byLog.getOrDefault(false, List.of()).isEmpty(), isFinal);
        return new JobProposal(
                new Job.Subject(Objects.requireNonNull(view.database()), view.name(), source.uuid(), work), source,
                written, List.of(), Optional.empty());
    }

    private static Stream<TableEntry> keepingRows(List<TableEntry> tables) {
        return tables.stream()
                .filter(table -> !table.kind().isView() && table.passesTo().isEmpty()
                        && table.kind() != TableKind.NULL);
    }

    /**
     * Finds another view that writes to a table which this REPROCESS replaces, other than through the job's own view. The rows that it has
     * written there would be lost.
     */
    Optional<TableEntry> otherWriter(Catalog catalog) {
        return subject.work() instanceof Job.Reprocess work ? catalog.tables()
                .filter(view -> view.kind() == TableKind.MATERIALIZED_VIEW
                        && !shadows.orElseThrow().uses().contains(view.uuid()))
                .filter(view -> {
                    List<TableEntry> reached = catalog.reachedFrom(view);
                    return !Collections.disjoint(reached, written)
                            && reached.stream().noneMatch(each -> each.uuid().equals(work.view()));
                })
                .findFirst() : Optional.empty();
    }

    /** Returns the change of the catalog that begins a REBUILD or a REPROCESS. Only the rows of a MergeTree source have block hashes. */
    ShadowStep.Add additionTo(Catalog catalog) {
        return new ShadowStep.Add(shadows.orElseThrow(),
                catalog.attached(QualifiedName.of(subject.database(), subject.name()))
                        .filter(view -> view.kind() == TableKind.MATERIALIZED_VIEW && source.kind() != TableKind.KAFKA)
                        .map(TableEntry::uuid));
    }
}
