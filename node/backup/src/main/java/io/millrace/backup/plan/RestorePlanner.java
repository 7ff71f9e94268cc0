package io.millrace.backup.plan;

import io.millrace.backup.operation.RestoreSettings;
import io.millrace.backup.plan.RestoreChoice.Chosen;
import io.millrace.backup.plan.RestoredTable.Action;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.KafkaKeyTables;
import io.millrace.catalog.definition.Renaming;
import io.millrace.catalog.definition.StagedRestore;
import io.millrace.catalog.definition.StagingStep;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.TableNames;
import io.millrace.catalog.definition.UnreadDefinition;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.distributed.ShardPaths;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.RefreshClause;
import io.millrace.sql.syntax.SecretText;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Step 1 of a RESTORE. Pure: it asks nobody, and the same arguments give the same plan. */
public final class RestorePlanner {
    private static final String SYSTEM = "system";

    private final RestoreRequest request;
    private final RestoreSettings settings;
    private final RestoreSource source;
    private final boolean hasRows;
    private final Catalog present;
    private final RestoreNeeds needs;
    private final RestoreChoice choice;
    /** In the order of the statement; the hidden table of a view follows it. */
    private final List<Candidate> candidates = new ArrayList<>();

    /**
     * @param entry under its new name, with a new UUID
     * @param view of a hidden table
     */
    private record Candidate(Chosen chosen, TableEntry entry, Optional<TableEntry> existing, boolean isSame,
            Optional<QualifiedName> view) {}

    /**
     * @param present may have what this RESTORE has staged already
     * @throws UserException the elements of the statement do not fit the backup, or its author lacks a grant
     */
    public RestorePlanner(RestoreRequest request, RestoreSource source, Catalog present) {
        this.request = request;
        this.settings = request.settings();
        this.source = source;
        this.hasRows = !settings.isStructureOnly() && !source.isStructureOnly();
        this.present = present.withStaged(request.id(), null);
        this.needs = new RestoreNeeds(request, source, this.present);
        needs.checkElements();
        this.choice = RestoreChoice.of(request.elements(), source, request.author());
        needs.check(choice);
        Renaming renaming = renaming();
        for (Chosen chosen : choice.tables()) {
            Optional<TableEntry> existing = present.entry(chosen.name());
            candidates.add(candidate(chosen, renaming, existing, Optional.empty()));
            inner(chosen).ifPresent(inner -> candidates.add(
                    candidate(new Chosen(inner, renaming.tables().apply(inner.name()), chosen.partitions()), renaming,
                            existing.flatMap(TableEntry::innerTable).flatMap(present::entry),
                            Optional.of(chosen.name()))));
        }
    }

    private Optional<TableEntry> inner(Chosen view) {
        return view.saved().innerTable().flatMap(source.catalog()::entry);
    }

    /** A hidden table is named after the UUID of its view: of the existing one if that stays, and else of the new one. */
    private Renaming renaming() {
        Map<QualifiedName, QualifiedName> names = new HashMap<>();
        Renaming renaming = new Renaming(name -> names.getOrDefault(name, name),
                database -> choice.databases().getOrDefault(database, database));
        choice.tables().forEach(chosen -> names.put(chosen.saved().name(), chosen.name()));
        for (Chosen view : choice.tables()) {
            inner(view).ifPresent(inner -> {
                Optional<TableEntry> existing = present.entry(view.name());
                Optional<QualifiedName> kept = existing.flatMap(TableEntry::innerTable);
                kept.ifPresent(name -> names.put(inner.name(), name));
                if (kept.isEmpty() || (settings.replacesExistingTables()
                        && !candidate(view, renaming, existing, Optional.empty()).isSame())) {
                    names.put(inner.name(), TableNames.inner(view.name(), request.uuidFor(view.saved().uuid())));
                }
            });
        }
        return renaming;
    }

    private Candidate candidate(Chosen chosen, Renaming renaming, Optional<TableEntry> existing,
            Optional<QualifiedName> view) {
        TableEntry saved = chosen.saved();
        if (saved.unread() != null) {
            return new Candidate(chosen, saved, existing, false, view);
        }
        // A refresh at once would add to the restored rows, or replace them.
        boolean startsEmpty = hasRows || saved.refresh().filter(RefreshClause::startsEmpty).isPresent();
        TableEntry renamed = RestoredDefinitions.withUuid(renaming.apply(saved), request.uuidFor(saved.uuid()),
                startsEmpty);
        TableEntry entry = saved.kind() != TableKind.KAFKA ? renamed
                : RestoredDefinitions.with(renamed,
                        source.withGroup(saved, (DdlStatement.CreateTable) renamed.create()));
        return new Candidate(chosen, entry, existing,
                existing.filter(old -> RestoredDefinitions.areSame(old, entry, source.lacksSecrets(saved)))
                        .isPresent(),
                view);
    }

    /** The present tables that {@link #plan} must know the rows of. */
    public List<TableEntry> tablesToCount() {
        return candidates.stream()
                .flatMap(candidate -> candidate.existing()
                        .stream()
                        .flatMap(
                                old -> Stream.concat(Stream.of(old), old.innerTable().flatMap(present::entry).stream()))
                        .filter(old -> StagedRestore.isOpened(old)
                                || (old.kind().has(TableKind.Feature.OUTBOX) && settings.replacesExistingTables()
                                        && !candidate.isSame())))
                .filter(old -> !old.isDetached())
                .distinct()
                .toList();
    }

    /** Whether {@link #plan} must know their rows by table partition. */
    public boolean hasPartitions() {
        return choice.tables().stream().anyMatch(chosen -> chosen.partitions().isPresent());
    }

    /**
     * @param shards those that take rows, in the order of their numbers
     * @param configured the named collections of the configuration
     */
    public RestorePlan plan(List<String> shards, PresentRows rows, Macros macros, Set<String> configured) {
        List<PlanLine> lines = new ArrayList<>();
        if (source.isStructureOnly() && !settings.isStructureOnly()) {
            lines.add(
                    PlanLine.notice("backup", "", "The backup was made with structure_only, so no rows are restored"));
        }
        Map<QualifiedName, RestoredTable> decided = new LinkedHashMap<>();
        for (Candidate candidate : candidates) {
            Optional<RestoredTable> view = candidate.view().map(decided::get);
            if (candidate.view().isPresent() && view.isEmpty()) {
                continue; // refused
            }
            try {
                RestoredTable table = decide(candidate, view, rows);
                decided.put(candidate.chosen().name(), table);
                lines.addAll(
                        new TableLines(table, candidate.view(), settings, source, rows).lines());
                if (addsToItself(table, rows)) {
                    lines.add(
                            PlanLine.repeats("table", table.name(), table.name() + " keeps its rows, and gets those of"
                                    + " its own backup. Rows that it has kept since the backup will be in it twice"));
                }
            } catch (UserException e) {
                lines.add(
                        PlanLine.refusal("table", candidate.chosen().name(), e.code(), String.valueOf(e.getMessage())));
                if (!candidate.isSame() && candidate.existing().isPresent() && candidate.entry().unread() == null) {
                    lines.add(PlanLine.info("definition", candidate.chosen().name(),
                            "In the backup: " + SecretText.hide(SqlText.format(candidate.entry().create()))));
                }
            }
        }
        RestoredPaths paths = new RestoredPaths(request, present, decided.values()
                .stream()
                .filter(table -> table.action() == Action.REPLACE)
                .map(table -> table.existing().orElseThrow().uuid())
                .collect(Collectors.toSet()), macros, lines);
        List<RestoredTable> tables = decided.values().stream().map(table -> placed(table, paths)).toList();
        tables.forEach(needs::checkSecrets);
        Catalog staged = new RestoredRest(request, choice, source, present, configured, lines).around(tables)
                .with(new RestoredAccess(request, source, present.directory(), lines).staged(choice));
        Catalog after = after(staged, tables);
        lines.addAll(new LostPolicies(request, source, present.directory(), after.directory()).of(tables));
        lines.addAll(new ReferenceLines(source.catalog(), after, decided.keySet(), settings).of(tables));
        Map<String, String> map = RestoredShards.map(source.shards(), shards);
        if (tables.stream().anyMatch(table -> table.loadsRows() && ShardPaths.isSharded(table.entry()))) {
            lines.addAll(RestoredShards.lines(map, shards));
        }
        lines.addAll(RestoredShards.room(tables, map, source, rows));
        return new RestorePlan(request.id(), tables, map, staged, present, after, paths.freed(), lines);
    }

    private boolean addsToItself(RestoredTable table, PresentRows rows) {
        return table.action() == Action.ADD && settings.allowsNonEmptyTables()
                && !KafkaKeyTables.isKeyTable(table.name())
                && table.result().kind().has(TableKind.Feature.PARTS)
                // A REBUILD or an earlier RESTORE gives the table another UUID.
                && (table.result().uuid().equals(table.saved().uuid()) || table.name().equals(table.saved().name()))
                && rows.total(table.result(), id -> table.partitions().map(ids -> ids.contains(id)).orElse(true))
                        .rowCount() > 0;
    }

    /** @throws UserException why the table cannot be restored */
    private RestoredTable decide(Candidate candidate, Optional<RestoredTable> view, PresentRows rows) {
        Chosen chosen = candidate.chosen();
        requireRestorable(chosen);
        boolean loadsRows = hasRows && StagedRestore.isOpened(chosen.saved());
        Action action = Action.CREATE;
        if (candidate.existing().isPresent()) {
            TableEntry old = candidate.existing().get();
            ExistingTable existing = new ExistingTable(old, candidate.isSame(), loadsRows, chosen.partitions(), request,
                    rows);
            action = view.filter(RestoredTable::isStaged).isEmpty() ? existing.action()
                    : chosen.partitions().isPresent() ? existing.replaceForPartitions() : existing.replace();
            if (action == Action.REPLACE && source.lacksSecrets(chosen.saved())) {
                throw new UserException(ErrorCode.CANNOT_RESTORE_TABLE,
                        "The backup lacks the secrets of " + chosen.saved().name()
                                + ", so it does not replace " + chosen.name()
                                + ". Drop that first, or leave it out with EXCEPT TABLES");
            }
            if (action == Action.REPLACE) { // its hidden table goes too, also if the new one has none
                var _ = old.innerTable()
                        .flatMap(present::entry)
                        .map(inner -> new ExistingTable(inner, false, false, Optional.empty(), request, rows)
                                .replace());
            } else if (action == Action.KEEP && inner(chosen).isPresent() && old.innerTable().isEmpty()) {
                throw new UserException(ErrorCode.CANNOT_RESTORE_TABLE, "View " + chosen.name()
                        + " has rows of its own in the"
                        + " backup, but not here. Restore it under another name with AS, or set replace_existing_tables = 1");
            }
        } else if (settings.createTable() == RestoreSettings.Creation.MUST_EXIST) {
            throw new UserException(ErrorCode.UNKNOWN_TABLE,
                    "Table " + chosen.name() + " does not exist, and create_table is 'must-exist'");
        }
        if (action == Action.KEEP) {
            return new RestoredTable(chosen.saved(), candidate.existing().orElseThrow(), action, candidate.existing(),
                    false, Optional.empty(), candidate.isSame());
        }
        // The rows of a table with an outbox are those that wait in it. If this very table is replaced, its outbox is drained first, so it
        // has sent what the backup has.
        boolean hasSentThem = !settings.allowsDuplicates()
                && candidate.existing().filter(old -> old.uuid().equals(chosen.saved().uuid())).isPresent();
        return new RestoredTable(chosen.saved(), candidate.entry(), action, candidate.existing(),
                loadsRows || (hasRows && chosen.saved().kind().has(TableKind.Feature.OUTBOX) && !hasSentThem),
                inner(chosen).isPresent() ? Optional.empty() : chosen.partitions(), candidate.isSame());
    }

    private void requireRestorable(Chosen chosen) {
        UnreadDefinition unread = chosen.saved().unread();
        if (unread != null) {
            throw new UserException(ErrorCode.CANNOT_RESTORE_TABLE,
                    "This version does not understand the definition of "
                            + chosen.saved().name() + ". Leave it out with EXCEPT TABLES. Cause: " + unread.reason());
        }
        if (SYSTEM.equals(chosen.name().database()) && !chosen.name().equals(chosen.saved().name())) {
            throw new UserException(ErrorCode.QUERY_NOT_ALLOWED, "Table " + chosen.saved().name()
                    + " cannot be restored as " + chosen.name() + ": the tables of database system are fixed");
        }
    }

    private static RestoredTable placed(RestoredTable table, RestoredPaths paths) {
        return !table.isStaged() ? table
                : new RestoredTable(table.saved(),
                        paths.place(table.saved(), table.entry(), table.action() == Action.ADD),
                        table.action(), table.existing(), table.loadsRows(), table.partitions(), table.isSame());
    }

    /** By the very steps that the nodes will take. */
    private Catalog after(Catalog staged, List<RestoredTable> tables) {
        Catalog begun = new StagingStep.Begin(request.id(), "", "", staged).apply(present.withoutStaged()).next();
        return new StagingStep.Publish(request.id(), RestoredTable.scratchOf(tables), Long.MAX_VALUE).apply(begun)
                .next();
    }
}
