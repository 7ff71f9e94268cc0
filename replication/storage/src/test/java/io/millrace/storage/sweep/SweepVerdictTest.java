package io.millrace.storage.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.log.PartId;
import io.millrace.coordination.table.TablePath;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The two pure decisions, and the form of keys. */
final class SweepVerdictTest {
    private static final UUID TABLE = new UUID(1, 2);
    private static final List<TablePath> LOGS = List.of(TablePath.of(TABLE, "01"), TablePath.of(TABLE, "02"));
    private static final Duration GRACE = Duration.ofNanos(25);

    @Test
    void anObjectIsDueJustWhenItWasUnneededInAllRoundsOfAGracePeriod() {
        List<ColdObject> objects = IntStream.range(0, 6)
                .mapToObj(i -> new ColdObject(i < 4 ? "own" : "former", TABLE, new PartId(0, i), false))
                .toList();
        int dueCount = 0;
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            Map<ColdObject, Long> before = Map.of();
            Map<ColdObject, Integer> streaks = new HashMap<>();
            for (int round = 0; round < 20; round++) {
                Set<PartId> needed = new HashSet<>();
                List<NeedsAnswer> answers = new ArrayList<>();
                boolean isDoubted = false;
                for (int node = 0; node < 3; node++) {
                    Set<PartId> own = Set.of(new PartId(0, random.nextInt(40)));
                    needed.addAll(own);
                    boolean vouches = random.nextInt(30) > 0;
                    isDoubted |= !vouches;
                    answers.add(new NeedsAnswer("n" + node, own,
                            vouches ? Map.of(TABLE, LOGS.get(node / 2).path()) : Map.of(), Map.of()));
                }
                if (random.nextInt(30) == 0) {
                    answers.removeLast(); // the only node of its shard was removed
                    isDoubted = true;
                }
                Map<String, String> shared = random.nextInt(10) == 0 ? Map.of("former", "shared") : Map.of();
                // Round n asks from 10 n to 10 n + 6, so the grace period first lies between a round and the fourth after it.
                SweepVerdict verdict = SweepVerdict.of(objects, new SweepVerdict.Findings(answers, Map.of(TABLE, LOGS),
                        shared, 10L * round, 10L * round + 6), before, GRACE);
                for (ColdObject object : objects) {
                    boolean isKept = isDoubted || needed.contains(object.part())
                            || shared.containsKey(object.clusterId());
                    streaks.put(object, isKept ? 0 : streaks.getOrDefault(object, 0) + 1);
                }
                assertThat(verdict.due()).as("seed %d, round %d", seed, round)
                        .isEqualTo(objects.stream().filter(object -> streaks.get(object) >= 5).toList());
                dueCount += verdict.due().size();
                before = verdict.unneededAtNs();
            }
        }
        assertThat(dueCount).isGreaterThan(1000);
    }

    @Test
    void onlyTheMarkerOfAFormerIdThatHasFallenSilentExpires() {
        FolderUsers users = new FolderUsers("old", "new", List.of("old"));
        long lateMs = 100 + FolderUsers.SILENCE.toMillis();
        assertThat(users.objection(Map.of("new.since", 100L, "new", 100L, "old.since", 1L))).isEmpty();
        assertThat(users.objection(Map.of("new.since", 100L, "new", lateMs, "old", 99L))).isEmpty();
        assertThat(users.objection(Map.of("new.since", 100L, "new", lateMs - 1, "old", 99L))).get()
                .asString()
                .contains("7 days");
        assertThat(users.objection(Map.of("new.since", 100L, "new", 2 * lateMs, "old", 101L))).get()
                .asString()
                .contains("delete the object old/users/old");
        assertThat(users.objection(Map.of("new.since", 100L, "new", lateMs, "copy", 1L))).isPresent();
        assertThat(users.objection(Map.of())).isPresent();
    }

    @Test
    void onlyKeysOfTheExactFormAreObjects() {
        ColdObject object = new ColdObject("c", new UUID(10, 11), new PartId(12, 13), false);
        String key = object.key();
        assertThat(ColdObject.parse(key, false)).contains(object);
        for (String other : List.of(key + ".bak", "x/" + key, key.replace("d.sst", "D.sst"), key.replace("-000a", "-a"),
                key.replace(".sst", "xsst"), "c/users/c")) {
            assertThat(ColdObject.parse(other, false)).as(other).isEmpty();
        }
    }
}
