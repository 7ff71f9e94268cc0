package io.millrace.ingest.budget;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;

/**
 * How one consumer divides its memory into reservations, and what it needs when it is short of memory. Owned by the consumer's thread, but
 * for {@link ViewRoom}.
 */
public final class ConsumerMemory implements AutoCloseable {
    /** Copies of a block's rows, besides the views' output: the builders, the closed block, and the sorted one for the parts. */
    private static final int COPIES = 3;
    /** A fifth of a share or grant is for fetch responses. */
    private static final int FETCH_PART = 5;
    private static final int UNPACK_PART = 10;
    private static final long MAX_BLOCK_BYTES = 256L << 20;
    private static final double MAX_VIEW_FACTOR = 1 << 16;
    private static final long LEAST_STEP_BYTES = 16 << 10;
    private static final long MAX_STEP_BYTES = 2 << 20;

    private final IngestBudget budget;
    private final IngestBudget.Account account;
    private final Runnable wake;
    private Rooms rooms = Rooms.NONE;
    /** The most that single responses, batches and messages have needed; the next grant has at least that. */
    private Rooms least = Rooms.NONE;
    /** Size of the block in flight, while its rows are in memory. */
    private long flightBytes;
    /** Bytes that views make of one byte of a block, by the last one. Never below 1: builders and parts need some slack. */
    private volatile double viewFactor = 1;
    private long fetchedBytes;
    /** The largest batch since the buffers were last dropped. */
    private long unpackedBytes;
    private boolean mayFetch = true;
    private boolean isShort;

    private record Rooms(long fetchBytes, long unpackBytes, long blockBytes) {
        static final Rooms NONE = new Rooms(0, 0, 0);

        Rooms withFetch(long bytes) {
            return new Rooms(bytes, unpackBytes, blockBytes);
        }

        Rooms withUnpack(long bytes) {
            return new Rooms(fetchBytes, bytes, blockBytes);
        }

        Rooms withBlock(long bytes) {
            return new Rooms(fetchBytes, unpackBytes, bytes);
        }
    }

    /** {@code wake} ends the consumer's poll. It is called on any thread. */
    public ConsumerMemory(IngestBudget budget, Runnable wake) {
        this.budget = budget;
        this.wake = wake;
        this.account = budget.newAccount(wake);
    }

    /** For work outside a node. */
    public static ConsumerMemory unlimited() {
        return new ConsumerMemory(IngestBudget.unlimited(), () -> {});
    }

    /**
     * The size at which blocks are closed on a node with this heap, if that is more than the least. It is the block of one grant, so it does not
     * shrink with the number of consumers.
     */
    public static long blockBytesFor(long heapBytes) {
        long grantBytes = IngestBudget.ceilingBytesFor(heapBytes) / IngestBudget.TURNS_AT_ONCE;
        return Math.min(MAX_BLOCK_BYTES,
                (grantBytes - grantBytes / FETCH_PART - grantBytes / UNPACK_PART) / (COPIES + 1));
    }

    private long cost(Rooms of) {
        long blockBytes = Math.max(of.blockBytes(), flightBytes);
        return of.fetchBytes() + of.unpackBytes() + COPIES * blockBytes + viewBytes(blockBytes);
    }

    private long viewBytes(long blockBytes) {
        return Math.min(maxViewBytes(), (long) (viewFactor * blockBytes));
    }

    private long maxViewBytes() {
        return budget.ceilingBytes() / 2;
    }

    /** The largest block size that fits into this much memory. */
    private long blockWithin(long bytes, long unpackBytes) {
        long left = Math.max(bytes / 2, bytes - bytes / FETCH_PART - unpackBytes);
        return Math.max(1, (long) (left / (COPIES + viewFactor)));
    }

    private boolean tryRooms(Rooms wanted) {
        if (isShort || !account.tryGrow(cost(wanted))) {
            return false;
        }
        rooms = wanted;
        return true;
    }

    private void setRooms(Rooms smaller) {
        rooms = smaller;
        account.hold(cost(smaller));
    }

    /** Whether brokers may be asked. */
    public boolean mayFetch() {
        return mayFetch && !isShort;
    }

    public void allowFetching(boolean isAllowed) {
        mayFetch = isAllowed;
    }

    /** The limit for all fetch responses together. */
    public long fetchLimitBytes() {
        return Math.max(rooms.fetchBytes(), account.shareBytes() / FETCH_PART);
    }

    /**
     * Call it before a response is allocated. If it is refused while there are others, reading those makes room.
     *
     * @param otherBytes of the responses that are in memory
     */
    public boolean admitsAnswer(long bytes, long otherBytes) {
        long total = bytes + otherBytes;
        if (!mayFetch() || (otherBytes > 0 && total > fetchLimitBytes())) {
            return false;
        }
        if (total <= rooms.fetchBytes() || tryRooms(rooms.withFetch(total))) {
            return true;
        }
        if (otherBytes == 0) {
            least = least.withFetch(bytes);
            isShort = true;
            wake.run(); // ends the poll
        }
        return false;
    }

    /** The fetcher reports how many bytes of its responses are in memory. */
    public void fetched(long bytes) {
        fetchedBytes = bytes;
    }

    public boolean hasFetched() {
        return fetchedBytes > 0;
    }

    /** Asks before a batch is unpacked into so many bytes. @throws ShortOfMemoryException not now */
    public void requireUnpacking(long bytes) {
        if (bytes > rooms.unpackBytes() && !tryRooms(rooms.withUnpack(bytes))) {
            least = least.withUnpack(Math.max(least.unpackBytes(), bytes));
            isShort = true;
            throw new ShortOfMemoryException(bytes);
        }
        unpackedBytes = Math.max(unpackedBytes, bytes);
    }

    /** How large the open block may become without asking. */
    public long blockRoomBytes() {
        return rooms.blockBytes();
    }

    /** Call it before the open block outgrows its reservation. If false, the block is to be closed. */
    public boolean admitsBlock(long bytes) {
        if (growBlock(bytes)) {
            return true;
        }
        isShort |= rooms.blockBytes() < turn().blockBytes() / 2; // such blocks would make too many parts
        return false;
    }

    /** The same for rows that can also come later, one by one. A refusal changes nothing. */
    public boolean tryBlock(long bytes) {
        return bytes <= rooms.blockBytes() || growBlock(bytes);
    }

    private boolean growBlock(long bytes) {
        long room = rooms.blockBytes();
        long wanted = Math.min(blockWithin(account.shareBytes(), rooms.unpackBytes()),
                Math.max(bytes, room + Math.clamp(room, LEAST_STEP_BYTES, MAX_STEP_BYTES)));
        return wanted >= bytes && tryRooms(rooms.withBlock(wanted));
    }

    /** Call it before decoding a message larger than the block's reservation. If false, the consumer is short of memory. */
    public boolean admitsMessage(long bytes) {
        if (admitsBlock(bytes) || tryRooms(rooms.withBlock(bytes))) {
            return true;
        }
        least = least.withBlock(Math.max(least.blockBytes(), bytes));
        isShort = true;
        return false;
    }

    /** The open block was handed over. Returns whether the reservation has shrunk, so that the builders must be made anew. */
    public boolean blockClosed(long blockBytes) {
        flightBytes = blockBytes;
        long fair = Math.max(least.blockBytes(), blockWithin(account.shareBytes(), rooms.unpackBytes()));
        long enough = Math.min(fair, Math.max(MAX_STEP_BYTES, 4 * blockBytes));
        boolean shrinks = rooms.blockBytes() > enough + enough / 4;
        setRooms(shrinks ? rooms.withBlock(enough) : rooms);
        return shrinks;
    }

    /** The rows of the block in flight are no longer in memory. */
    public void landed() {
        if (flightBytes > 0) {
            flightBytes = 0;
            account.hold(Math.min(account.bytes(), cost(rooms)));
        }
    }

    /** Nothing is left to read. The reservations shrink to what the builders and the buffer for batches have been filled with. */
    public void caughtUp(long builderBytes) {
        least = Rooms.NONE;
        Rooms used = new Rooms(0, Math.min(rooms.unpackBytes(), unpackedBytes),
                Math.min(rooms.blockBytes(), builderBytes + LEAST_STEP_BYTES));
        if (!used.equals(rooms)) {
            setRooms(used);
        }
    }

    /** Step 3: answers, buffers and builders have been dropped. */
    public void emptied() {
        unpackedBytes = 0;
        setRooms(Rooms.NONE);
    }

    /** Whether it holds memory for more than a block in flight. */
    public boolean hasRooms() {
        return !rooms.equals(Rooms.NONE);
    }

    public boolean isShort() {
        return isShort;
    }

    public boolean isAskedToGiveBack() {
        return account.isAskedToGiveBack();
    }

    /** Steps 4 and 5, for a consumer that is short and holds nothing. True when it may read again. */
    public boolean tryTurn() {
        Rooms wanted = turn();
        if (!account.tryTurn(cost(wanted))) {
            return false;
        }
        rooms = wanted;
        least = least.withFetch(0); // the next response gives its own size
        isShort = false;
        return true;
    }

    private Rooms turn() {
        long bytes = budget.turnBytes();
        return new Rooms(Math.max(least.fetchBytes(), bytes / FETCH_PART),
                Math.max(least.unpackBytes(), bytes / UNPACK_PART),
                Math.max(least.blockBytes(), blockWithin(bytes, bytes / UNPACK_PART)));
    }

    /** Why it waits, and what to do. */
    public String shortage() {
        return "short of memory: " + budget.waitingCount() + " consumers wait their turn for the "
                + (budget.limitBytes() >> 20)
                + " MiB that ingestion may use now; a larger MILLRACE_HEAP makes reading faster";
    }

    /** Whether blocks can become smaller still, after their views ran out of memory. */
    public boolean canShrinkBlocks() {
        return viewFactor < MAX_VIEW_FACTOR;
    }

    /** For the block that was closed last. Its size must be exact: an estimate would yield too small a factor. */
    public ViewRoom newViewRoom(long blockBytes) {
        return new ViewRoom(Math.max(1, blockBytes), viewBytes(Math.max(flightBytes, rooms.blockBytes())));
    }

    /** The memory for what views make of one block. Owned by the thread that commits the block. */
    public final class ViewRoom implements AutoCloseable {
        private final long blockBytes;
        private final long paidBytes;
        private final IngestBudget.Account extra = budget.newAccount(() -> {});
        private long peakBytes;
        private boolean isRefused;

        private ViewRoom(long blockBytes, long paidBytes) {
            this.blockBytes = blockBytes;
            this.paidBytes = paidBytes;
        }

        /**
         * Reports how much the views have made so far. Twice the reservation is allowed, because the block is not sorted yet.
         *
         * @throws UserException MEMORY_LIMIT_EXCEEDED (241): the block is to be read again in smaller ones
         */
        public void require(long bytes) {
            peakBytes = Math.max(peakBytes, bytes);
            if (bytes > 2 * paidBytes && (bytes > 2 * maxViewBytes() || !extra.tryGrow(bytes - 2 * paidBytes))) {
                throw new UserException(ErrorCode.MEMORY_LIMIT_EXCEEDED, "The views make more than " + (bytes >> 10)
                        + " KiB of a block of " + (blockBytes >> 10) + " KiB, which ingestion has no memory for."
                        + " If one message gives so much, raise MILLRACE_HEAP");
            }
        }

        /** The views ran out of memory, so the next blocks are smaller. */
        public void refused() {
            isRefused = true;
            viewFactor = Math.min(MAX_VIEW_FACTOR, Math.max(4 * viewFactor, (double) peakBytes / blockBytes));
        }

        @Override
        public void close() {
            extra.clear();
            if (!isRefused) {
                viewFactor = Math.clamp(Math.max(0.75 * viewFactor, 0.625 * peakBytes / blockBytes), 1,
                        MAX_VIEW_FACTOR);
            }
        }
    }

    /** Gives all memory back, and leaves the queue. */
    @Override
    public void close() {
        rooms = Rooms.NONE;
        flightBytes = 0;
        account.clear();
    }
}
