package io.millrace.values.allowance;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * What one statement or one of its tasks may use: memory, time, and whether it was cancelled. Owned by the thread that runs it, for which
 * it is the {@linkplain #during current} one; {@link #cancel} may be called by any.
 *
 * <p>Memory is counted roughly and before it is allocated, in two categories. What operators hold until they end (groups, sorts, join
 * sides) they {@link #hold}. What functions make of the present batch is counted by {@link #ask} and the evaluator, and is garbage when the
 * {@linkplain #nextBatch next batch} begins.
 */
public final class Allowance implements AutoCloseable {
    /**
     * The limits belong to the whole statement or task that this thread runs. Functions and column builders at any depth count against
     * them.
     */
    private static final ScopedValue<Allowance> CURRENT = ScopedValue.newInstance();
    /** Smaller arrays are not worth a request; they are counted when they are results. */
    private static final int LARGE_BYTES = 1 << 20;
    /** From this size on, the free heap itself is checked. */
    private static final int HUGE_BYTES = 8 << 20;
    /** A task takes this much more than it needs, so that threads seldom contend for the statement's account. */
    private static final int TASK_STEP_BYTES = 256 << 10;
    private static final int MAX_ARRAY_LENGTH = Integer.MAX_VALUE - 16;

    private final QueryAccount account;
    private final long stepBytes;
    private final long limitNs;
    private final boolean breaksAtLimit;
    private final long startedNs = System.nanoTime();
    /** The parent statement or task of this task. */
    private final @Nullable Allowance statement;
    /** Whether its work is done again if memory is refused, so that it should fail at once. */
    private final boolean isRepeatable;
    private long heldBytes;
    private long passingBytes;
    private long takenBytes;
    private long ownPeakBytes;
    private volatile boolean cancelled;
    private volatile @Nullable UserException stoppedBy;

    /**
     * @param limitBytes {@code max_memory_usage}; 0 for no other limit than the budget's
     * @param limitNs {@code max_execution_time}; 0 for none
     * @param breaksAtLimit when time is up the statement ends with the rows it has, instead of failing
     */
    public Allowance(MemoryBudget budget, long limitBytes, long limitNs, boolean breaksAtLimit) {
        this(new QueryAccount(budget, limitBytes == 0 ? Long.MAX_VALUE : limitBytes), limitNs, breaksAtLimit, null,
                false);
    }

    private Allowance(QueryAccount account, long limitNs, boolean breaksAtLimit, @Nullable Allowance statement,
            boolean isRepeatable) {
        this.isRepeatable = isRepeatable;
        this.statement = statement;
        this.account = account;
        this.stepBytes = statement == null ? 0 : Math.min(TASK_STEP_BYTES, account.limitBytes() / 1024);
        this.limitNs = limitNs;
        this.breaksAtLimit = breaksAtLimit;
    }

    /** For a part of this statement that another thread may own. Its memory counts as the statement's, and it stops with it. Any thread. */
    public Allowance forTask() {
        return new Allowance(account, 0, false, this, isRepeatable);
    }

    /** As {@link #forTask()}, for work that can be done again. Neither it nor its tasks get {@linkplain #onShortage relief}. */
    public Allowance forRepeatableTask() {
        return new Allowance(account, 0, false, this, true);
    }

    /** Sets a callback that frees memory before the statement or a task is refused any. It runs on the requesting thread. Any thread. */
    public void onShortage(Runnable relief) {
        account.onShortage(relief);
    }

    /** As {@link #forTask()}, with memory from another budget. */
    public Allowance forTask(MemoryBudget memory) {
        return new Allowance(account.in(memory), 0, false, this, isRepeatable);
    }

    public boolean isTask() {
        return statement != null;
    }

    /** The allowance that this thread works under, if there is one. */
    public static Allowance currentOr(Allowance other) {
        return CURRENT.isBound() ? CURRENT.get() : other;
    }

    /** Of work that belongs to no statement. */
    public static Allowance unlimited() {
        return new Allowance(new MemoryBudget(Long.MAX_VALUE), 0, 0, false);
    }

    /**
     * Runs a part of the statement; whatever it calls on this thread asks this allowance.
     *
     * @throws UserException MEMORY_LIMIT_EXCEEDED (241) also when something large was allocated without having asked
     */
    public <R, X extends Throwable> R during(ScopedValue.CallableOp<R, X> work) throws X {
        try {
            return ScopedValue.where(CURRENT, this).call(work);
        } catch (OutOfMemoryError e) {
            // What the statement has allocated is garbage from here on, so other statements are not affected.
            throw new UserException(ErrorCode.MEMORY_LIMIT_EXCEEDED,
                    "(total) memory limit exceeded: the heap has no room: " + e.getMessage(), e);
        }
    }

    /**
     * To be called before an array that may be large is allocated, by anybody.
     *
     * @throws UserException MEMORY_LIMIT_EXCEEDED (241) when the thread's statement may not have it; also what
     *         {@link #checkRunning} throws
     */
    public static void ask(long bytes) {
        if (bytes >= LARGE_BYTES && CURRENT.isBound()) {
            CURRENT.get().pass(bytes);
        }
    }

    /**
     * The length of an array that is about to be allocated.
     *
     * @throws UserException as {@link #ask}, and MEMORY_LIMIT_EXCEEDED (241) for one that no array can have
     */
    public static int arrayLength(long length, int bytesEach) {
        ask(length * bytesEach);
        if (length > MAX_ARRAY_LENGTH) {
            throw OversizeException
                    .around(new Shortage("Memory limit exceeded: one array", length * bytesEach, MAX_ARRAY_LENGTH)
                            .toError(length * bytesEach));
        }
        return (int) length;
    }

    /** The length of an array that is full and grows: double, where that can be had, to hold at least {@code least}. */
    public static int grownLength(int length, long least, int bytesEach) {
        int grown = arrayLength(Math.max(least, Math.min(length * 2L, MAX_ARRAY_LENGTH)), bytesEach);
        long oldBytes = (long) length * bytesEach;
        if (oldBytes >= LARGE_BYTES && CURRENT.isBound()) {
            // The old and the new array were both counted only for the time of copying.
            Allowance current = CURRENT.get();
            current.passingBytes = Math.max(0, current.passingBytes - oldBytes);
        }
        return grown;
    }

    /** To be called now and then by work that takes long over one batch. @throws UserException see {@link #checkRunning} */
    public static void checkCurrent() {
        if (CURRENT.isBound()) {
            CURRENT.get().checkRunning();
        }
    }

    /**
     * Does work of which nothing but the result stays in memory.
     *
     * @param sizeBytes of a result that is new; 0 for one that is held already
     * @throws UserException also what {@link #checkRunning} throws
     */
    public static <T> T leaving(ToLongFunction<T> sizeBytes, Supplier<T> work) {
        if (!CURRENT.isBound()) {
            return work.get();
        }
        Allowance current = CURRENT.get();
        current.checkRunning();
        long mark = current.passingBytes;
        T result = work.get();
        current.passingBytes = mark;
        long bytes = sizeBytes.applyAsLong(result);
        current.reserve(bytes);
        current.passingBytes += bytes;
        current.giveBackSpare();
        return result;
    }

    /** Whether this thread works for a statement that is cancelled or whose time is up, so that it should wait for nothing. */
    public static boolean isCurrentOver() {
        return isCurrentTimeUp() || (CURRENT.isBound() && CURRENT.get().isCancelled());
    }

    /** For waits that a cancelled statement still needs, to clean up. */
    public static boolean isCurrentTimeUp() {
        return CURRENT.isBound() && CURRENT.get().isTimeUp();
    }

    /** What all statements of its user together may use. */
    public long budgetBytes() {
        return account.budgetBytes();
    }

    /** What the statement may use if it is alone. Any thread. */
    public long limitBytes() {
        return account.limitBytes();
    }

    /** How much more the statement could have now, under its own limit, its user's and the node's. Any thread. */
    public long freeBytes() {
        return account.freeBytes();
    }

    private void pass(long bytes) {
        checkRunning();
        reserve(bytes);
        passingBytes += bytes;
        if (bytes >= HUGE_BYTES && !HeapRoom.isThereFor(bytes)) {
            UserException e = new Shortage("(total) memory limit exceeded: the heap has no room", account.usedBytes(),
                    Runtime.getRuntime().maxMemory()).toError(bytes);
            throw passingBytes > OversizeException.MAX_BYTES ? OversizeException.around(e) : e;
        }
    }

    /** The last batch's memory is garbage now, unless an operator reported holding it. @throws UserException see {@link #checkRunning} */
    public void nextBatch() {
        checkRunning();
        passingBytes = 0;
        giveBackSpare();
    }

    /** An operator keeps so much more, or less when it is negative. @throws UserException MEMORY_LIMIT_EXCEEDED (241) */
    public void hold(long bytes) {
        if (bytes > 0) {
            reserve(bytes);
        }
        heldBytes += bytes;
        giveBackSpare();
    }

    /** As {@link #hold}, but returns false instead of throwing. */
    public boolean tryHold(long bytes) {
        if (tryReserve(bytes) != null) {
            return false;
        }
        heldBytes += bytes;
        return true;
    }

    /** All is garbage but a result of this size. @throws UserException MEMORY_LIMIT_EXCEEDED (241) */
    public void keepOnly(long bytes) {
        passingBytes = 0;
        hold(bytes - heldBytes);
    }

    private void reserve(long bytes) {
        Shortage shortage = tryReserve(bytes);
        if (shortage != null && !isRepeatable) {
            account.relieve();
            shortage = tryReserve(bytes);
        }
        if (shortage != null) {
            throw shortage.toError(bytes);
        }
    }

    private @Nullable Shortage tryReserve(long bytes) {
        long used = heldBytes + passingBytes + bytes;
        if (used > takenBytes) {
            long step = stepBytes > 0 && account.take(used - takenBytes + stepBytes) == null ? stepBytes : 0;
            Shortage shortage = step > 0 ? null : account.take(used - takenBytes);
            if (shortage != null) {
                return shortage;
            }
            takenBytes = used + step;
        }
        ownPeakBytes = Math.max(ownPeakBytes, used);
        return null;
    }

    private void giveBackSpare() {
        long spare = takenBytes - heldBytes - passingBytes;
        if (spare > stepBytes) {
            account.giveBack(spare);
            takenBytes -= spare;
        }
    }

    /** Asks the statement to stop at its next check. */
    public void cancel() {
        cancelled = true;
    }

    /** As {@link #cancel}, but the statement fails with the code and the text of this error. Any thread. */
    public void stop(UserException reason) {
        stoppedBy = reason;
    }

    public boolean isCancelled() {
        return cancelled;
    }

    /** Memory that the statement and its tasks use. Any thread. */
    public long recentBytes() {
        return account.usedBytes();
    }

    /** The most memory that was in use. Any thread. */
    public long peakBytes() {
        return account.peakBytes();
    }

    /** As {@link #peakBytes}, of this task alone. */
    public long ownPeakBytes() {
        return ownPeakBytes;
    }

    public long elapsedNs() {
        return System.nanoTime() - startedNs;
    }

    /** Whether scans should end, as if there were no more rows. */
    public boolean isTimeUp() {
        return limitNs > 0 && elapsedNs() > limitNs;
    }

    /** @throws UserException QUERY_WAS_CANCELLED (394), TIMEOUT_EXCEEDED (159) */
    public void checkRunning() {
        if (statement != null) {
            statement.checkRunning();
        }
        UserException reason = stoppedBy;
        if (reason != null) {
            // Each thread gets an exception of its own, since one may suppress another.
            throw new UserException(reason.code(), String.valueOf(reason.getMessage()));
        }
        if (cancelled) {
            throw new UserException(ErrorCode.QUERY_WAS_CANCELLED, "Query was cancelled");
        }
        if (!breaksAtLimit && isTimeUp()) {
            throw new UserException(ErrorCode.TIMEOUT_EXCEEDED, "Timeout exceeded: elapsed " + elapsedNs() / 1_000_000
                    + " ms, maximum: " + limitNs / 1_000_000 + " ms");
        }
    }

    /** Gives everything back. Idempotent. */
    @Override
    public void close() {
        if (statement == null || statement.account != account) {
            account.close();
        } else if (takenBytes > 0) {
            account.giveBack(takenBytes);
        }
        takenBytes = 0;
        heldBytes = 0;
        passingBytes = 0;
    }
}
