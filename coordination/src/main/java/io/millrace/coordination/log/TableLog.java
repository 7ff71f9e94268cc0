package io.millrace.coordination.log;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.TruncationMark;
import io.millrace.coordination.znode.ChildCounts;
import io.millrace.coordination.znode.Watch;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeConflictException.Kind;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.ZnodeOp.CreateMode;
import io.millrace.coordination.znode.Znodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/** Truncates and rolls one table's log, and says where it begins and ends. Stateless apart from its configuration; for any thread. */
public final class TableLog {
    /** A reader that has seen nothing reads from here. */
    public static final long START = -1;

    /** Half of what ZooKeeper's sequence can count. */
    static final int ROLL_AFTER_NUMBER = 1 << 30;

    /**
     * A directory with more entries is not listed: that takes long, and beyond some 58,000 names an unchanged ZooKeeper client breaks its
     * connection at the answer. What is in it is known by the numbers.
     */
    static final int MAX_LISTED = 10_000;

    private static final int DELETE_BATCH = 500;

    private final Znodes znodes;
    private final TablePath table;
    private final Optional<String> incarnation;
    private final int rollAfterNumber;

    public TableLog(Znodes znodes, TablePath table) {
        this(znodes, table, ROLL_AFTER_NUMBER);
    }

    /** The log of one incarnation. It counts as gone when another table has the path. */
    public TableLog(Znodes znodes, TablePath table, String incarnation) {
        this(znodes, table, Optional.of(incarnation), ROLL_AFTER_NUMBER);
    }

    /** For tests that cannot wait for a thousand million entries. */
    TableLog(Znodes znodes, TablePath table, int rollAfterNumber) {
        this(znodes, table, Optional.empty(), rollAfterNumber);
    }

    private TableLog(Znodes znodes, TablePath table, Optional<String> incarnation, int rollAfterNumber) {
        this.znodes = znodes;
        this.table = table;
        this.incarnation = incarnation;
        this.rollAfterNumber = rollAfterNumber;
    }

    /** A reader of its own for one thread. */
    public LogReader newReader() {
        return new LogReader(znodes, table, this);
    }

    /** Appends the wanted entries to {@code out}, up to the first that has been deleted meanwhile; true if one had. */
    boolean readEntries(LogHead head, List<Long> wanted, List<IndexedEntry> out) {
        List<String> paths = wanted.stream().map(index -> entryPath(head, index)).toList();
        List<Optional<Znode>> found = znodes.readAll(paths);
        for (int i = 0; i < found.size(); i++) {
            Optional<Znode> znode = found.get(i);
            if (znode.isEmpty()) {
                return true;
            }
            out.add(entry(wanted.get(i), paths.get(i), znode.get()));
        }
        return false;
    }

    /** Appends those of the indexes {@code from} to {@code endExclusive} that there are to {@code out}; true if it is not all of them. */
    boolean readPresent(LogHead head, long from, long endExclusive, List<IndexedEntry> out) {
        List<String> paths = LongStream.range(from, endExclusive).mapToObj(index -> entryPath(head, index)).toList();
        List<Optional<Znode>> found = znodes.readAll(paths);
        int before = out.size();
        for (int i = 0; i < found.size(); i++) {
            if (found.get(i).isPresent()) {
                out.add(entry(from + i, paths.get(i), found.get(i).get()));
            }
        }
        return out.size() - before < paths.size();
    }

    private static IndexedEntry entry(long index, String path, Znode znode) {
        return new IndexedEntry(index, LogEntryCodec.decode(znode.text(), path).at(index), znode.writtenAtMs(),
                znode.writtenTxn());
    }

    /** Of a generation's directory now. */
    ChildCounts counts(LogHead head, int generation) {
        return znodes.read(head.directory(table, generation)).map(Znode::children).orElse(ChildCounts.NONE);
    }

    static boolean isLong(ChildCounts entries) {
        return entries.present() > MAX_LISTED;
    }

    /** The lowest index in the log now, if there is an entry. */
    public OptionalLong firstIndex() {
        LogHead head = requireHead();
        for (int generation = generationFrom(firstKeptIndex() - 1); generation <= head.generation(); generation++) {
            List<Long> indexes = indexes(head, generation);
            if (!indexes.isEmpty()) {
                return OptionalLong.of(indexes.getFirst());
            }
        }
        return OptionalLong.empty();
    }

    /** The highest index in the log now, if there is an entry. */
    public OptionalLong lastIndex() {
        LogHead head = requireHead();
        int oldest = generationFrom(firstKeptIndex() - 1);
        for (int generation = head.generation(); generation >= oldest; generation--) {
            ChildCounts counts = counts(head, generation);
            if (isLong(counts)) {
                return OptionalLong.of(LogIndexes.of(generation, counts.createdEver() - 1));
            }
            List<Long> indexes = indexes(head, generation);
            if (!indexes.isEmpty()) {
                return OptionalLong.of(indexes.getLast());
            }
        }
        return OptionalLong.empty();
    }

    /** An index that every entry so far is at or below, be it there or truncated. */
    public long end() {
        long last = lastIndex().orElse(START);
        return Math.max(last, firstKeptIndex() - 1);
    }

    /**
     * Whether no entry is above this index, by three requests and without a listing. It may say no although there is none. The count of
     * entries is too low once the sequence has skipped numbers, so it must fit the index exactly, and the next number must be free.
     */
    public boolean hasNothingAbove(long index) {
        LogHead head = requireHead();
        int created = counts(head, head.generation()).createdEver();
        return created == 0 ? head.generation() == 0
                : index == LogIndexes.of(head.generation(), created - 1)
                        && !znodes.exists(head.directory(table) + "/" + LogIndexes.name(index + 1));
    }

    /** Everything below this index has been, or is being, deleted. */
    public long firstKeptIndex() {
        return znodes.read(table.truncated())
                .map(mark -> TruncationMark.CODEC.parse(mark.text(), table.truncated()).firstKeptIndex())
                .orElse(0L);
    }

    /**
     * Operations that fail if an entry is appended after this call. They create the next entry's znode and delete it again, so the log
     * passes over that number. Put them before the entries of the same multi. They would miss an entry before which the sequence skips.
     */
    public List<ZnodeOp> requireNoLaterEntry() {
        Znode head = znodes.read(table.log()).orElseThrow(this::gone);
        LogHead now = requireHead(Optional.of(head));
        Znode mark = znodes.read(table.truncated()).orElseThrow(this::gone);
        // The count is too low if the sequence has ever skipped, and the last entry tells nothing after a truncation or a roll.
        long counted = LogIndexes.of(now.generation(), counts(now, now.generation()).createdEver());
        long listed = Math.max(lastIndex().orElse(START) + 1,
                TruncationMark.CODEC.parse(mark.text(), table.truncated()).firstKeptIndex());
        String next = now.directory(table) + "/" + LogIndexes.name(Math.max(counted, listed));
        return List.of(new ZnodeOp.Check(table.log(), head.version()),
                new ZnodeOp.Check(table.truncated(), mark.version()),
                new ZnodeOp.Create(next, "", ZnodeOp.CreateMode.PERSISTENT),
                new ZnodeOp.Delete(next, Znodes.ANY_VERSION));
    }

    /** How many entries the log holds now. */
    public int entryCount() {
        LogHead head = requireHead();
        int count = 0;
        for (int generation = generationFrom(firstKeptIndex() - 1); generation <= head.generation(); generation++) {
            count += counts(head, generation).present();
        }
        return count;
    }

    /** Calls back on new entries and on a roll, with the weak guarantees of {@link Znodes#watch}. */
    public Watch watch(Runnable onChange) {
        LogHead head = requireHead();
        Watch entries = znodes.watch(head.directory(table), onChange);
        // A roll shows as a write of the head; the reader then watches anew.
        Watch rolls = znodes.watch(table.log(), onChange);
        return () -> {
            entries.close();
            rolls.close();
        };
    }

    /**
     * Deletes the entries below an index. Harmless to repeat and to run on several nodes at once.
     *
     * @return how many entries this call deleted
     */
    public int truncateBelow(long index) {
        LogHead head = requireHead();
        raiseMark(index); // step 1
        int deleted = 0;
        for (int generation = oldestGeneration(head); generation <= generationFrom(index); generation++) {
            String directory = head.directory(table, generation);
            List<Long> below = entriesBelow(index, head, generation);
            for (int from = 0; from < below.size(); from += DELETE_BATCH) { // step 2
                deleted += deleteEntries(head, below.subList(from, Math.min(below.size(), from + DELETE_BATCH)));
            }
            if (generation < head.generation() && generation < generationFrom(index)) { // step 3
                deleteIfThere(directory);
            }
        }
        return deleted;
    }

    /**
     * Starts a new generation if the current one is half full.
     *
     * @return true if it did, or found that it had just been done
     * @throws RetriableException perhaps it did; call again
     */
    public boolean rollIfNeeded() {
        Znode log = znodes.read(table.log()).orElseThrow(this::gone);
        LogHead head = LogHead.CODEC.parse(log.text(), table.log());
        OptionalLong last = head.isDropped() ? OptionalLong.empty() : lastIndex();
        if (last.isEmpty() || LogIndexes.generation(last.getAsLong()) < head.generation()
                || LogIndexes.number(last.getAsLong()) < rollAfterNumber) {
            return false;
        }
        LogHead next = head.nextGeneration();
        try {
            znodes.multi(List.of(head.sameLife(table),
                    new ZnodeOp.SetData(table.log(), LogHead.CODEC.text(next), log.version()),
                    new ZnodeOp.Create(next.directory(table), "", CreateMode.PERSISTENT)));
            return true;
        } catch (ZnodeConflictException e) {
            return e.kind() == Kind.BAD_VERSION;
        } catch (UnknownOutcomeException e) {
            throw new RetriableException("log " + table + " may or may not have rolled; it will be checked again", e);
        }
    }

    private List<Long> entriesBelow(long index, LogHead head, int generation) {
        ChildCounts counts = counts(head, generation);
        if (isLong(counts)) {
            // The oldest go first, so the others follow on each other. If numbers were passed over, some are left below: a later truncation,
            // of a log that is short again, finds them.
            long end = LogIndexes.of(generation, counts.createdEver());
            return LongStream.range(end - counts.present(), Math.min(index, end)).boxed().toList();
        }
        return indexes(head, generation).stream().filter(each -> each < index).toList();
    }

    private void raiseMark(long index) {
        while (true) {
            LogHead head = requireHead();
            Znode mark = znodes.read(table.truncated()).orElseThrow(this::gone);
            if (TruncationMark.CODEC.parse(mark.text(), table.truncated()).firstKeptIndex() >= index) {
                return;
            }
            try {
                znodes.multi(List.of(head.sameLife(table),
                        new ZnodeOp.SetData(table.truncated(), TruncationMark.CODEC.text(new TruncationMark(index)),
                                mark.version())));
                return;
            } catch (ZnodeConflictException | UnknownOutcomeException e) {
                // The loop reads the mark again; a late write expects the same version, so it cannot lower the mark.
            }
        }
    }

    private int deleteEntries(LogHead head, List<Long> batch) {
        List<ZnodeOp> ops = new ArrayList<>();
        batch.forEach(index -> ops.add(new ZnodeOp.Delete(entryPath(head, index), Znodes.ANY_VERSION)));
        try {
            znodes.multi(ops);
            return batch.size();
        } catch (ZnodeConflictException e) {
            // Another node truncates too: what is left goes one by one.
            int deleted = 0;
            for (long index : batch) {
                deleted += deleteIfThere(entryPath(head, index)) ? 1 : 0;
            }
            return deleted;
        } catch (UnknownOutcomeException e) {
            throw new RetriableException("truncation of " + table + " was interrupted; it continues in the next run",
                    e);
        }
    }

    private boolean deleteIfThere(String path) {
        try {
            znodes.multi(List.of(new ZnodeOp.Delete(path, Znodes.ANY_VERSION)));
            return true;
        } catch (ZnodeConflictException e) {
            return false;
        } catch (UnknownOutcomeException e) {
            throw new RetriableException("truncation of " + table + " was interrupted; it continues in the next run",
                    e);
        }
    }

    private List<Long> indexes(LogHead head, int generation) {
        return indexesAbove(generation, znodes.children(head.directory(table, generation)), START);
    }

    /** Of the entries with these names, in order. */
    static List<Long> indexesAbove(int generation, List<String> names, long fromIndexExclusive) {
        return names.stream()
                .map(name -> LogIndexes.parse(generation, name))
                .filter(index -> index > fromIndexExclusive)
                .sorted()
                .toList();
    }

    private int oldestGeneration(LogHead head) {
        String prefix = head.incarnation() + "-";
        return znodes.children(table.log())
                .stream()
                .filter(name -> name.startsWith(prefix))
                .mapToInt(name -> Integer.parseInt(name.substring(prefix.length())))
                .min()
                .orElse(head.generation());
    }

    static int generationFrom(long index) {
        return index < 0 ? 0 : LogIndexes.generation(index);
    }

    private String entryPath(LogHead head, long index) {
        return head.directory(table, LogIndexes.generation(index)) + "/" + LogIndexes.name(index);
    }

    LogHead requireHead() {
        return requireHead(znodes.read(table.log()));
    }

    /** The table's head as it was read. */
    LogHead requireHead(Optional<Znode> found) {
        return found.map(log -> LogHead.CODEC.parse(log.text(), table.log()))
                .filter(head -> !head.isDropped() && incarnation.map(head.incarnation()::equals).orElse(true))
                .orElseThrow(this::gone);
    }

    private TableGoneException gone() {
        return new TableGoneException(table);
    }
}
