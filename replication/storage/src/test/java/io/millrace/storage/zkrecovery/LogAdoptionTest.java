package io.millrace.storage.zkrecovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import io.millrace.storage.cold.ColdDisk;
import io.millrace.storage.cold.ColdDisks;
import io.millrace.storage.detached.DetachedParts;
import io.millrace.storage.memory.MemoryObjects;
import io.millrace.storage.part.PartSpec;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.replica.ClosedReplica;
import io.millrace.storage.replica.ReplicaChanges;
import io.millrace.storage.rocks.StoreOptions;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.store.Preparation;
import io.millrace.storage.store.StoreBatch;
import io.millrace.storage.store.StoredPart;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.RowPartitions;
import io.millrace.storage.table.TableStorage;
import io.millrace.values.column.LongColumnBuilder;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node b has applied four inserts, at the indexes 0 to 3. The last one came from Kafka. */
final class LogAdoptionTest {
    private static final UUID TABLE = new UUID(1, 2);
    private static final TablePath PATH = TablePath.of(TABLE, "01");
    private static final Schema SCHEMA = new Schema(List.of(new Field("k", NumberType.UINT64)));
    private static final TableLayout LAYOUT = TableLayout.of(SCHEMA, List.of());

    private final Znodes znodes = new MemoryZooKeeper(InstantSource.system()).connect();
    private final List<PartId> parts = new ArrayList<>();
    private PartStore store;
    private ClosedReplica replica;

    @BeforeEach
    void applyInserts(@TempDir Path dir) {
        store = PartStore.open(dir, StoreOptions.DEFAULT);
        try (TableStorage table = TableStorage.open(store, TABLE, LAYOUT)) {
            for (int index = 0; index < 4; index++) {
                LongColumnBuilder keys = new LongColumnBuilder(1);
                keys.append(index);
                PartFact part = table
                        .prepare("token",
                                new InsertRows(new Block(SCHEMA, List.of(keys.build()), 1), RowPartitions.single("all"),
                                        SortKey.NONE,
                                        index == 3 ? List.of(new SourceRange("id", "topic", 0, 0, 1)) : List.of()))
                        .getFirst();
                table.change().add(part.at(index), "b").commit();
                parts.add(part.partId());
            }
        }
        replica = new ClosedReplica(store, TABLE);
        replica.setBack(3, 3, 0); // stores the applied index
    }

    @AfterEach
    void close() {
        store.close();
    }

    /** Twice, as after a crash. */
    private List<String> adopt(ClusterSuccessor.Kind kind, List<String> members, LogOrigin origin) {
        String path = LogOrigin.path("old", TABLE, PATH);
        znodes.ensurePath(path);
        znodes.multi(List.of(new ZnodeOp.SetData(path, origin.encode(), 0)));
        LogAdoption adoption = new LogAdoption(znodes, store, "b",
                new ClusterSuccessor("old", "new", kind, 0, members, List.of()));
        LogAdoption.Table table = new LogAdoption.Table(TABLE, "t", Optional.of(PATH), Map.of("k", 1));
        List<String> notes = adoption.adopt(table);
        adoption.adopt(table);
        return notes;
    }

    private List<PartId> detached() {
        return new DetachedParts(store.looseFiles().orElseThrow(), TABLE).list()
                .stream()
                .map(part -> part.verify().partId())
                .toList();
    }

    private List<PartId> inState(PartState state) {
        return store.records(TABLE).stream().filter(part -> part.state() == state).map(PartRecord::partId).toList();
    }

    @Test
    void aReplicaThatIsBehindStaysAsItIs() {
        assertThat(adopt(ClusterSuccessor.Kind.EMPTIED, List.of("a"),
                new LogOrigin(9, "hash", Set.of(), Map.of(), Map.of())))
                .isEmpty();

        assertThat(replica.appliedIndex()).isEqualTo(3);
        assertThat(inState(PartState.LOCAL)).hasSize(4);
    }

    @Test
    void aReplicaThatIsAheadDetachesOnlyWhatCanBeAttachedWithoutDoubling() {
        List<String> notes = adopt(ClusterSuccessor.Kind.EMPTIED, List.of("a"),
                new LogOrigin(0, "hash", Set.of(parts.get(1)), Map.of(), Map.of()));

        assertThat(detached()).containsExactly(parts.get(2));
        assertThat(notes).hasSize(2).last().asString().contains("1 part with", "overlapping");
        assertThat(replica.appliedIndex()).as("below the base, so that it clones").isEqualTo(-1);
        assertThat(inState(PartState.LOCAL)).containsExactly(parts.get(0));
        try (TableStorage table = TableStorage.open(store, TABLE, LAYOUT)) {
            table.change()
                    .add(table.prepared()
                            .stream()
                            .filter(part -> part.partId().equals(parts.get(1)))
                            .findFirst()
                            .orElseThrow()
                            .fact()
                            .at(99), "b")
                    .commit();
            assertThat(table.rowCount()).as("with the part that was rolled forward").isEqualTo(2);
        }
    }

    @Test
    void aReplicaThatHasForkedDetachesWhatThePlanSays() {
        adopt(ClusterSuccessor.Kind.OUTDATED, List.of("a", "b"),
                new LogOrigin(9, "hash", Set.of(), Map.of("b", 1L), Map.of("b", Set.of(parts.get(2)))));

        assertThat(detached()).containsExactly(parts.get(2));
        assertThat(replica.appliedIndex()).isEqualTo(1);
        assertThat(inState(PartState.PREPARED)).containsExactlyInAnyOrder(parts.get(2), parts.get(3));
    }

    @Test
    void anotherHistoryOfTheSameLengthIsNotTakenForTheBase() {
        assertThat(
                adopt(ClusterSuccessor.Kind.OUTDATED, List.of("a"),
                        new LogOrigin(3, "hash", Set.of(), Map.of(), Map.of())))
                .singleElement()
                .asString()
                .contains("4 parts", "overlapping");

        assertThat(detached()).isEmpty();
        assertThat(replica.appliedIndex()).isEqualTo(-1);
    }

    @Test
    void aPlannedPartWithMessagesCannotBeAttachedBecauseKafkaSuppliesThem() {
        List<String> notes = adopt(ClusterSuccessor.Kind.OUTDATED, List.of("a", "b"),
                new LogOrigin(9, "hash", Set.of(), Map.of("b", 1L), Map.of("b", Set.of(parts.get(2), parts.get(3)))));

        assertThat(detached()).containsExactly(parts.get(2));
        assertThat(notes).last().asString().contains("1 part with", "overlapping");
    }

    private PartId moveOut(TableStorage table, int index) {
        return upload(table, index, PartRecord.RELOCATION_TOKEN_PREFIX + index);
    }

    private PartId upload(TableStorage table, int index, String token) {
        PartFact source = table.partSet().get(index).fact();
        try (PartSnapshot held = table.index().snapshotOf(List.of(source.partId())).orElseThrow();
                Preparation preparation = store.begin(token, Optional.of(ColdPlace.of("s3", "old", TABLE)))) {
            preparation.copy(new PartSpec(new PartId(9, index), TABLE, "all", LAYOUT, 0, source.sourceRanges()), source,
                    held.parts().getFirst().stored(), _ -> {});
            StoredPart copy = preparation.ingest().getFirst();
            table.adopt(copy, token);
            return copy.partId();
        }
    }

    @Test
    void aColdPartThatOnlyThisNodeHasKeepsItsPlaceAndItsObjectAndAMoveInDoubtIsNoInsert() {
        try (ColdDisks disks = new ColdDisks(
                List.of(ColdDisk.open("s3", new MemoryObjects(() -> 0).at(""), Optional.empty(), Meters.NONE)))) {
            store.coldParts().use(disks);
            PartId moved;
            PartId inDoubt;
            try (TableStorage table = TableStorage.open(store, TABLE, LAYOUT)) {
                inDoubt = moveOut(table, 0);
                moved = moveOut(table, 2);
            }
            store.commit(new StoreBatch().removePart(TABLE, parts.get(2))
                    .putPart(store.record(TABLE, moved).orElseThrow().withState(PartState.LOCAL, 0)));

            List<String> notes = adopt(ClusterSuccessor.Kind.EMPTIED, List.of("a"),
                    new LogOrigin(1, "hash", Set.of(), Map.of(), Map.of()));

            assertThat(notes.getFirst()).contains("1 cold part with 1 row is");
            assertThat(new DetachedParts(store.looseFiles().orElseThrow(), TABLE).keptCold()).containsExactly(moved);
            assertThat(detached()).isEmpty();
            assertThat(store.coldParts().needed()).containsExactlyInAnyOrder(moved, inDoubt);
        }
    }

    @Test
    void aPreparedColdPartFromAnotherShardIsKeptLikeAnInsert() {
        try (ColdDisks disks = new ColdDisks(
                List.of(ColdDisk.open("s3", new MemoryObjects(() -> 0).at(""), Optional.empty(), Meters.NONE)))) {
            store.coldParts().use(disks);
            PartId arrived;
            try (TableStorage table = TableStorage.open(store, TABLE, LAYOUT)) {
                arrived = upload(table, 0, ReplicaChanges.MOVE_TOKEN_PREFIX + 1);
            }

            adopt(ClusterSuccessor.Kind.EMPTIED, List.of("a"), new LogOrigin(1, "hash", Set.of(), Map.of(), Map.of()));

            assertThat(new DetachedParts(store.looseFiles().orElseThrow(), TABLE).keptCold()).containsExactly(arrived);
        }
    }
}
