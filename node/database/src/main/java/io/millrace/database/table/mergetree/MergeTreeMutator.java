package io.millrace.database.table.mergetree;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.log.Mutation;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.coordination.log.MutationList;
import io.millrace.database.table.definition.StoredCast;
import io.millrace.database.table.mutation.CompiledMutation;
import io.millrace.database.table.mutation.MutatedRows;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableResolver;
import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.merge.Mutator;
import io.millrace.storage.merge.SortedRows;
import io.millrace.storage.part.ContentCheck;
import io.millrace.storage.part.ManifestColumn;
import io.millrace.storage.part.PartManifest;
import io.millrace.storage.part.PartReader;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.table.GranulePruner;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.TableScan;
import io.millrace.storage.table.TableStorage;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import java.time.ZoneId;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads parts through the mutations that they lack, under one entry of the catalog. Any thread. */
public final class MergeTreeMutator implements Mutator {

    private final TableLayout layout;
    private final AddedColumns added;
    private final Supplier<MergeTreeRows> keys;
    private final ZoneId zone;
    private final Optional<TableResolver> dictionaries;
    private final Map<Integer, StoredCast> casts = new HashMap<>();
    private final Map<Integer, TableColumn> columnsById = new HashMap<>();
    /** A program is forgotten with its mutation. */
    private final Map<MutationCommand, CompiledMutation> compiled = Collections.synchronizedMap(new WeakHashMap<>());

    public MergeTreeMutator(TableEntry entry, TableLayout layout, AddedColumns added, Supplier<MergeTreeRows> keys,
            Supplier<QueryContext> contexts) {

        this.layout = layout;
        this.added = added;
        this.keys = keys;
        this.zone = contexts.get().serverZone();
        this.dictionaries = contexts.get().dictionaries();
        entry.columns().forEach(column -> casts.put(column.id(), new StoredCast(entry, column, contexts)));
        layout.columns().forEach(column -> columnsById.put(column.id(), column));
    }

    @Override
    public SortedRows read(VisiblePart part, List<Mutation> mutations) {
        List<CompiledMutation> programs = compile(mutations);
        Iterator<Integer> granules = IntStream.range(0, part.manifest().granuleCount()).iterator();
        List<String> names = layout.columns().stream().map(TableColumn::name).toList();
        ContentCheck check = new ContentCheck();
        return () -> {
            PartReader reader = part.stored().newReader().checkedBy(check);
            if (!granules.hasNext()) {
                reader.finishCheck();
                return null;
            }
            Block block = apply(programs, rowsOf(part, reader, granules.next()), names);
            return new KeyedBlock(block, keys.get().sortKey(block));
        };
    }

    @Override
    public boolean changes(VisiblePart part, List<Mutation> mutations, Runnable checkpoint) {
        List<CompiledMutation> programs = compile(mutations);
        for (int granule = 0; granule < part.manifest().granuleCount(); granule++) {
            checkpoint.run();
            if (matches(programs, rowsOf(part, granule))) {
                return true;
            }
        }
        return false;
    }

    @Override
    public Optional<MergeRule> combiningRule() {
        return keys.get().rule().map(MergeRule.class::cast);
    }

    /** Throws what queries on this replica would throw if the command were logged now. Changes nothing. */
    public void tryOut(MutationCommand command, TableStorage storage, Allowance allowance) {
        Mutation next = new Mutation(Long.MAX_VALUE, 0, command);
        try (PartSnapshot snapshot = storage.snapshot()) {
            MutationList logged = storage.index().mutations();
            for (VisiblePart part : snapshot.parts().stream().filter(each -> next.isPendingFor(each.fact())).toList()) {
                List<CompiledMutation> programs = compile(
                        Stream.concat(logged.pendingFor(part.fact()).stream(), Stream.of(next)).toList());
                for (int granule = 0; granule < part.manifest().granuleCount(); granule++) {
                    allowance.nextBatch();
                    apply(programs, rowsOf(part, granule), List.of());
                }
            }
        }
    }

    List<CompiledMutation> compile(List<Mutation> mutations) {
        return mutations.stream()
                .map(Mutation::command)
                .filter(command -> !command.isRewrite())
                .map(command -> compiled.computeIfAbsent(command, _ -> new CompiledMutation(command, dictionaries)))
                .toList();
    }

    /** Mutates a block that was read from the granule, beginning at {@code fromRow}. */
    GranuleSlice mutate(Block block, VisiblePart part, int granule, int fromRow, List<CompiledMutation> programs) {
        MutatedRows rows = new MutatedRows(new Granule(part, part.stored().newReader(), granule), fromRow,
                fromRow + block.rowCount());
        return matches(programs, rows)
                ? new GranuleSlice(apply(programs, rows, block.schema().names()), granule, rows::placeOf)
                : GranuleSlice.of(block, granule, fromRow);
    }

    private static boolean matches(List<CompiledMutation> programs, MutatedRows rows) {
        return programs.stream().anyMatch(program -> Allowance.leaving(_ -> 0, () -> program.matches(rows)));
    }

    private Block apply(List<CompiledMutation> programs, MutatedRows rows, List<String> wanted) {
        for (CompiledMutation program : programs) {
            // What one program has computed is garbage when the next begins.
            Allowance.leaving(_ -> 0, () -> {
                program.apply(rows);
                return rows;
            });
        }
        return rows.result(layout, wanted);
    }

    private MutatedRows rowsOf(VisiblePart part, int granule) {
        return rowsOf(part, part.stored().newReader(), granule);
    }

    private MutatedRows rowsOf(VisiblePart part, PartReader reader, int granule) {
        return new MutatedRows(new Granule(part, reader, granule), 0, part.manifest().granuleRows(granule));
    }

    private final class Granule implements MutatedRows.Origin {
        private final VisiblePart part;
        private final PartReader reader;
        private final int granule;

        Granule(VisiblePart part, PartReader reader, int granule) {
            this.part = part;
            this.reader = reader;
            this.granule = granule;
        }

        @Override
        public String partition() {
            return part.fact().tablePartition();
        }

        @Override
        public MutatedRows.@Nullable Values read(int columnId) {
            PartManifest manifest = reader.manifest();
            ManifestColumn stored = manifest.column(columnId);
            if (stored != null) {
                return new MutatedRows.Values(reader.read(columnId, granule), stored.type(), manifest.schemaVersion());
            }
            TableColumn column = columnsById.get(columnId);
            if (column == null) {
                return null;
            }
            List<String> wanted = List.of(column.name());
            Block block = TableScan.readGranule(added.readRequest(wanted, List.of(part), GranulePruner.NONE), part,
                    granule);
            return new MutatedRows.Values(added.complete(block, manifest, wanted).column(0), column.type(),
                    layout.schemaVersion());
        }

        @Override
        public Column convert(int columnId, MutatedRows.Values values, DataType type, int schemaVersion) {
            StoredCast cast = casts.get(columnId);
            if (cast == null) { // dropped since
                return values.type().equals(type) ? values.column()
                        : Casts.of(values.type(), type, zone).apply(values.column());
            }
            return schemaVersion == layout.schemaVersion()
                    ? cast.apply(values.column(), values.type(), values.schemaVersion())
                    : cast.between(values.column(), values.type(), values.schemaVersion(), type, schemaVersion);
        }
    }
}
