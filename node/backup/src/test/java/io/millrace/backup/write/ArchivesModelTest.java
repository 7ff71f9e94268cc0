package io.millrace.backup.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backup.format.BackupHead;
import io.millrace.backup.place.BackupPlace;
import io.millrace.coordination.log.PartFact;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Random backups, increments and deletions. Each may fail at any operation of the store, or be overtaken there by another node. */
final class ArchivesModelTest {
    private static final List<String> NAMES = List.of("a", "b", "c", "a/" + "0".repeat(32), "other/d");
    private static final String FOREIGN = "a/somebody's.txt";

    @TempDir
    private Path dir;

    @Test
    void noBackupThatRemainsIsHarmedAndNothingIsLeft() {
        long first = Long.getLong("seed", 1);
        AtomicInteger increments = new AtomicInteger();
        for (long seed = first; seed < first + Long.getLong("rounds", 15); seed++) {
            try (BackupScene scene = new BackupScene(dir, false, seed)) {
                new World(scene, seed, increments).run();
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("-Dseed=" + seed, e);
            }
        }
        assertThat(increments).as("increments that need files of others").hasPositiveValue();
    }

    private static final class World {
        private final BackupScene scene;
        private final Random random;
        private final AtomicInteger increments;
        private final boolean isShared;
        /** Then a node that stands still loses its lock. What it writes when it goes on may stay. */
        private final boolean hasTakeovers;
        private final String password;
        private final Map<String, List<PartFact>> promised = new TreeMap<>();

        World(BackupScene scene, long seed, AtomicInteger increments) {
            this.scene = scene;
            this.random = new Random(seed * 7919);
            this.increments = increments;
            this.isShared = seed % 2 == 0;
            this.hasTakeovers = seed % 3 == 0;
            this.password = seed % 5 == 0 ? "p" : null;
        }

        private BackupPlace place(String name) {
            return isShared ? scene.s3(name) : scene.file(name);
        }

        private String anyName() {
            return NAMES.get(random.nextInt(NAMES.size()));
        }

        void run() {
            scene.bucket.at("").put(FOREIGN, new byte[1]);
            for (int step = 0; step < 30; step++) {
                String shard = random.nextBoolean() ? "01" : "02";
                scene.partsOf(shard).removeIf(_ -> random.nextInt(4) == 0);
                scene.addPart(shard, "1", 1 + random.nextInt(50));
                String name = anyName();
                disturb(name);
                act("n1", name);
                scene.bucket.beforeEach((_, _) -> {});
                checkAll();
            }
            NAMES.forEach(name -> scene.delete(place(name)));
            assertThat(scene.bucket.keys()).contains(FOREIGN);
            if (!hasTakeovers) {
                assertThat(scene.bucket.keys()).containsExactly(FOREIGN);
            }
            assertThat(scene.openCuts).hasValue(0);
        }

        private void disturb(String name) {
            AtomicInteger left = new AtomicInteger(random.nextInt(60));
            int kind = random.nextInt(5);
            scene.bucket.beforeEach((operation, key) -> {
                int at = left.getAndDecrement();
                if ((kind == 0 && at <= 0) || (kind == 1 && at == 0)) { // a crash, or one failure
                    throw new UserException(ErrorCode.CANNOT_OPEN_FILE, "fault at " + operation + " of " + key);
                }
                if ((kind == 2 || kind == 3) && at == 0) {
                    String other = hasTakeovers && kind == 2 ? name : anyName();
                    if (hasTakeovers || !other.equals(name)) {
                        act("n2", other);
                    }
                }
            });
        }

        private void act(String node, String name) {
            try {
                if (random.nextInt(5) < 2) {
                    try {
                        promised.remove(name);
                        scene.on(node).delete(place(name), new BackupScene.Watch());
                    } finally {
                        promised.remove(name); // it may have been written just before the deletion took the lock
                    }
                    return;
                }
                List<String> bases = List.copyOf(promised.keySet());
                BackupPlace base = bases.isEmpty() || random.nextInt(5) == 0 ? null
                        : place(bases.get(random.nextInt(bases.size())));
                BackupHead head = scene.backup(node, "ALL", place(name), base,
                        password == null ? "" : "password = 'p'");
                increments.addAndGet(head.holders().size());
                scene.bucket.beforeEach((_, _) -> {});
                if (!hasTakeovers || isFinished(name)) { // it may have been dropped while it tidied up
                    promised.put(name, scene.facts());
                }
            } catch (UserException e) {
                assertThat(e.code()).as(e.getMessage())
                        .isIn(ErrorCode.CANNOT_OPEN_FILE, ErrorCode.BACKUP_ALREADY_EXISTS,
                                ErrorCode.BACKUP_NOT_FOUND, ErrorCode.BACKUP_DAMAGED, ErrorCode.CANNOT_BACKUP_TABLE,
                                ErrorCode.FAILED_TO_SYNC_BACKUP_OR_RESTORE);
            }
        }

        private boolean isFinished(String name) {
            return scene.bucket.keys().contains(name + "/manifest");
        }

        private void checkAll() {
            promised.forEach((name, facts) -> assertThat(scene.read(scene.open(place(name), password))).as(name)
                    .isEqualTo(facts));
            NAMES.stream()
                    .filter(this::isFinished)
                    .forEach(name -> assertThat(scene.verify(place(name), password)).as(name).isEmpty());
        }
    }
}
