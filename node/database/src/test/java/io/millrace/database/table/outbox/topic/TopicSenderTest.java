package io.millrace.database.table.outbox.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.failpoint.DeclaredFailpoints;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.memory.ManualTicker;
import io.millrace.database.table.outbox.OutboxQueue;
import io.millrace.database.table.outbox.SendingNote;
import io.millrace.ingest.produce.PackedMessages;
import io.millrace.ingest.produce.TopicTransactions;
import io.millrace.ingest.produce.TopicTransactions.Progress;
import io.millrace.storage.part.TableColumn;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Three senders without a lease. At each step one may crash, or stand still while the others run. */
final class TopicSenderTest {
    private static final int SEEDS = 300;
    private static final Schema INDEX = new Schema(List.of(new Field("index", NumberType.UINT64)));
    private static final Schema SIZE = new Schema(List.of(new Field(PackedMessages.SIZE, NumberType.UINT32)));

    /** Something that the protocol needs, taken away. */
    enum Flaw {
        NONE, NO_FENCE, NO_PROGRESS, NO_SYNC, HIDES_MISSING_PARCELS, NO_NOTE
    }

    private static final class Model {
        private final Random random;
        private final Flaw flaw;
        private final ManualTicker ticker = new ManualTicker();
        private final List<Replica> replicas = List.of(new Replica(), new Replica(), new Replica());
        private final List<Long> inserted = new ArrayList<>();
        private final NavigableSet<Long> outbox = new TreeSet<>();
        private final List<Long> topic = new ArrayList<>();
        private final Set<String> crashes = new TreeSet<>();
        private Optional<Progress> progress = Optional.empty();
        private String topicIdentity = "out/first";
        private boolean losesProgress;
        private int epoch;
        private SendingNote note = SendingNote.NONE;
        private boolean isCalm;

        Model(long seed, Flaw flaw) {
            this.random = new Random(seed);
            this.flaw = flaw;
        }

        boolean deliversOnce() {
            for (int i = 0; i < 200; i++) {
                event();
            }
            return drains();
        }

        /** Whether the topic has each parcel once, after the faults have ended. */
        boolean drains() {
            isCalm = true;
            for (int i = 0; i < 1000 && !outbox.isEmpty(); i++) {
                replicas.getFirst().follow();
                replicas.getFirst().work();
            }
            return outbox.isEmpty() && topic.equals(inserted);
        }

        private void event() {
            Replica replica = replicas.get(random.nextInt(replicas.size()));
            switch (random.nextInt(8)) {
                case 0 -> {
                    inserted.add((long) inserted.size());
                    outbox.add(inserted.getLast());
                }
                case 1 -> replica.follow();
                case 2 -> {
                    if (losesProgress && random.nextInt(5) == 0) {
                        progress = Optional.empty();
                    } else if (outbox.isEmpty() && replicas.stream().noneMatch(each -> each.isWorking)) {
                        ticker.advance(Duration.ofDays(7)); // the offset of an idle group expires
                        progress = Optional.empty();
                    }
                }
                default -> {
                    replica.work();
                    replica.work();
                }
            }
        }

        private void reach(String place) {
            while (!isCalm && random.nextInt(5) == 0) {
                event();
            }
            if (!isCalm && random.nextInt(15) == 0) {
                crashes.add(place);
                throw new RetriableException(place);
            }
        }

        private final class Replica implements OutboxQueue {
            private final TopicSender sender = new TopicSender(this, "db.out", Client::new, ticker,
                    Model.this::reach);
            private List<OutboxPart> seen = List.of();
            private boolean isWorking;

            void work() {
                if (!isWorking) {
                    isWorking = true;
                    try {
                        sender.doWork();
                    } catch (RetriableException crashed) {
                        // It starts again in a later event.
                    }
                    isWorking = false;
                }
            }

            void follow() {
                seen = outbox.stream()
                        .map(index -> new OutboxPart(index, "m" + index, 3 << 20, 0, isCalm || random.nextInt(5) > 0))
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
                to.accept(columns.size() == 1
                        ? new Block(SIZE, List.of(new IntColumn(new int[] {(int) (outboxPart.index() % 7 / 6)}, 0, 1)),
                                1)
                        : new Block(INDEX, List.of(new LongColumn(new long[] {outboxPart.index()}, 0, 1)), 1));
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
                return note;
            }

            @Override
            public void updateNote(UnaryOperator<SendingNote> change) {
                note = flaw == Flaw.NO_NOTE ? note : change.apply(note);
                reach("reply to a note");
            }

            @Override
            public void dropUpTo(long index) {
                outbox.headSet(index, true).clear();
                reach("reply to a drop");
                follow();
            }
        }

        private final class Client implements TopicTransactions {
            private final int ownEpoch = ++epoch;
            private final int largestBytes;
            private final List<Long> open = new ArrayList<>();

            Client(int largestBytes) {
                this.largestBytes = largestBytes;
            }

            @Override
            public String readTopicIdentity() {
                return topicIdentity;
            }

            @Override
            public Optional<Progress> readProgress() {
                return flaw == Flaw.NO_PROGRESS ? Optional.empty() : progress;
            }

            @Override
            public boolean isFor(int messageBytes) {
                return messageBytes <= largestBytes;
            }

            @Override
            public boolean isReusable() {
                return isCalm || random.nextInt(10) > 0;
            }

            @Override
            public void send(Block packed) {
                open.add(((LongColumn) packed.column(0)).valueAt(0));
                reach("send");
            }

            @Override
            public void commit(Progress next) {
                if (ownEpoch != epoch && flaw != Flaw.NO_FENCE) {
                    throw new RetriableException("fenced");
                }
                topic.addAll(open);
                open.clear();
                progress = Optional.of(next);
                reach("reply to a commit");
            }

            @Override
            public void close() {
                open.clear();
            }
        }
    }

    @Test
    void eachParcelArrivesOnceAndInOrder() {
        Set<String> crashes = new TreeSet<>();
        for (int seed = 0; seed < SEEDS; seed++) {
            Model model = new Model(seed, Flaw.NONE);
            assertThat(model.deliversOnce()).as("seed %d: %s", seed, model.topic).isTrue();
            crashes.addAll(model.crashes);
        }
        assertThat(crashes).containsAll(DeclaredFailpoints.in(OutboxFailpoints.class));
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "NO_NOTE"})
    void aProgressThatIsLostAtAnyMomentDoublesNothingThanksToTheNote(Flaw flaw) {
        assertThat(IntStream.range(0, SEEDS).allMatch(seed -> {
            Model model = new Model(seed, flaw);
            model.losesProgress = true;
            return model.deliversOnce() || model.topic
                    .equals(model.inserted.subList(0, Math.min(model.inserted.size(), model.topic.size())));
        })).isEqualTo(flaw == Flaw.NONE);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = {"NONE", "NO_NOTE"})
    void aFlawIsNoticed(Flaw flaw) {
        assertThat(IntStream.range(0, SEEDS).allMatch(seed -> new Model(seed, flaw).deliversOnce())).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"500, other, -1", "1, other, -1", "500, '', 1", "2, '', 1", "0, '', 2"})
    void aProgressThatDoesNotFitStopsTheSenderUntilDuplicatesAreAllowed(long index, String mark, long notedUpTo) {
        Model model = new Model(0, Flaw.NONE);
        model.inserted.addAll(List.of(0L, 1L, 2L));
        model.outbox.addAll(model.inserted);
        model.progress = Optional.of(new Progress(index, mark));
        model.note = SendingNote.NONE.beforeSending(model.topicIdentity, notedUpTo - 1, notedUpTo);
        assertThat(model.drains()).isFalse();
        assertThat(model.topic).isEmpty();
        assertThat(model.outbox).hasSize(3);
        model.note = model.note.allowingRepeatsUpTo(2);
        assertThat(model.drains()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"out/first, 0", "out/recreated, 2"})
    void aGroupThatWasResetStopsNothingIfThisTopicCannotHaveAWaitingPart(String topicIdentity, long notedUpTo) {
        Model model = new Model(0, Flaw.NONE);
        model.inserted.addAll(List.of(0L, 1L, 2L));
        model.topic.add(0L);
        model.outbox.addAll(List.of(1L, 2L));
        model.progress = Optional.of(new Progress(500, ""));
        model.note = SendingNote.NONE.beforeSending(model.topicIdentity, -1, notedUpTo);
        model.topicIdentity = topicIdentity;
        assertThat(model.drains()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"m1", ""})
    void aProgressOfThisLogHoldsAlsoWithoutAMark(String mark) {
        Model model = new Model(0, Flaw.NONE);
        model.inserted.addAll(List.of(0L, 1L, 2L));
        model.outbox.addAll(model.inserted);
        model.topic.addAll(List.of(0L, 1L));
        model.progress = Optional.of(new Progress(1, mark));
        assertThat(model.drains()).isTrue();
    }
}
