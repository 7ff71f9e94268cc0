package io.millrace.storage.partition;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.thread.ThreadPool;
import io.millrace.storage.detached.PartFolder;
import io.millrace.storage.medium.LooseFiles;
import io.millrace.storage.medium.PartInput;
import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.merge.MergePolicy;
import io.millrace.storage.merge.MergeProgress;
import io.millrace.storage.merge.PartMerger;
import io.millrace.storage.merge.SortedRows;
import io.millrace.storage.mergescheduler.TargetDisk;
import io.millrace.storage.part.ManifestCodec;
import io.millrace.storage.part.ManifestColumn;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.PartReader;
import io.millrace.storage.part.PartSpec;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.store.Preparation;
import io.millrace.storage.store.StoredPart;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Step 1: writes copies for one table. Closing removes those that are not in its log. Owned by one thread. */
final class HandoverCopies implements AutoCloseable {
    /** A smaller copy is not worth a second thread. That thread also needs memory. */
    private static final long LEAST_SHARED_BYTES = 1 << 20;

    private static final long LEAST_FREE_BYTES = 128 << 20;

    private final ReplicaContext context;
    private final PartitionTable target;
    private final Allowance allowance;
    private final String token;
    /** The threads of {@link #copyEach} add to it. */
    private final Queue<PartId> prepared = new ConcurrentLinkedQueue<>();
    private final Set<PartId> offered = new HashSet<>();

    HandoverCopies(ReplicaContext context, PartitionTable target, Allowance allowance, String token) {
        this.context = context;
        this.target = target;
        this.allowance = allowance;
        this.token = token;
    }

    /** One {@link #copy} for each group, in their order, on up to so many threads. The source has the target's keys. */
    List<PartFact> copyEach(PartitionTable source, List<List<VisiblePart>> groups, int threadCount) {
        long mostBytes = groups.stream().mapToLong(MergePolicy::memoryBytes).max().orElse(0);
        int countAtOnce = Math.clamp(allowance.freeBytes() / Math.max(LEAST_FREE_BYTES, 4 * mostBytes), 1, threadCount);
        boolean takesFiles = target.recipe().layout().takesFilesOf(source.recipe().layout());
        PartFact[] copies = new PartFact[groups.size()];
        AtomicInteger next = new AtomicInteger();
        try (ThreadPool pool = context.threads().newPool("copy")) {
            var _ = pool.map(Math.min(countAtOnce, copies.length), _ -> {
                try (Allowance task = allowance.forTask()) {
                    for (int i = next.getAndIncrement(); i < copies.length; i = next.getAndIncrement()) {
                        List<VisiblePart> group = groups.get(i);
                        copies[i] = takesFiles && group.size() == 1 ? copyFile(group.getFirst())
                                : copy(source, group, task);
                    }
                    return true;
                } finally {
                    next.set(copies.length); // after a failure, the other threads begin no more
                }
            });
        }
        return List.of(copies);
    }

    /** Decodes no row. */
    private PartFact copyFile(VisiblePart part) {
        return prepare(part.fact().tablePartition(), part.fact().sizeBytes(), part.fact().coldDisk(),
                (preparation, spec) -> preparation.copyAsNew(spec, part.stored(), allowance::checkRunning));
    }

    /** One copy of all these parts. They are of one table partition, in block order, and the caller holds them. */
    PartFact copy(PartitionTable source, List<VisiblePart> parts) {
        return copy(source, parts, allowance);
    }

    private PartFact copy(PartitionTable source, List<VisiblePart> parts, Allowance memory) {
        List<List<VisiblePart>> groups = new MergePolicy(target.recipe().settings(), Long.MAX_VALUE,
                allowance.budgetBytes() / 4).groups(parts);
        if (groups.size() == 1 || groups.size() == parts.size()) {
            return write(parts.getFirst().fact().tablePartition(),
                    parts.stream().mapToLong(part -> part.fact().sizeBytes()).sum(),
                    TargetDisk.coldDiskOf(parts.stream().map(VisiblePart::fact).toList()),
                    parts.stream().map(part -> rowsOf(source, part)).toList(), memory);
        }
        List<VisiblePart> interim = new ArrayList<>();
        try {
            for (List<VisiblePart> group : groups) {
                PartFact fact = copy(source, group, memory);
                StoredPart stored = context.store()
                        .retain(fact.partId())
                        .orElseThrow(() -> new RetriableException("an interim part of " + target.name() + " is gone"));
                interim.add(new VisiblePart(stored, fact, "", 0));
            }
            return copy(target, interim, memory);
        } finally {
            interim.forEach(part -> part.stored().release());
        }
    }

    private SortedRows rowsOf(PartitionTable source, VisiblePart part) {
        SortedRows rows = source.recipe().read(part);
        return new AdaptedRows(target, part.name(), part.fact().tablePartition(),
                () -> Optional.ofNullable(rows.next()).map(KeyedBlock::block));
    }

    PartFact copy(LooseFiles files, CheckedFolder checked) {
        PartFolder part = checked.folder();
        try (PartInput file = files.opener().apply(part.data())) {
            PartReader reader = new PartReader(
                    ManifestCodec.decode(file.chunk(checked.partId(), PartLayout.MANIFEST_COLUMN_ID, 0)), file);
            Iterator<Integer> granules = IntStream.range(0, reader.manifest().granuleCount()).iterator();
            Supplier<Optional<Block>> blocks = () -> granules.hasNext()
                    ? Optional.of(read(reader, granules.next(), checked.columnIds()))
                    : Optional.empty();
            SortedRows rows = checked.isOwn() ? ownRows(blocks, reader.manifest().schemaVersion())
                    : new AdaptedRows(target, part.name(), part.partition(), blocks);
            return write(part.partition(), part.sizeBytes(), Optional.empty(), List.of(rows), allowance);
        } catch (CorruptionException e) {
            throw new UserException(ErrorCode.CORRUPTED_DATA, "Cannot read " + part.data() + ": " + e.getMessage(), e);
        }
    }

    /** Not checked against the keys: a table takes its own parts back even if the server's time zone has changed. */
    private SortedRows ownRows(Supplier<Optional<Block>> blocks, int schemaVersion) {
        return () -> blocks.get()
                .map(block -> target.adapter().adapt(target.adapter().upgrade(block, schemaVersion)))
                .map(rows -> new KeyedBlock(rows.block(), rows.sortKey()))
                .orElse(null);
    }

    private static Block read(PartReader reader, int granule, Map<String, Integer> columnIds) {
        List<Field> fields = new ArrayList<>();
        List<Column> columns = new ArrayList<>();
        columnIds.forEach((name, id) -> {
            ManifestColumn stored = reader.manifest().column(id);
            if (stored != null) {
                fields.add(new Field(name, stored.type()));
                columns.add(reader.read(id, granule));
            }
        });
        return new Block(new Schema(fields), columns, reader.manifest().granuleRows(granule));
    }

    private PartFact write(String partition, long sourceBytes, Optional<String> sourceDisk, List<SortedRows> rows,
            Allowance memory) {
        try (ThreadPool pool = sourceBytes < LEAST_SHARED_BYTES || memory.freeBytes() < LEAST_FREE_BYTES
                ? ThreadPool.NONE
                : context.threads().newPool("copy")) {
            PartMerger merger = new PartMerger(target.recipe(), memory, new MergeProgress(), memory::checkRunning);
            return prepare(partition, sourceBytes, sourceDisk,
                    (preparation, spec) -> merger.writeNew(preparation, spec, rows, pool));
        }
    }

    /** Level 0, because FINAL trusts a higher level to mean that the target's rule was applied. */
    private PartFact prepare(String partition, long sourceBytes, Optional<String> sourceDisk,
            BiFunction<Preparation, PartSpec, PartFact> writer) {
        context.store().room().refusal(2 * sourceBytes, 0).ifPresent(why -> {
            throw new UserException(ErrorCode.NOT_ENOUGH_SPACE, "Cannot copy parts into " + target.name() + ". " + why);
        });
        context.failpoints().reach(HandoverFailpoints.BEFORE_COPY);
        PartSpec spec = new PartSpec(context.partIds().get(), target.replica().tableId(), partition,
                target.recipe().layout(), 0, List.of());
        Optional<ColdPlace> place = target.targetDisk().placeIn(target.replica(), sourceDisk);
        try (Preparation preparation = context.store().begin(token, place)) {
            PartFact fact = writer.apply(preparation, spec);
            target.replica().storage().adopt(preparation.ingest().getFirst(), token);
            prepared.add(fact.partId());
            context.failpoints().reach(HandoverFailpoints.AFTER_COPY);
            return fact;
        }
    }

    /** The entries that add these copies, in this order. */
    List<LogEntry> adding(List<PartFact> copies) {
        copies.forEach(copy -> offered.add(copy.partId()));
        return copies.stream()
                .<LogEntry> map(copy -> LogEntry.PartsAdded.of(token, target.replica().replica(), List.of(copy)))
                .toList();
    }

    /**
     * The entries that put a copy in the place of all parts of its table partition.
     *
     * @param appliedIndex read before {@code old}. The copy reaches up to it, so that no earlier mutation changes it
     */
    List<LogEntry> overwriting(List<PartFact> old, PartFact copy, long appliedIndex) {
        if (old.isEmpty()) {
            return adding(List.of(copy));
        }
        return List.of(replacing(old, List.of(copy), Math.max(appliedIndex, old.getLast().maxBlock())));
    }

    /**
     * The entry that puts copies in the place of these parts, and before all parts above the last block.
     *
     * @param lastBlock each copy ends at one of the blocks up to it. The old parts must end with the first of those at the latest
     */
    LogEntry replacing(List<PartFact> old, List<PartFact> copies, long lastBlock) {
        List<PartFact> results = new ArrayList<>();
        long block = lastBlock - copies.size();
        for (PartFact copy : copies) {
            block++;
            offered.add(copy.partId());
            results.add(new PartFact(copy.partId(), copy.tablePartition(), copy.rowCount(), copy.sizeBytes(),
                    copy.contentChecksum(), copy.fileChecksum(), copy.level(),
                    results.isEmpty() && !old.isEmpty() ? old.getFirst().minBlock() : block, block,
                    copy.schemaVersion(), List.of()).placed(copy.cold()));
        }
        return old.isEmpty() ? LogEntry.PartsAdded.of(token, target.replica().replica(), results)
                : new LogEntry.PartsReplaced(token, target.replica().replica(),
                        old.stream().map(PartFact::partId).toList(), results, true);
    }

    @Override
    public void close() {
        target.replica().changes().settleLater(List.copyOf(offered));
        target.replica().changes().discard(prepared.stream().filter(part -> !offered.contains(part)).toList());
    }
}
