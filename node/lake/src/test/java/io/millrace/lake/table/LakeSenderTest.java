package io.millrace.lake.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.failpoint.DeclaredFailpoints;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.table.iceberg.ViewRows;
import io.millrace.database.table.outbox.OutboxQueue;
import io.millrace.database.table.outbox.OutboxQueue.OutboxPart;
import io.millrace.database.table.outbox.SendingNote;
import io.millrace.lake.api.LakeAppend;
import io.millrace.lake.api.LakeOwner;
import io.millrace.lake.api.LakeProgress;
import io.millrace.lake.api.LakeSources;
import io.millrace.lake.api.LakeTable;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.part.TableLayout;
import io.millrace.values.column.LongColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Three senders without a lease. At each step one may crash, or stand still while the others run. A commit may be lost, arrive late or lose
 * its reply, and a node may learn of a new column late.
 */
final class LakeSenderTest {
    private static final int SEEDS = 200;
    private static final TableColumn FIRST = new TableColumn(1, "first", NumberType.INT64);
    private static final TableColumn ADDED = new TableColumn(2, "added", NumberType.INT64);

    /** Something that the protocol needs, taken away. */
    enum Flaw {
        NONE, NO_CHECK_IN_COMMIT, NO_PROGRESS, NO_SYNC, HIDES_MISSING_PARCELS, HIDES_VERSIONS, NO_PUBLISHING
    }

    /** @param width 1 before the column was added, and 2 afterwards */
    private record Row(long index, int width) {}

    private static final class Model {
        private final Random random;
        private final Flaw flaw;
        private final List<Replica> replicas = List.of(new Replica(), new Replica(), new Replica());
        private final List<Row> inserted = new ArrayList<>();
        private final NavigableSet<Long> outbox = new TreeSet<>();
        private final List<Row> lake = new ArrayList<>();
        private final List<Runnable> lateCommits = new ArrayList<>();
        private final Set<String> crashes = new TreeSet<>();
        private Optional<LakeProgress> progress = Optional.empty();
        private int schemaVersion;
        private int lakeWidth = 1;
        private int commitCount;
        private final AtomicInteger openCount = new AtomicInteger();
        private Runnable upkeep = () -> {
            throw new UserException(ErrorCode.S3_ERROR, "no listing is allowed");
        };
        /** The rows of the lake that readers find. No commit changes it, as each may fail to write its hint. */
        private int publishedCount;
        private boolean hasDroppedUnpublished;
        private SendingNote note = SendingNote.NONE;
        private boolean hasDoubted;
        private boolean isCalm;

        Model(long seed, Flaw flaw) {
            this.random = new Random(seed);
            this.flaw = flaw;
        }

        void insert() {
            inserted.add(new Row(inserted.size(), schemaVersion + 1));
            outbox.add(inserted.getLast().index());
        }

        boolean deliversOnce() {
            for (int i = 0; i < 200; i++) {
                schemaVersion = i / 100;
                event();
            }
            return drains() && !hasDoubted;
        }

        /** Whether the lake has each row once, after the faults have ended. */
        boolean drains() {
            isCalm = true;
            Replica last = replicas.getFirst();
            last.knownVersion = schemaVersion;
            for (int i = 0; i < 1000 && !outbox.isEmpty(); i++) {
                last.follow();
                last.work();
            }
            lateCommits.forEach(Runnable::run);
            return outbox.isEmpty() && lake.equals(inserted) && !hasDroppedUnpublished;
        }

        private void event() {
            Replica replica = replicas.get(random.nextInt(replicas.size()));
            switch (random.nextInt(12)) {
                case 0, 1 -> insert();
                case 2, 3 -> replica.follow();
                case 4 -> replica.knownVersion = replica.isWorking ? replica.knownVersion : schemaVersion;
                case 5 -> {
                    if (!lateCommits.isEmpty()) {
                        lateCommits.remove(random.nextInt(lateCommits.size())).run();
                    }
                }
                default -> replica.work();
            }
        }

        private void reach(String place) {
            while (!isCalm && random.nextInt(5) == 0) {
                event();
            }
            if (!isCalm && random.nextInt(20) == 0) {
                crashes.add(place);
                throw new RetriableException(place);
            }
        }

        private final class Replica implements OutboxQueue, LakeSender.Target {
            private final LakeSender sender = new LakeSender(this, "id", this, new UpkeepThread(Threads.PLATFORM),
                    Ticker.SYSTEM, Model.this::reach);
            private List<OutboxPart> seen = List.of();
            private int knownVersion;
            private boolean isWorking;

            void work() {
                if (!isWorking) {
                    isWorking = true;
                    try {
                        sender.doWork();
                    } catch (RetriableException | UnknownOutcomeException crashed) {
                        // It starts again in a later event.
                    }
                    isWorking = false;
                }
            }

            void follow() {
                seen = outbox.stream()
                        .map(index -> new OutboxPart(index, "m" + index, 10_000,
                                flaw == Flaw.HIDES_VERSIONS ? 0 : inserted.get(index.intValue()).width() - 1,
                                isCalm || random.nextInt(8) > 0))
                        .filter(outboxPart -> outboxPart.isHere() || flaw != Flaw.HIDES_MISSING_PARCELS)
                        .toList();
            }

            @Override
            public List<OutboxPart> first(int most) {
                return seen.stream().limit(most).toList();
            }

            @Override
            public Optional<OutboxPart> lastUpTo(long index) {
                return seen.reversed().stream().filter(outboxPart -> outboxPart.index() <= index).findFirst();
            }

            @Override
            public void read(OutboxPart outboxPart, List<TableColumn> columns, Consumer<Block> to) {
                assertThat(outboxPart.isHere()).isTrue();
                int width = Math.min(columns.size(), inserted.get((int) outboxPart.index()).width());
                to.accept(new Block(new TableLayout(0, columns.subList(0, width), List.of()).schema(),
                        Collections.nCopies(width, new LongColumn(new long[] {outboxPart.index()}, 0, 1)), 1));
            }

            @Override
            public long sync() {
                reach("sync");
                if (flaw != Flaw.NO_SYNC) {
                    follow();
                }
                return inserted.size() - 1L;
            }

            @Override
            public SendingNote readNote() {
                hasDoubted = true;
                return note;
            }

            @Override
            public void updateNote(UnaryOperator<SendingNote> change) {
                throw new AssertionError("a lake needs no note");
            }

            @Override
            public void dropUpTo(long index) {
                hasDroppedUnpublished |= lake.stream().skip(publishedCount).anyMatch(row -> row.index() <= index);
                outbox.headSet(random.nextLong(index + 1), true).clear(); // many parcels take several entries
                reach("between two entries of a drop");
                outbox.headSet(index, true).clear();
                reach("reply to a drop");
                follow();
            }

            @Override
            public String table() {
                return "db.lake";
            }

            @Override
            public TableLayout layout() {
                return new TableLayout(knownVersion, List.of(FIRST, ADDED).subList(0, knownVersion + 1), List.of());
            }

            @Override
            public LakeTable open() {
                reach("open");
                openCount.incrementAndGet();
                return new Table();
            }

            @Override
            public void committed(LakeAppend.Committed commit) {
                commitCount++;
            }
        }

        private final class Table implements LakeTable {
            @Override
            public Optional<LakeProgress> readProgress(String writerId) {
                Optional<LakeProgress> found = flaw == Flaw.NO_PROGRESS ? Optional.empty() : progress;
                reach("reply with the progress");
                return found;
            }

            @Override
            public void addColumns(Schema columns) {
                lakeWidth = Math.max(lakeWidth, columns.size());
            }

            @Override
            public Optional<LakeAppend> begin(String writerId, Optional<LakeProgress> expected, Schema columns) {
                assertThat(columns.size()).isLessThanOrEqualTo(lakeWidth);
                return Optional.<LakeAppend> of(new Append(expected)).filter(_ -> expected.equals(progress));
            }

            @Override
            public Optional<LakeAppend.Outcome> upsert(LakeOwner owner, ViewRows rows, Failpoints failpoints) {
                throw new AssertionError("a sender only appends");
            }

            @Override
            public void publish() {
                reach("publish");
                publishedCount = flaw == Flaw.NO_PUBLISHING ? 0 : lake.size();
            }

            @Override
            public void keepUp(String writerId) {
                upkeep.run();
            }

            @Override
            public LakeSources readSources() {
                throw new AssertionError("not for a sender");
            }

            @Override
            public void recordSources(Map<String, String> groups) {
                throw new AssertionError("not for a sender");
            }

            @Override
            public void close() {
                openCount.decrementAndGet();
            }
        }

        private final class Append implements LakeAppend {
            private final Optional<LakeProgress> expected;
            private final List<Row> rows = new ArrayList<>();

            Append(Optional<LakeProgress> expected) {
                this.expected = expected;
            }

            @Override
            public void write(Block block) {
                rows.add(new Row(((LongColumn) block.column(0)).valueAt(0), block.schema().size()));
                reach("write");
            }

            @Override
            public boolean isFull() {
                return !isCalm && random.nextInt(4) == 0;
            }

            private boolean apply(LakeProgress next) {
                boolean isTaken = expected.equals(progress) || flaw == Flaw.NO_CHECK_IN_COMMIT;
                if (isTaken) {
                    lake.addAll(rows);
                    progress = Optional.of(next);
                }
                return isTaken;
            }

            @Override
            public Outcome commit(LakeProgress next) {
                int fault = isCalm ? -1 : random.nextInt(10);
                switch (fault) {
                    case 0 -> apply(next);
                    case 1 -> lateCommits.add(() -> apply(next));
                    case 2 -> {
                        return new Committed(1, rows.size(), 1, 1); // a reply that is not true
                    }
                    case 3 -> {
                        // The request is lost.
                    }
                    default -> {
                        return apply(next) ? new Committed(1, rows.size(), 1, 1) : new ProgressMoved();
                    }
                }
                return new Unknown(new RetriableException("no reply"));
            }

            @Override
            public void close() {}
        }
    }

    @Test
    void eachRowArrivesOnceWithAllItsColumns() {
        Set<String> crashes = new TreeSet<>();
        for (int seed = 0; seed < SEEDS; seed++) {
            Model model = new Model(seed, Flaw.NONE);
            assertThat(model.deliversOnce()).as("seed %d: %s", seed, model.lake).isTrue();
            model.replicas.forEach(replica -> replica.sender.close());
            assertThat(model.openCount.get()).as("open tables, seed %d", seed).isZero();
            crashes.addAll(model.crashes);
        }
        assertThat(crashes).containsAll(DeclaredFailpoints.in(IcebergFailpoints.class));
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aFlawIsNoticed(Flaw flaw) {
        assertThat(IntStream.range(0, SEEDS).allMatch(seed -> new Model(seed, flaw).deliversOnce())).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"500, other", "1, other"})
    void aProgressOfAnotherLogStopsTheSenderUntilDuplicatesAreAllowed(long index, String mark) {
        Model model = new Model(0, Flaw.NONE);
        IntStream.range(0, 3).forEach(_ -> model.insert());
        model.progress = Optional.of(new LakeProgress(index, mark));
        assertThat(model.drains()).isFalse();
        assertThat(model.lake).isEmpty();
        model.note = model.note.allowingRepeatsUpTo(2);
        assertThat(model.drains()).isTrue();
    }

    @Test
    void anHourOfBlocksIsOneCommit() {
        Model model = new Model(0, Flaw.NONE);
        IntStream.range(0, 36_000).forEach(_ -> model.insert());
        assertThat(model.drains()).isTrue();
        assertThat(model.commitCount).isOne();
    }

    @Test
    void commitsGoOnDuringTheUpkeepWhichEndsWithTheSender() {
        Model model = new Model(0, Flaw.NONE);
        AtomicInteger interruptedCount = new AtomicInteger();
        model.upkeep = () -> {
            try {
                assertThat(new CountDownLatch(1).await(30, TimeUnit.SECONDS)).as("nobody has stopped it").isTrue();
            } catch (InterruptedException _) {
                interruptedCount.incrementAndGet();
            }
        };
        for (int i = 0; i < 3; i++) {
            model.insert();
            assertThat(model.drains()).isTrue();
        }
        assertThat(model.openCount).as("the table of the upkeep").hasValue(1);
        model.replicas.getFirst().sender.close();
        assertThat(interruptedCount).hasValue(1);
        assertThat(model.openCount).hasValue(0);
    }
}
