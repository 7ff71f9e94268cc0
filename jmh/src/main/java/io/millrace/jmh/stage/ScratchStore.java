package io.millrace.jmh.stage;

import io.millrace.coordination.log.PartFact;
import io.millrace.deploy.local.FileTree;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.rocks.StoreOptions;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.PartSetChange;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.RowPartitions;
import io.millrace.storage.table.TableStorage;
import io.millrace.values.type.Block;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** A store with one table in a temporary directory, which is deleted on close. Owned by one thread. */
final class ScratchStore implements AutoCloseable {
    private final Stages stages;
    private final Path directory;
    private final PartStore store;
    private final TableStorage table;
    private final List<List<PartFact>> prepared = new ArrayList<>();
    private long blockNumber;

    ScratchStore(Stages stages) {
        this.stages = stages;
        try {
            directory = Files.createTempDirectory("millrace-jmh-");
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        store = PartStore.open(directory, StoreOptions.DEFAULT);
        table = TableStorage.open(store, UUID.randomUUID(), stages.layout());
    }

    PartStore store() {
        return store;
    }

    TableStorage table() {
        return table;
    }

    /** Sorts, encodes, writes, syncs, takes in and records one part: what an insert does before its commit. */
    List<PartFact> prepare(Block block) {
        SortKey key = stages.sortKey(block);
        InsertRows rows = new InsertRows(block, RowPartitions.single(stages.workload().partitionId()), key, List.of());
        List<PartFact> done = table.prepare("jmh", rows);
        prepared.add(done);
        return done;
    }

    /** Removes what was prepared and not published. */
    void discard() {
        prepared.forEach(parts -> table.discard(parts.stream().map(PartFact::partId).toList()));
        prepared.clear();
    }

    /** Makes a prepared block visible. */
    void publish(List<PartFact> block) {
        PartSetChange change = table.change();
        block.forEach(fact -> change.add(fact.at(++blockNumber), "r1"));
        change.commit();
        prepared.remove(block);
    }

    /** Bytes of all visible parts. */
    long sizeBytes() {
        try (PartSnapshot snapshot = table.snapshot()) {
            return snapshot.sizeBytes();
        }
    }

    @Override
    public void close() {
        discard();
        table.close();
        store.close();
        try {
            FileTree.delete(directory);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
