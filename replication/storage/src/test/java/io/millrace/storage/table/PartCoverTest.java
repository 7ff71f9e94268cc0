package io.millrace.storage.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Random logs against a model that knows which inserts are in each part. */
final class PartCoverTest {
    @Test
    void showsNoInsertTwiceAndLosesNone() {
        int[] covers = new int[2];
        for (int seed = 0; seed < 150; seed++) {
            Model model = new Model(seed);
            for (int step = 0; step < 60; step++) {
                model.step();
                model.check(covers);
            }
        }
        assertThat(covers[0]).as("partial covers").isGreaterThan(100);
        assertThat(covers[1]).as("whole covers").isGreaterThan(100);
    }

    private static final class Model {
        private final int seed;
        private final Random random;
        private final List<PartRecord> truth = new ArrayList<>();
        private final Map<PartId, Set<Long>> inserts = new HashMap<>();
        private final Map<PartId, PartRecord> disk = new HashMap<>();
        private final Set<Long> mustShow = new HashSet<>();
        private PartCover cover = new PartCover();
        private long number;

        Model(int seed) {
            this.seed = seed;
            this.random = new Random(seed);
        }

        void step() {
            List<Runnable> batch = new ArrayList<>();
            boolean isClone = random.nextInt(6) == 0;
            for (int i = random.nextInt(5); i >= 0; i--) {
                batch.add(entry(!isClone && random.nextBoolean()));
            }
            if (isClone) {
                batch = new ArrayList<>(List.of(
                        () -> cover.reset(truth.stream().map(part -> part.withState(PartState.KNOWN, 0)).toList())));
            }
            PartId any = new PartId(0, number - random.nextInt(8));
            if (random.nextInt(4) == 0) {
                batch.add(() -> cover.lose(any, 0));
                mustShow.removeAll(inserts.getOrDefault(any, Set.of()));
            } else {
                batch.add(() -> cover.arrive(any, 0));
            }
            if (random.nextBoolean()) { // the disk refuses the first try
                batch.forEach(Runnable::run);
                cover.rollBack();
            }
            batch.forEach(Runnable::run);
            cover.differences().forEach(each -> disk.compute(each.part(), (_, _) -> each.after()));
            if (random.nextInt(8) == 0) { // a restart
                cover = new PartCover();
                disk.values().forEach(cover::add);
            }
            cover.accept();
        }

        private Runnable entry(boolean isLocal) {
            number++;
            int kind = truth.isEmpty() ? 0 : random.nextInt(10);
            if (kind < 5) {
                PartRecord part = part(number, number, Set.of(number), isLocal);
                truth.add(part);
                return () -> cover.add(part);
            }
            int from = random.nextInt(truth.size());
            if (kind == 5) {
                PartId dropped = truth.remove(from).partId();
                mustShow.removeAll(inserts.get(dropped));
                return () -> cover.remove(dropped);
            }
            List<PartRecord> sources = truth.subList(from, Math.min(truth.size(), from + 1 + random.nextInt(3)));
            List<PartId> ids = sources.stream().map(PartRecord::partId).toList();
            PartRecord result = part(sources.getFirst().fact().minBlock(), sources.getLast().fact().maxBlock(),
                    Set.copyOf(insertsOf(sources)), isLocal);
            sources.clear();
            sources.add(result);
            return () -> cover.replace(ids, result.withLineage(0));
        }

        private PartRecord part(long minBlock, long maxBlock, Set<Long> content, boolean isLocal) {
            PartFact fact = new PartFact(new PartId(0, number), "all", 1, 1, new ContentChecksum(0, 0), "", 0, minBlock,
                    maxBlock, 0, List.of());
            inserts.put(fact.partId(), content);
            if (isLocal) {
                mustShow.addAll(content);
            }
            return new PartRecord(new UUID(1, 1), fact, isLocal ? PartState.LOCAL : PartState.KNOWN, "", "", 0,
                    content.stream().mapToLong(insert -> PartRecord.lineageOf(new PartId(0, insert))).sum());
        }

        private List<Long> insertsOf(List<PartRecord> parts) {
            return parts.stream().flatMap(part -> inserts.get(part.partId()).stream()).toList();
        }

        void check(int[] covers) {
            List<Long> shown = insertsOf(disk.values().stream().filter(part -> part.state().hasBytes()).toList());
            Set<Long> distinct = new HashSet<>(shown);
            assertThat(shown.size()).as("seed %d: none twice", seed).isEqualTo(distinct.size());
            assertThat(distinct.containsAll(mustShow)).as("seed %d: none lost", seed).isTrue();
            insertsOf(truth).stream().filter(distinct::contains).forEach(mustShow::add);
            int expectedRecords = truth.size();
            for (PartRecord wanted : truth) {
                PartRecord part = disk.get(wanted.partId());
                List<PartRecord> standIns = disk.values()
                        .stream()
                        .filter(each -> each.state() == PartState.STAND_IN
                                && each.fact().minBlock() >= part.fact().minBlock()
                                && each.fact().maxBlock() <= part.fact().maxBlock())
                        .toList();
                if (part.state() == PartState.KNOWN && !standIns.isEmpty()) {
                    boolean isWhole = Set.copyOf(insertsOf(standIns)).equals(inserts.get(part.partId()));
                    assertThat(PartCover.isWhole(part, standIns)).as("seed %d: whole", seed).isEqualTo(isWhole);
                    covers[isWhole ? 1 : 0]++;
                    expectedRecords += standIns.size();
                }
            }
            assertThat(disk.size()).as("seed %d: no stray stand-in", seed).isEqualTo(expectedRecords);
        }
    }
}
