package io.millrace.clustertests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.millrace.database.refresh.RefreshFailpoints;
import io.millrace.jobs.runner.JobFailpoints;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/**
 * The short form of {@code cluster-tests/run simulate}: always the same seeds, so that a change of the code, and not a draw, is what
 * turns it red; new ones are the command's. A slow machine takes longer, and runs no fewer of them. {@code -Dsimulation.seed=S} sets
 * the first seed (1), {@code -Dsimulation.seeds=N} how many of each size.
 */
@Tag("repeated")
final class SimulationIT {
    private static final boolean IS_LONG = Boolean.getBoolean("millrace.tests.long");
    // In the long form, each is about a quarter of a minute of one core.
    private static final long ORDINARY_SEEDS = IS_LONG ? 20 : 6;
    private static final long SMALL_SEEDS = IS_LONG ? 100 : 30;
    private static final long JOB_SEEDS = IS_LONG ? 8 : 3;
    private static final long STATEMENT_SEEDS = IS_LONG ? 40 : 12;
    private static final long VIEW_SEEDS = IS_LONG ? 8 : 2;
    private static final long MAX_STATEMENT_SEEDS = 120;
    private static final Logger ROOT = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    private static Level level;

    @BeforeAll
    static void silence() {
        level = ROOT.getLevel();
        ROOT.setLevel(Level.OFF);
    }

    @AfterAll
    static void speakAgain() {
        ROOT.setLevel(level);
    }

    @Test
    void theSameSeedGivesTheSameRun() {
        for (long seed : IS_LONG ? new long[] {3, 16, 17, 42} : new long[] {3}) {
            World.Outcome first = new World(seed, Plan.Size.ORDINARY, false).run();
            World.Outcome between = new World(seed + 1, Plan.Size.ORDINARY, false).run();
            World.Outcome second = new World(seed, Plan.Size.ORDINARY, false).run();
            assertThat(second.traceHash()).as("seed %s", seed).isEqualTo(first.traceHash());
            assertThat(second.events()).isEqualTo(first.events());
            assertThat(between.traceHash()).isNotEqualTo(first.traceHash());
        }
    }

    @ParameterizedTest
    @CsvSource({"35358478, the only copy of a reprocessed part is away",
        "5121, a former table is dropped during a job", "5271, a node without ZooKeeper has missed a whole job"})
    void aRareOrderOfEventsBreaksNoJob(long seed, String events) throws InterruptedException {
        Batch batch = new Batch(seed, 1, Plan.Size.JOBS, () -> false, false, System.out::println);
        batch.run(1);

        assertThat(batch.failures()).as(events).extracting(Batch::describe).isEmpty();
    }

    @Test
    void aRepairMayEndAfterItsPartWasFetched() throws InterruptedException {
        Batch batch = new Batch(140004099, 1, Plan.Size.SMALL, () -> false, false, System.out::println);
        batch.run(1);

        assertThat(batch.failures()).extracting(Batch::describe).isEmpty();
    }

    @Test
    void aLostPartLeavesTheHashOfAnInsertThatWasDeletedBeforeItsMerge() throws InterruptedException {
        Batch batch = new Batch(717519789, 1, Plan.Size.SMALL, () -> false, false, System.out::println);
        batch.run(1);

        assertThat(batch.failures()).extracting(Batch::describe).isEmpty();
    }

    @Test
    void theSameSeedGivesTheSameJobs() {
        World.Outcome first = new World(12, Plan.Size.JOBS, false).run();

        assertThat(new World(12, Plan.Size.JOBS, false).run().traceHash()).isEqualTo(first.traceHash());
        assertThat(first.counts().failpoints()).containsKey(JobFailpoints.AFTER_CUTOVER);
    }

    @Test
    void theSameSeedGivesTheSameStatements() {
        for (long seed = 1; seed <= (IS_LONG ? 10 : 2); seed++) {
            long first = new World(seed, Plan.Size.STATEMENTS, false).run().traceHash();
            assertThat(new World(seed, Plan.Size.STATEMENTS, false).run().traceHash()).as("seed %s", seed)
                    .isEqualTo(first);
        }
    }

    @Test
    void theSameSeedGivesTheSameRoundsOfViews() {
        World.Outcome first = new World(1, Plan.Size.VIEWS, false).run();

        assertThat(new World(1, Plan.Size.VIEWS, false).run().traceHash()).isEqualTo(first.traceHash());
        assertThat(first.counts().failpoints()).containsKey(RefreshFailpoints.AFTER_COMMIT);
    }

    /** Any change of the code gives these seeds other runs. So it runs further ones until each kind has succeeded. */
    @Test
    void noHistoryOfStatementsHasAnAnomalyAndEachKindSucceeds() throws InterruptedException {
        FaultCounts counts = new FaultCounts();
        long from = Long.getLong("simulation.seed", 1);
        long seeds = Long.getLong("simulation.seeds", STATEMENT_SEEDS);
        for (long done = 0; done < seeds
                || (done < MAX_STATEMENT_SEEDS && !counts.neverSucceeded().isEmpty()); done += 4) {
            Batch batch = new Batch(from + done, 4, Plan.Size.STATEMENTS, () -> false, false, System.out::println);
            batch.run(2);
            assertThat(batch.failures()).as("seeds that broke an invariant").extracting(Batch::describe).isEmpty();
            counts.add(batch.counts());
        }
        System.out.println("simulation: " + counts.statementSummary());
        assertThat(counts.neverSucceeded()).as("kinds of statements that never succeeded").isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"ORDINARY", "SMALL", "JOBS", "VIEWS"})
    void noInvariantIsBrokenByAnyFault(Plan.Size size) throws InterruptedException {
        long from = Long.getLong("simulation.seed", 1);
        long seeds = Long.getLong("simulation.seeds", switch (size) {
            case ORDINARY -> ORDINARY_SEEDS;
            case SMALL -> SMALL_SEEDS;
            case JOBS -> JOB_SEEDS;
            case STATEMENTS -> STATEMENT_SEEDS;
            case VIEWS -> VIEW_SEEDS;
        });
        System.out.println("simulation: " + seeds + " seeds from " + from + ", " + size);
        Batch batch = new Batch(from, seeds, size, () -> false, false, System.out::println);
        batch.run(2);
        System.out.println("simulation: " + batch.summary());
        assertThat(batch.failures()).as("seeds that broke an invariant").extracting(Batch::describe).isEmpty();
        batch.missed().forEach(missed -> System.out.println("simulation: " + missed));
        assertThat(batch.runs()).isEqualTo(seeds);
    }
}
