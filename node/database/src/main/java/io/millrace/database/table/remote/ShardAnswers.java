package io.millrace.database.table.remote;

import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.database.table.remote.FragmentReply.Opened;
import io.millrace.database.table.remote.FragmentReply.Progress;
import io.millrace.database.table.remote.FragmentRequest.Work;
import io.millrace.sql.settings.ExactlyOnce;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ReadLimits;
import io.millrace.sql.table.TableSpread;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The initiator's side of one fragment: asks all shards until they agree (step 4), and returns their rows. Owned by the query's thread. */
final class ShardAnswers implements TableSpread.Answers {
    private static final long MAX_BYTES_PER_SHARD = 4 << 20;
    /** All buffers together take about this part of the query's memory at most. */
    private static final int MEMORY_DIVISOR = 8;
    private static final Duration AGREEMENT_TIMEOUT = Duration.ofSeconds(30);
    /** If the shards read different tables so many times in a row, the query makes them do so. */
    private static final int ATTEMPTS_WITH_OTHER_TABLES = 3;
    /** The poll interval: cancelling a query raises no signal. */
    private static final Duration LOOK_INTERVAL = Duration.ofMillis(50);

    private final FragmentCaller initiator;
    private final IntFunction<Round> rounds;
    private final Work work;
    private final boolean skipsAbsent;
    private final QueryContext context;
    private final ReadLimits limits;
    private final Signal signal;
    private final List<ShardStream> streams = new ArrayList<>();
    private final BitSet ended = new BitSet();
    private final BitSet absent = new BitSet();
    private List<AskedShard> shards = List.of();
    private Progress counted = Progress.NONE;
    private boolean isHandedOn;
    private int lastReady = -1;

    /**
     * One attempt at a fragment.
     *
     * @param replicas for each shard those that run, in the order in which they are asked
     * @param holds    whether these were still the right shards, given the replies of those that answer
     */
    record Round(List<AskedShard> shards, List<List<NodeInfo>> replicas, Predicate<List<Opened>> holds) {}

    private ShardAnswers(FragmentCaller initiator, IntFunction<Round> rounds, Work work, boolean skipsAbsent,
            QueryContext context) {
        this.initiator = initiator;
        this.rounds = rounds;
        this.work = work;
        this.skipsAbsent = skipsAbsent;
        this.context = context;
        this.limits = ReadLimits.ofAllShards(context);
        this.signal = initiator.threads().newSignal();
    }

    /**
     * Returns when all shards have taken snapshots that fit together.
     *
     * @param rounds gets the number of the attempt, from 0
     */
    static ShardAnswers open(FragmentCaller initiator, IntFunction<Round> rounds, Work work, boolean skipsAbsent,
            QueryContext context) {
        ShardAnswers answers = new ShardAnswers(initiator, rounds, work, skipsAbsent, context);
        try {
            answers.askUntilAgreed();
            return answers;
        } catch (RuntimeException | Error e) {
            answers.close();
            throw e;
        }
    }

    private void askUntilAgreed() {
        Deadline deadline = Deadline.after(initiator.ticker(), AGREEMENT_TIMEOUT);
        Retry retry = Retry.doubling(Duration.ofMillis(1), Duration.ofMillis(100));
        for (int attempt = 0; !askAll(rounds.apply(attempt), attempt); attempt++) {
            close();
            if (!retry.pause(deadline)) {
                throw new UserException(ErrorCode.TIMEOUT_EXCEEDED, "Rows moved between the shards during each of "
                        + (attempt + 1)
                        + " attempts to read them. Lower the rate of the rebalance, and repeat the query");
            }
        }
        tellClient();
    }

    private boolean askAll(Round round, int attempt) {
        shards = round.shards();
        streams.clear();
        absent.clear();
        long maxBytes = Math.min(MAX_BYTES_PER_SHARD,
                context.allowance().limitBytes() / MEMORY_DIVISOR / Math.max(1, shards.size()));
        for (int i = 0; i < shards.size(); i++) {
            // A repeatable task calls nobody back when memory is short, so it may be used under a lock.
            ShardStream stream = new ShardStream(context.allowance().forRepeatableTask(), maxBytes, signal,
                    initiator.threads().newSignal());
            streams.add(stream);
            var _ = initiator.threads()
                    .startLight("shard-read",
                            new ReplicaCalls(initiator, shards.get(i), round.replicas().get(i), work, stream));
        }
        await(() -> streams.stream().allMatch(each -> each.opened().isPresent() || each.absence().isPresent()));
        List<Opened> answers = streams.stream().flatMap(each -> each.opened().stream()).toList();
        for (Opened stale : answers) {
            if (answers.stream().anyMatch(stale::mayRepeatRowsOf)) {
                throw new UserException(ErrorCode.ALL_REPLICAS_ARE_STALE,
                        "A shard may have missed a REPROCESS or a refresh, and some of its rows would count twice. Try again later. "
                                + String.join(". ", stale.notices()));
            }
        }
        boolean mayHaveMissedMove = attempt < ATTEMPTS_WITH_OTHER_TABLES
                && answers.stream().anyMatch(one -> answers.stream().anyMatch(one::mayHaveMissedMoveOf));
        return !mayHaveMissedMove && agree(answers) && round.holds().test(answers);
    }

    private static boolean agree(List<Opened> answers) {
        Map<UUID, Long> moves = new HashMap<>();
        return answers.stream()
                .flatMap(answer -> answer.placements().entrySet().stream())
                .allMatch(mark -> moves.computeIfAbsent(mark.getKey(), _ -> mark.getValue().moves()) == mark.getValue()
                        .moves());
    }

    @Override
    public int count() {
        return streams.size();
    }

    @Override
    public @Nullable List<Column> next(int stream) {
        awaitRows(() -> streams.get(stream).beginHandingOn());
        isHandedOn = true;
        List<Column> batch = streams.get(stream).take();
        ended.set(stream, batch == null);
        return batch;
    }

    @Override
    public int awaitAny() {
        awaitRows(() -> {
            for (int step = 1; step <= streams.size(); step++) {
                int stream = (lastReady + step) % streams.size();
                if (!ended.get(stream) && streams.get(stream).isReady()) {
                    lastReady = stream;
                    return true;
                }
            }
            return false;
        });
        return lastReady;
    }

    private void awaitRows(BooleanSupplier isReady) {
        while (true) {
            await(() -> hasSeenMove() || hasNewAbsence() || isReady.getAsBoolean());
            if (hasSeenMove()) {
                askAgain();
            }
            tellClient();
            if (isReady.getAsBoolean()) {
                tellClient(); // again, because a shard that has just been found absent is ready too
                return;
            }
        }
    }

    private boolean hasSeenMove() {
        return streams.stream().anyMatch(ShardStream::hasSeenMove);
    }

    private boolean hasNewAbsence() {
        return streams.stream().filter(each -> each.absence().isPresent()).count() > absent.cardinality();
    }

    /** A replica that took over has seen a later move than the other shards. */
    private void askAgain() {
        int count = count();
        if (!isHandedOn) {
            close();
            askUntilAgreed();
        }
        if (isHandedOn || count != count()) {
            throw new UserException(ErrorCode.NETWORK_ERROR,
                    "A replica failed, and rows moved between the shards before another took over. Repeat the query");
        }
    }

    private void await(BooleanSupplier condition) {
        try {
            while (true) {
                long seen = signal.count();
                boolean isMet = condition.getAsBoolean();
                context.checkRunning();
                countProgress();
                for (ShardStream stream : streams) {
                    stream.failure().ifPresent(failure -> {
                        throw failure;
                    });
                }
                if (isMet) {
                    return;
                }
                signal.awaitBeyond(seen, LOOK_INTERVAL);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UserException(ErrorCode.QUERY_WAS_CANCELLED, "Query was cancelled: its thread was interrupted",
                    e);
        }
    }

    private void countProgress() {
        Progress now = streams.stream()
                .map(ShardStream::progress)
                .reduce(Progress.NONE, Progress::plus)
                .atLeast(counted);
        context.addRead(now.readRows() - counted.readRows(), now.readBytes() - counted.readBytes());
        context.usage().expectRows(now.expectedRows() - counted.expectedRows());
        counted = now;
        var _ = limits.allowMore(); // where a limit means to stop reading, each shard does so by itself
    }

    /** Reports all that the answer lacks, by an error or by notices. */
    private void tellClient() {
        countProgress();
        Map<AskedShard, String> found = new LinkedHashMap<>();
        for (int i = absent.nextClearBit(0); i < streams.size(); i = absent.nextClearBit(i + 1)) {
            String why = streams.get(i).absence().orElse(null);
            if (why != null) {
                absent.set(i);
                found.put(shards.get(i), why);
            }
        }
        if (!found.isEmpty()) {
            skip(found);
        }
        streams.forEach(stream -> stream.notices().forEach(context::notice));
    }

    private void skip(Map<AskedShard, String> reasons) {
        String titles = reasons.keySet().stream().map(AskedShard::title).collect(Collectors.joining(", "));
        String away = titles + ": " + String.join("; ", reasons.values());
        if (!skipsAbsent || !work.mayBePartial()) {
            throw new UserException(ErrorCode.ALL_CONNECTION_TRIES_FAILED, "No answer from " + away + ". "
                    + (!skipsAbsent && ExactlyOnce.isStrict(context.settings())
                            ? ExactlyOnce.STRICT_TEXT + " lets no shard be skipped"
                            : work.mayBePartial()
                                    ? "To read the others, set " + QuerySettings.SKIP_UNAVAILABLE_SHARDS + " = 1"
                                    : "The result would be stored, so nothing may be skipped"));
        }
        long maxCount = context.settings().get(QuerySettings.MAX_SKIP_UNAVAILABLE_SHARDS_NUM);
        double maxRatio = context.settings().get(QuerySettings.MAX_SKIP_UNAVAILABLE_SHARDS_RATIO);
        if ((maxCount > 0 && absent.cardinality() > maxCount)
                || (maxRatio > 0 && absent.cardinality() > maxRatio * count())) {
            throw new UserException(ErrorCode.TOO_MANY_UNAVAILABLE_SHARDS, absent.cardinality() + " of " + count()
                    + " shards would be skipped (see " + QuerySettings.MAX_SKIP_UNAVAILABLE_SHARDS_NUM + " and "
                    + QuerySettings.MAX_SKIP_UNAVAILABLE_SHARDS_RATIO + "). No answer from " + away);
        }
        context.notice("The answer lacks the rows of " + away);
    }

    @Override
    public void close() {
        streams.forEach(ShardStream::close);
    }
}
