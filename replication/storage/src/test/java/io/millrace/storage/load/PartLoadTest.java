package io.millrace.storage.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.Mutation;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.coordination.log.MutationEvent;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.memory.MultiFault;
import io.millrace.storage.medium.PartFile;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.merge.MergeSettings;
import io.millrace.storage.merge.Mutator;
import io.millrace.storage.merge.SortedRows;
import io.millrace.storage.mergescheduler.TargetDisk;
import io.millrace.storage.move.KeyValueRecipe;
import io.millrace.storage.move.KeyValueRecipe.Row;
import io.millrace.storage.move.MoveCluster;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.store.ColdFailpoints;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Parts of shard a are loaded into shard b. */
final class PartLoadTest implements LoadReport {
    private final MoveCluster cluster = new MoveCluster(true, "a1", "b1", "b2");
    private final MoveCluster.Node loader = cluster.node("b1");
    private final List<String> notices = new ArrayList<>();
    private long files;
    private long bytes;

    /** The program {@code fail} throws. */
    private record FailingRecipe(KeyValueRecipe base) implements MergeRecipe, Mutator {
        @Override
        public TableLayout layout() {
            return base.layout();
        }

        @Override
        public SortedRows read(VisiblePart part) {
            return base.read(part);
        }

        @Override
        public MergeRule rule() {
            return base.rule();
        }

        @Override
        public MergeSettings settings() {
            return base.settings();
        }

        @Override
        public Mutator mutator() {
            return this;
        }

        @Override
        public SortedRows read(VisiblePart part, List<Mutation> mutations) {
            return base.read(part, checked(mutations));
        }

        @Override
        public boolean changes(VisiblePart part, List<Mutation> mutations, Runnable checkpoint) {
            return base.changes(part, checked(mutations), checkpoint);
        }

        private static List<Mutation> checked(List<Mutation> mutations) {
            if (mutations.stream().anyMatch(each -> each.command().program().equals("fail"))) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "no such dictionary");
            }
            return mutations;
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Override
    public void read(long moreFiles, long moreBytes) {
        files += moreFiles;
        bytes += moreBytes;
    }

    @Override
    public void notice(String text) {
        notices.add(text);
    }

    private List<SavedPart> save(Mutation... pending) {
        var _ = cluster.node("a1").rows(); // all are applied then
        try (PartSnapshot snapshot = cluster.node("a1").table.storage().snapshot()) {
            return snapshot.parts().stream().map(part -> {
                byte[] content = new byte[(int) part.fact().sizeBytes()];
                try (PartFile file = part.stored().openFile()) {
                    assertThat(file.read(0, content, 0, content.length)).isEqualTo(content.length);
                }
                return new SavedPart(part.fact(), List.of(pending), () -> new ByteArrayInputStream(content));
            }).toList();
        }
    }

    private static SavedPart coldOn(String disk, SavedPart part) {
        return new SavedPart(part.fact().placed(Optional.of(new ColdPlace(disk, "former/"))), part.pending(),
                part.file());
    }

    private PartLoad.Loaded load(List<SavedPart> parts) {
        try (PartLoad load = new PartLoad(
                new LoadTarget("t", loader.table, new FailingRecipe(cluster.recipe), cluster.targetDisk),
                Allowance.unlimited(), this)) {
            parts.forEach(load::add);
            return load.finish();
        }
    }

    private static Mutation mutation(long id, String program, boolean isLightweight) {
        return new Mutation(id, 0, new MutationCommand(List.of(program), List.of(), 0, isLightweight, program));
    }

    private void awaitNothingPrepared() {
        MoveCluster.await(() -> loader.table.storage().prepared().isEmpty());
    }

    @Test
    void theLastRowOfAKeyStaysTheLastAcrossBatches() {
        IntStream.range(0, 520).forEach(i -> cluster.insert(i % 2 * 3L));
        List<SavedPart> saved = save();

        PartLoad.Loaded loaded = load(saved);
        new LoadedParts("t", cluster.node("b2").table).await(loaded.logIndex(), () -> {});

        assertThat(cluster.node("b2").table.storage().rowCount()).isEqualTo(520).isEqualTo(loaded.rows());
        assertThat(cluster.node("b2").rows()).containsExactly(new Row(0, 519), new Row(3, 520));
        assertThat(files).isEqualTo(520);
        assertThat(bytes).isEqualTo(saved.stream().mapToLong(part -> part.fact().sizeBytes()).sum());
    }

    @Test
    void aMergedPartComesAsAnInsertedOneWithTheSameContent() {
        cluster.insert(0, 3);
        cluster.insert(3, 6);
        cluster.node("a1").merge();
        PartFact original = save().getFirst().fact();

        var _ = load(save());

        assertThat(loader.rows()).isEqualTo(cluster.node("a1").rows());
        PartFact copy = loader.table.storage().partSet().getFirst().fact();
        assertThat(List.of(original.level(), copy.level())).containsExactly(1, 0);
        assertThat(copy.contentChecksum()).isEqualTo(original.contentChecksum());
    }

    @Test
    void pendingMutationsAreAppliedAndAnEmptiedPartIsLeftOut() {
        cluster.insert(0, 3, 1, 2);

        PartLoad.Loaded loaded = load(save(mutation(7, "key 3", true), mutation(8, "key 1", false)));

        assertThat(loader.rows()).containsExactly(new Row(0, 1), new Row(2, 4));
        assertThat(List.of(loaded.savedRows(), loaded.rows())).containsExactly(4L, 2L);
        assertThat(loader.table.storage().partSet()).hasSize(2);
        awaitNothingPrepared();
    }

    @Test
    void coldPartsGoToTheFirstColdDiskOfTheTableOrElseToTheLocalOne() {
        cluster.insert(0, 3, 1, 2, 5);
        List<SavedPart> saved = save(mutation(7, "key 3", true)).stream()
                .map(part -> part.fact().tablePartition().equals("p1") ? part : coldOn("other", part))
                .toList();
        var _ = load(saved);
        assertThat(cluster.node("b2").disks()).containsExactly("p0@s3", "p1@default", "p2@s3");
        assertThat(cluster.node("b2").rows()).extracting(Row::key).containsExactlyInAnyOrder(0L, 1L, 2L, 5L);
        cluster.awaitJustLoggedObjectsNeeded();

        cluster.targetDisk = TargetDisk.LOCAL;
        var _ = load(saved);
        assertThat(loader.disks()).filteredOn(disk -> disk.endsWith("@default")).hasSize(4);
    }

    @Test
    void coldPartsThatAreLargerThanTheDiskPassThroughIt() {
        cluster.insert(new Random(1).longs(20_000, 0, 1L << 60).map(key -> key * 3).toArray());
        SavedPart large = save().getFirst();
        loader.merges.stop();
        loader.disk.setQuotaBytes(loader.disk.usedBytes() + 3 * large.fact().sizeBytes());
        // Four batches of two, as parts of different disks never share one.
        var _ = load(IntStream.range(0, 8).mapToObj(i -> coldOn("d" + i / 2, large)).toList());
        assertThat(loader.disks()).hasSize(8).containsOnly("p0@s3");
    }

    @ParameterizedTest
    @ValueSource(strings = {ColdFailpoints.UPLOAD_BEGUN, ColdFailpoints.UPLOAD_AFTER, ColdFailpoints.TAIL_KEPT,
        LoadFailpoints.AFTER_BATCH, LoadFailpoints.AFTER_COMMIT})
    void aLoaderThatCrashesKeepsOnlyTheObjectsThatTheLogNames(String failpoint) {
        cluster.insert(0);
        List<SavedPart> saved = List.of(coldOn("s3", save().getFirst()));
        loader.crashAt(failpoint);
        assertThatThrownBy(() -> load(saved)).hasMessageContaining("crashed");
        loader.restartAfterCrash();
        assertThat(cluster.node("b1").rows()).hasSize(failpoint.equals(LoadFailpoints.AFTER_COMMIT) ? 1 : 0);
        cluster.awaitJustLoggedObjectsNeeded();
    }

    @Test
    void anUploadThatEndsAfterItsTableWasDroppedIsNotNeeded() {
        cluster.insert(0);
        List<SavedPart> saved = List.of(coldOn("s3", save().getFirst()));
        cluster.failpoints = point -> {
            if (point.equals(ColdFailpoints.UPLOAD_AFTER)) {
                loader.replicas.drop(loader.table.tableId(), loader.table.path());
            }
        };
        assertThatThrownBy(() -> load(saved)).hasMessageContaining("was dropped");
        MoveCluster.await(() -> loader.context.store().coldParts().needed().isEmpty());
    }

    @Test
    void aMutationThatFailsIsLeftOutWithOneNotice() {
        cluster.insert(0, 3, 1);
        Mutation failing = new Mutation(7, 0, mutation(7, "fail", false).command(),
                Optional.of(new MutationEvent.Failed(7, "p0_0_0_0", "BAD_ARGUMENTS", "", 0)), List.of(), List.of(),
                false);

        var _ = load(save(failing, mutation(8, "key 3", true), mutation(9, "fail", false)));

        assertThat(loader.rows()).containsExactly(new Row(0, 1), new Row(1, 3));
        assertThat(notices).hasSize(2).allMatch(text -> text.contains("restored without it"));
    }

    @Test
    void aDeleteThatQueriesAppliedIsNeverLeftOut() {
        cluster.insert(0);

        assertThatThrownBy(() -> load(save(mutation(7, "fail", true))))
                .hasMessageContainingAll("Mutation 0000000007", "no such dictionary");
        assertThat(loader.rows()).isEmpty();
        awaitNothingPrepared();
    }

    @Test
    void theFileOfAnotherPartIsRefusedByName() {
        cluster.insert(0, 1);
        List<SavedPart> saved = save();

        assertThatThrownBy(() -> load(List.of(saved.getFirst(),
                new SavedPart(saved.getLast().fact(), List.of(), saved.getFirst().file()))))
                .isInstanceOfSatisfying(UserException.class,
                        e -> assertThat(e.code()).isEqualTo(ErrorCode.CORRUPTED_DATA))
                .hasMessageContaining("part " + saved.getLast().fact().name());
        assertThat(loader.rows()).isEmpty();
    }

    @Test
    void aLostReplyDoublesNoPart() {
        cluster.insert(0);
        for (MultiFault fault : MultiFault.values()) {
            long before = loader.table.storage().rowCount();
            cluster.failpoints = point -> {
                if (point.equals(LoadFailpoints.AFTER_BATCH)) {
                    loader.znodes.failNextMulti(fault);
                }
            };

            new LoadedParts("t", loader.table).await(load(save()).logIndex(), () -> {});

            assertThat(loader.table.storage().rowCount()).as("%s", fault).isEqualTo(before + 1);
        }
    }
}
