package io.millrace.database.table.mergetree;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.database.table.index.IndexPruner;
import io.millrace.database.table.mask.MaskCache;
import io.millrace.database.table.mask.MaskedGranules;
import io.millrace.database.table.mask.TableMasks;
import io.millrace.database.table.projection.CompiledProjection;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.Granules;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanEstimate;
import io.millrace.sql.table.ScanPredicate;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.ScannedPaths;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableProjection;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.ProjectionRecipe;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.quorum.PrefixRead;
import io.millrace.storage.quorum.SequentialRead;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.table.GranuleList;
import io.millrace.storage.table.GranulePruner;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.TableScan;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.type.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a table as queries see them. Any thread.
 *
 * @param added values of columns that parts are too old to have
 * @param isViewResult whether it is the table of an incremental view, where a part stays unseen until all earlier ones are here
 * @param only  the parts to read instead of the present ones; its owner closes it
 */
public record MergeTreeSource(MergeTreeDefinition meaning, TableDefinition definition, TableReplica replica,
        AddedColumns added, Supplier<MergeTreeRows> keys, MergeTreeMutator mutator, MaskCache masks,
        boolean isFinalByDefault, boolean isViewResult, Optional<PartSnapshot> only) implements MergeTreeTable {
    public MergeTreeSource {
        definition = ScannedColumns.withVirtual(definition);
    }

    @Override
    public boolean isAlwaysFinal() {
        return isViewResult;
    }

    /** The id of the table partition that a clause names; empty for ALL, and without a clause. See {@link PartitionClause#id}. */
    public Optional<String> partitionOf(DdlStatement.@Nullable PartitionChoice choice, QueryContext context) {
        return choice == null ? Optional.empty() : new PartitionClause(meaning, context).id(choice);
    }

    @Override
    public Optional<Long> exactRowCount() {
        if (isViewResult || replica.isLeaving() || !replica.firstFill().isReadable()
                || !replica.changes().lostParts().isEmpty()
                || PendingDeletes.mayExist(replica)) {
            return Optional.empty();
        }
        return only.isPresent() ? only.get().wholeRowCount() : replica.storage().wholeRowCount();
    }

    @Override
    public BlockStream scan(ScanRequest asked, QueryContext context) {
        PartSnapshot snapshot = FillGate.snapshot(this, asked, context);
        try {
            ScanGuards guards = new ScanGuards(this, context);
            guards.requireKeys(asked, !snapshot.parts().isEmpty());
            PendingDeletes deletes = new PendingDeletes(this, snapshot, context);
            ScanRequest request = deletes.adjust(asked);
            KeySeek seek = KeySeek.of(this, request, context);
            IndexPruner pruner = indexPruner(request, seek, !snapshot.parts().isEmpty() && request.equals(asked),
                    context);
            if (request.isFinal()) {
                return new FinalScan(this, snapshot, deletes, request, seek, context);
            }
            guards.checkPartitions(pruner.parts(snapshot), pruner);
            ScannedColumns columns = new ScannedColumns(meaning.layout(), request.columns());
            TableScan scan = snapshot.scan(added.readRequest(columns.stored(), pruner.parts(snapshot), pruner));
            return BlockStream.of(columns.schema(), () -> next(scan, columns, deletes, context), snapshot::close);
        } catch (RuntimeException | Error e) {
            snapshot.close();
            throw e;
        }
    }

    private @Nullable Block next(TableScan scan, ScannedColumns wanted, PendingDeletes deletes, QueryContext context) {
        context.checkRunning();
        for (Block block = scan.next(); block != null; block = scan.next()) {
            context.addRead(block.rowCount(), block.sizeBytes());
            GranuleSlice left = deletes.apply(
                    added.complete(block, scan.part().manifest(), wanted.stored()), scan.part(), scan.granule(), 0);
            if (left.rows().rowCount() > 0) {
                return wanted.complete(left, scan.part().fact());
            }
            context.allowance().nextBatch();
        }
        return null;
    }

    /**
     * Reads the one part of a snapshot from a granule on, for as long as {@code takes} wants more.
     *
     * @return the first granule that was not read; empty at the end of the part
     */
    public OptionalInt readFrom(PartSnapshot part, int firstGranule, List<String> names, QueryContext context,
            Predicate<Block> takes) {
        GranulePruner rest = new GranulePruner() {
            @Override
            public boolean mayMatch(VisiblePart any) {
                return true;
            }

            @Override
            public boolean mayMatch(VisiblePart any, int granule) {
                return granule >= firstGranule;
            }
        };
        PendingDeletes deletes = new PendingDeletes(this, part, context);
        ScannedColumns columns = new ScannedColumns(meaning.layout(), names);
        TableScan scan = part.scan(added.readRequest(columns.stored(), part.parts(), rest));
        for (Block block = next(scan, columns, deletes, context); block != null; block = next(scan, columns, deletes,
                context)) {
            if (!takes.test(block) && scan.granule() + 1 < PartLayout.granuleCount(part.rowCount())) {
                return OptionalInt.of(scan.granule() + 1);
            }
        }
        return OptionalInt.empty();
    }

    /** @param next the first range of keys that was not read; {@code count} if all were */
    public record RangesRead(int next, int count) {}

    /**
     * Reads some parts with FINAL, range of keys by range of keys, for as long as {@code takes} wants more. It gets each range whole. The
     * same parts have the same ranges on every node, so another node can go on from the result.
     */
    public RangesRead readFinalFrom(PartSnapshot parts, int firstRange, List<String> names, QueryContext context,
            Predicate<Block> takes) {
        ScanRequest request = new ScanRequest(names, Optional.empty(), OptionalLong.empty(), true, Optional.empty());
        // With more threads, the scan would begin to combine the first ranges.
        QueryContext alone = context.withNodesSettings(SettingValues.DEFAULTS.with(QuerySettings.MAX_THREADS, "1"));
        try (PartSnapshot own = parts.share();
                FinalScan scan = new FinalScan(this, own, new PendingDeletes(this, own, alone), request, KeySeek.NONE,
                        alone)) {
            return scan.readFrom(firstRange, takes);
        }
    }

    @Override
    public boolean readsPaths() {
        return true;
    }

    /** Not where a column depends on others, or on more than its part: with pending deletes, or computed and virtual columns. */
    @Override
    public Optional<Granules> granules(ScanRequest asked, QueryContext context) {
        ScannedPaths paths = new ScannedPaths(this, asked);
        ScanRequest request = paths.stored();
        if (request.columns().stream().anyMatch(name -> meaning.layout().column(name) == null)) {
            return Optional.empty();
        }
        PartSnapshot snapshot = FillGate.snapshot(this, request, context);
        Optional<Granules> granules = Optional.empty();
        try {
            granules = granulesOf(snapshot, paths, context);
            return granules;
        } finally {
            if (granules.isEmpty()) {
                snapshot.close();
            }
        }
    }

    private Optional<Granules> granulesOf(PartSnapshot snapshot, ScannedPaths paths, QueryContext context) {
        ScanRequest request = paths.stored();
        if (!new PendingDeletes(this, snapshot, context).isEmpty()) {
            return Optional.empty();
        }
        KeySeek seek = KeySeek.of(this, request, context);
        IndexPruner pruner = indexPruner(request, seek, !snapshot.parts().isEmpty(), context);
        List<VisiblePart> parts = pruner.parts(snapshot);
        if (added.computesAny(request.columns(), parts)) {
            return Optional.empty();
        }
        ScanGuards guards = new ScanGuards(this, context);
        guards.requireKeys(request, !snapshot.parts().isEmpty());
        guards.checkPartitions(parts, pruner);
        Optional<TableMasks> hiding = request.isFinal() ? SnapshotKeys.masksFor(this, snapshot, request, seek, context)
                : Optional.empty();
        if (request.isFinal() && hiding.isEmpty()) {
            return Optional.empty();
        }
        GranuleList list = snapshot
                .scan(added.readRequest(request.columns(), parts,
                        hiding.map(each -> each.narrowing(pruner)).orElse(pruner)))
                .granules();
        PartGranules stored = new PartGranules(snapshot, list, seek);
        Granules all = paths.isEmpty() ? stored : new PathGranules(stored, paths);
        return Optional.of(hiding.<Granules> map(each -> new MaskedGranules(all, list, each)).orElse(all));
    }

    private IndexPruner indexPruner(ScanRequest request, KeySeek seek, boolean checksForced, QueryContext context) {
        IndexPruner indexes = new IndexPruner(pruner(request, meaning.layout(), seek, _ -> true), meaning.layout(),
                request,
                context, _ -> true);
        if (checksForced && context.hasGuards()) {
            indexes.requireForced(request, context);
        }
        return indexes;
    }

    @Override
    public Optional<ScanEstimate> estimate(ScanRequest request, QueryContext context) {
        try (PartSnapshot snapshot = FillGate.snapshot(this, request, context)) {
            ScanRequest adjusted = new PendingDeletes(this, snapshot, context).adjust(request);
            return Optional.of(new ScanEstimator(this, snapshot, context).estimate(adjusted));
        }
    }

    /** Not where a default is computed while reading, since it may be random or come from a dictionary. */
    @Override
    public Optional<Object> version(ScanRequest request, QueryContext context) {
        ScanRequest stored = new ScannedPaths(this, request).stored();
        try (PartSnapshot snapshot = FillGate.snapshot(this, stored, context)) {
            // A pending mutation may read any column.
            List<String> read = snapshot.mutations().unfinished().isEmpty() ? stored.columns()
                    : meaning.layout().schema().names();
            // Each definition of the table has an AddedColumns of its own.
            return added.computesAny(read, snapshot.parts()) ? Optional.empty()
                    : Optional.of(List.of(added, snapshot.version()));
        }
    }

    @Override
    public List<TableProjection> projections(QueryContext context) {
        List<TableProjection> valid = new ArrayList<>();
        for (ProjectionRecipe recipe : meaning.layout().projections()) {
            if (recipe instanceof CompiledProjection projection && projection.isValidIn(context)) {
                valid.add(new ProjectedParts(this, projection));
            }
        }
        return valid;
    }

    /** The caller closes the parts. */
    public MergeTreeSource limitedTo(PartSnapshot parts) {
        return new MergeTreeSource(meaning, definition, replica, added, keys, mutator, masks, isFinalByDefault,
                isViewResult, Optional.of(parts));
    }

    /** The table as it is now, whenever and however it is read. The caller closes its {@link #only}. */
    public MergeTreeSource fixed(QueryContext context) {
        return limitedTo(snapshot(context));
    }

    /** Call it before a query uses the replica's rows. If the replica is behind, this waits, sends a notice or throws. */
    public void requireCurrent(QueryContext context) {
        context.usage().requireCurrent(definition, context);
        if (replica.isLeaving()) {
            throw new RetriableException(
                    "table " + definition.fullName() + " has just been dropped, detached or replaced");
        }
    }

    PartSnapshot snapshot(QueryContext context) {
        if (only.isPresent()) {
            return only.get().share();
        }
        requireCurrent(context);
        PartSnapshot snapshot = context.settings().get(QuerySettings.SELECT_SEQUENTIAL_CONSISTENCY) == 0
                ? (isViewResult ? PrefixRead.snapshot(definition.fullName(), replica) : replica.storage().snapshot())
                : SequentialRead.snapshot(definition.fullName(), replica);
        try {
            context.usage().snapshotTaken(replica.tableId());
            return snapshot;
        } catch (RuntimeException e) {
            snapshot.close();
            throw e;
        }
    }

    /** @param isUsable whether the ranges of a column may decide */
    static GranulePruner pruner(ScanRequest request, TableLayout layout, KeySeek seek, Predicate<String> isUsable) {
        if (request.predicate().isEmpty() && seek.equals(KeySeek.NONE)) {
            return GranulePruner.NONE;
        }
        Set<String> judged = request.predicate().map(ScanPredicate::columns).orElse(Set.of());
        List<TableColumn> looked = layout.columns()
                .stream()
                .filter(c -> judged.contains(c.name()) && isUsable.test(c.name()))
                .toList();
        // With FINAL, a row of a part that is not wanted may replace a row of one that is.
        List<String> virtual = ScannedColumns.VIRTUAL.stream()
                .filter(name -> !request.isFinal() && judged.contains(name) && layout.column(name) == null)
                .toList();
        return new RangePruner(request.predicate().orElse(null), seek, looked, virtual);
    }
}
