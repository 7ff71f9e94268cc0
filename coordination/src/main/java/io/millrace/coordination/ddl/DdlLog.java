package io.millrace.coordination.ddl;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.FencedWrite;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.ChildCounts;
import io.millrace.coordination.znode.Watch;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeConflictException.Kind;
import io.millrace.coordination.znode.ZnodeName;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.ZnodeOp.CreateMode;
import io.millrace.coordination.znode.Znodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The log of statements. Stateless; for any thread. */
public final class DdlLog {
    /** A node that has applied nothing reads from here. */
    public static final long START = -1;

    static final String LOG = "/ddl/log";
    private static final String RESULTS = "/ddl/results";
    private static final String PREFIX = "log-";
    /** A longer log is not listed but read by number: ZooKeeper numbers by how many there were, and only the oldest are deleted. */
    private static final int MAX_LISTED = 10_000;
    /** Between the two, the end of the log is tried by number first. Else each statement of a long script would list all before it. */
    private static final int ALWAYS_LISTED = 100;
    private static final int NEAR_END = 10;
    private static final Duration FIRST_PAUSE = Duration.ofMillis(5);
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(100);
    /** Part of each append, for {@link #endsAt}: a transaction can check the version of a znode, but not its children. */
    private static final ZnodeOp RAISE_VERSION = new ZnodeOp.SetData(LOG, "", Znodes.ANY_VERSION);

    private final Znodes znodes;
    private final WriterFence fence;

    public DdlLog(Znodes znodes, WriterFence fence) {
        this.znodes = znodes;
        this.fence = fence;
    }

    /**
     * Appends a statement exactly once (step 1).
     *
     * @return its index
     * @throws RetriableException      certainly not appended
     * @throws UnknownOutcomeException not known within the deadline; {@link #find} tells later
     */
    public long append(LoggedStatement statement, Deadline deadline) {
        return append(statement, List.of(), deadline);
    }

    /** The same with other operations, and only while the log {@linkplain #endsAt ends at} this index. Empty if either fails. */
    public Optional<Long> appendInPlace(long index, LoggedStatement statement, List<ZnodeOp> alongside,
            Deadline deadline) {
        try {
            return endsAt(index).map(
                    check -> append(statement, Stream.concat(Stream.of(check), alongside.stream()).toList(), deadline));
        } catch (ZnodeConflictException _) {
            return Optional.empty();
        }
    }

    private long append(LoggedStatement statement, List<ZnodeOp> checks, Deadline deadline) {
        znodes.ensurePath(LOG);
        long lowerBound = lastIndex().orElse(START);
        return fence.write(new FencedWrite<Long>() {
            @Override
            public List<ZnodeOp> ops() {
                List<ZnodeOp> ops = new ArrayList<>();
                ops.add(new ZnodeOp.Create(LOG + "/" + PREFIX, statement.encode(), CreateMode.PERSISTENT_SEQUENTIAL));
                ops.addAll(checks);
                ops.add(RAISE_VERSION);
                return ops;
            }

            @Override
            public Long applied(List<String> paths) {
                return parse(paths.getFirst());
            }

            @Override
            public Optional<Long> find() {
                return findAbove(lowerBound, statement.token());
            }
        }, deadline);
    }

    /**
     * The operations that append a statement directly after the one at this index. In a fenced write they fail, and the whole transaction
     * with them, if another statement has come first. So what was checked against the catalog at that index still holds.
     *
     * @return empty if another has come already
     */
    public Optional<List<ZnodeOp>> appendingAfter(long index, LoggedStatement statement) {
        long next = counts().createdEver(); // the number that ZooKeeper would give; read first, so that no other is below it
        if (next <= index || lastIndex().orElse(START) != index) {
            return Optional.empty();
        }
        // The oldest are deleted first: while the one before is there, a missing znode is one that was never made.
        return Optional.of(List.of(new ZnodeOp.Create(path(next), statement.encode(), CreateMode.PERSISTENT),
                new ZnodeOp.Check(path(index), 0), RAISE_VERSION));
    }

    /**
     * A check that fails once a statement above this index is appended.
     *
     * @return empty if there is one already
     */
    public Optional<ZnodeOp> endsAt(long index) {
        ZnodeOp unchanged = unchanged();
        return lastIndex().orElse(START) > index ? Optional.empty() : Optional.of(unchanged);
    }

    /** Returns a check that fails once another statement is appended. While it holds, reads after this call have seen the whole log. */
    public ZnodeOp unchanged() {
        Znode log = znodes.read(LOG).or(() -> {
            znodes.ensurePath(LOG);
            return znodes.read(LOG);
        }).orElseThrow(() -> new RetriableException("the ZooKeeper server lags: no " + LOG));
        return new ZnodeOp.Check(LOG, log.version());
    }

    /**
     * Looks for a statement of this node whose append ended unknown. After this it cannot be appended any more.
     *
     * @throws UnknownOutcomeException not known within the deadline
     */
    public OptionalLong find(String token, Deadline deadline) {
        return fence.settle(() -> findAbove(START, token), deadline)
                .map(OptionalLong::of)
                .orElse(OptionalLong.empty());
    }

    /** The index of the statement with this token, by reads alone. */
    public Optional<Long> findAbove(long fromIndexExclusive, String token) {
        long from = Math.max(fromIndexExclusive, firstKeptIndex() - 1);
        Optional<Long> found;
        try {
            found = read(from, Integer.MAX_VALUE).stream()
                    .filter(each -> each.statement().token().equals(token))
                    .map(IndexedStatement::index)
                    .findFirst();
        } catch (DdlTruncatedException e) {
            throw new RetriableException("the DDL log was truncated while it was searched", e);
        }
        if (found.isEmpty() && from > fromIndexExclusive) {
            throw new RetriableException("the DDL log was truncated past the place where the statement would be");
        }
        return found;
    }

    /**
     * The statements above an index, in order, at most {@code maxStatements}.
     *
     * @throws DdlTruncatedException some of them are deleted
     */
    public List<IndexedStatement> read(long fromIndexExclusive, int maxStatements) {
        List<IndexedStatement> found = readPresent(fromIndexExclusive, maxStatements);
        if (!found.isEmpty()) {
            requireKept(fromIndexExclusive);
        }
        return found;
    }

    /**
     * Makes sure that the log can be followed from an index on. Call it after reading: the mark is raised before anything is deleted.
     *
     * @throws DdlTruncatedException it cannot be followed from there
     */
    public void requireKept(long fromIndexExclusive) {
        long firstKept = firstKeptIndex();
        if (firstKept > fromIndexExclusive + 1) {
            throw new DdlTruncatedException(fromIndexExclusive, firstKept);
        }
    }

    /** The token of one statement; empty if the log has not come so far, or has deleted it. */
    public Optional<String> tokenAt(long index) {
        return znodes.read(path(index)).map(znode -> LoggedStatement.decode(znode.text(), path(index)).token());
    }

    /** The same for the ZooKeeper transaction that has written it. */
    public Optional<Long> txnAt(long index) {
        return znodes.read(path(index)).map(Znode::writtenTxn);
    }

    /** Whether the log has, or has had, a statement at this index. */
    public boolean hasReached(long index) {
        return znodes.exists(path(index)) || firstKeptIndex() > index;
    }

    /** Every statement below this index has been, or is being, deleted. */
    public long firstKeptIndex() {
        return SnapshotMark.read(znodes).map(mark -> mark.value().firstKeptIndex()).orElse(0L);
    }

    private List<IndexedStatement> readPresent(long fromIndexExclusive, int maxStatements) {
        ChildCounts counts = counts();
        List<Long> indexes = counts.present() > MAX_LISTED || endsWithoutGap(counts, fromIndexExclusive)
                ? LongStream.range(fromIndexExclusive + 1, counts.createdEver()).limit(maxStatements).boxed().toList()
                : znodes.children(LOG)
                        .stream()
                        .map(DdlLog::parse)
                        .filter(index -> index > fromIndexExclusive)
                        .sorted()
                        .limit(maxStatements)
                        .toList();
        List<Optional<Znode>> found = znodes.readAll(indexes.stream().map(DdlLog::path).toList());
        List<IndexedStatement> out = new ArrayList<>();
        for (int i = 0; i < indexes.size(); i++) {
            long index = indexes.get(i);
            Znode znode = found.get(i).orElseThrow(() -> {
                requireKept(fromIndexExclusive);
                return new CorruptionException("statement " + path(index) + " was deleted, and not by truncation");
            });
            LoggedStatement statement;
            try {
                statement = LoggedStatement.decode(znode.text(), path(index));
            } catch (CorruptionException e) {
                if (out.isEmpty()) {
                    throw e;
                }
                return out; // the statements before it can be applied; the next read reports the failure
            }
            out.add(new IndexedStatement(index, statement, znode.writtenAtMs()));
        }
        return out;
    }

    /** Whether a log that is too long to list cheaply has only a few numbers above this one, and a statement at each. */
    private boolean endsWithoutGap(ChildCounts counts, long fromIndexExclusive) {
        return counts.present() > ALWAYS_LISTED && counts.createdEver() - fromIndexExclusive <= NEAR_END
                && LongStream.range(fromIndexExclusive + 1, counts.createdEver())
                        .allMatch(index -> znodes.exists(path(index)));
    }

    ChildCounts counts() {
        return znodes.read(LOG).map(Znode::children).orElse(ChildCounts.NONE);
    }

    /** The index of the latest statement. */
    public OptionalLong lastIndex() {
        ChildCounts counts = counts();
        if (counts.present() > MAX_LISTED || endsWithoutGap(counts, counts.createdEver() - 2L)) {
            return OptionalLong.of(counts.createdEver() - 1);
        }
        return znodes.children(LOG).stream().mapToLong(DdlLog::parse).max();
    }

    /** Calls back on new statements, with the weak guarantees of {@link Znodes#watch}. */
    public Watch watch(Runnable onChange) {
        znodes.ensurePath(LOG);
        return znodes.watch(LOG, onChange);
    }

    /**
     * Writes this node's result of a statement, unless there is one (step 4).
     *
     * @throws RetriableException perhaps not written; call again
     */
    public void publishResult(long index, String node, DdlResult result) {
        String parent = results(index);
        znodes.ensurePath(parent);
        try {
            znodes.multi(List.of(new ZnodeOp.Create(parent + "/" + ZnodeName.escape(node), DdlResult.CODEC.text(result),
                    CreateMode.PERSISTENT)));
        } catch (ZnodeConflictException e) {
            if (e.kind() != Kind.NODE_EXISTS) {
                throw new RetriableException("results of statement " + index + " were pruned just now", e);
            }
        } catch (UnknownOutcomeException e) {
            throw new RetriableException("the result of statement " + index + " on " + node + " may be missing", e);
        }
    }

    /** The results so far, by node. */
    public Map<String, DdlResult> results(long index, Set<String> nodes) {
        Function<String, String> pathOf = node -> results(index) + "/" + ZnodeName.escape(node);
        Map<String, DdlResult> out = new TreeMap<>();
        znodes.readExisting(nodes.stream().sorted().toList(), pathOf)
                .forEach((node, znode) -> out.put(node, DdlResult.CODEC.parse(znode.text(), pathOf.apply(node))));
        return out;
    }

    /**
     * Waits for the results of a statement (step 5).
     *
     * @return the results by node; nodes are missing if the deadline came first, or the thread was interrupted
     */
    public Map<String, DdlResult> awaitResults(long index, Set<String> nodes, Deadline deadline) {
        Retry retry = Retry.doubling(FIRST_PAUSE, LONGEST_PAUSE);
        Map<String, DdlResult> results = Map.of();
        while (true) {
            try {
                results = results(index, nodes);
            } catch (RetriableException e) {
                // What was seen before counts; the connection may come back before the deadline.
                retry = Retry.every(LONGEST_PAUSE);
            }
            if (results.size() == nodes.size() || !retry.pause(deadline)) {
                return results;
            }
        }
    }

    /**
     * The oldest statements below an index, at most {@code max}, without the first of all, which stays as a guard.
     */
    List<Long> indexesBelow(long index, int max) {
        ChildCounts counts = counts();
        long end = counts.createdEver();
        if (counts.present() <= end - index + 1) {
            return List.of();
        }
        // The oldest go first, so the others follow on each other. If numbers were passed over, some are left below: a later truncation,
        // of a log that is short again, finds them.
        return counts.present() > MAX_LISTED
                ? LongStream.range(end - counts.present() + 1, index).limit(max).boxed().toList()
                : znodes.children(LOG)
                        .stream()
                        .map(DdlLog::parse)
                        .filter(each -> each > 0 && each < index)
                        .sorted()
                        .limit(max)
                        .toList();
    }

    /**
     * Deletes the results of a statement that is being deleted. Harmless to repeat and to run on several nodes at once.
     *
     * @throws RetriableException interrupted; to be called again
     */
    void deleteResults(long index) {
        String parent = results(index);
        List<ZnodeOp> ops = new ArrayList<>();
        znodes.children(parent)
                .forEach(child -> ops.add(new ZnodeOp.Delete(parent + "/" + child, Znodes.ANY_VERSION)));
        if (ops.isEmpty() && !znodes.exists(parent)) {
            return;
        }
        ops.add(new ZnodeOp.Delete(parent, Znodes.ANY_VERSION));
        znodes.multiOrRetryLater(ops, "the results of statement " + index + " may still be there");
    }

    /** The index of the statement at this path. */
    public static long parse(String pathOrName) {
        String digits = pathOrName.substring(pathOrName.lastIndexOf('/') + 1 + PREFIX.length());
        try {
            return Integer.parseUnsignedInt(digits);
        } catch (NumberFormatException e) {
            throw new CorruptionException("not a statement of the log: " + pathOrName, e);
        }
    }

    static String path(long index) {
        return LOG + "/" + PREFIX + String.format("%010d", index);
    }

    private static String results(long index) {
        return RESULTS + "/" + String.format("%010d", index);
    }
}
