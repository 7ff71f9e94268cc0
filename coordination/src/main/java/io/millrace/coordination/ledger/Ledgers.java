package io.millrace.coordination.ledger;

import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Watch;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeName;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.ZnodeOp.CreateMode;
import io.millrace.coordination.znode.Znodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Reads ledgers and changes them outside block commits. Stateless; for any thread. */
public final class Ledgers {
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final Znodes znodes;
    private final Ticker ticker;
    private final Duration timeout;
    private final Supplier<String> tokens;
    /** Sends the transactions of seeks and restores. */
    private final Consumer<List<ZnodeOp>> writer;

    /**
     * Seeks and restores pass the fence, so that the node's disk remembers them if ZooKeeper is lost.
     *
     * @param timeout how long one call tries, in all
     * @param tokens  gives a random text, different each time
     */
    public Ledgers(Znodes znodes, WriterFence fence, Duration timeout, Supplier<String> tokens) {
        this(znodes, fence.ticker(), timeout, tokens, fence::writeOnce);
    }

    /** For a client that is no node, and has no fence. */
    public Ledgers(Znodes znodes, Ticker ticker, Duration timeout, Supplier<String> tokens) {
        this(znodes, ticker, timeout, tokens, znodes::multi);
    }

    private Ledgers(Znodes znodes, Ticker ticker, Duration timeout, Supplier<String> tokens,
            Consumer<List<ZnodeOp>> writer) {
        this.writer = writer;
        this.znodes = znodes;
        this.ticker = ticker;
        this.timeout = timeout;
        this.tokens = tokens;
    }

    /** Which of them belong to which Kafka cluster. */
    public LedgerNames names() {
        return new LedgerNames(this, znodes, ticker, timeout);
    }

    /** What RESTORE does to them. */
    public LedgerRestores restores() {
        return new LedgerRestores(znodes, ticker, timeout, tokens, writer);
    }

    /** The ledger as seen now, if there is one. It may be older than the newest; only a write by its version proves it current. */
    public Optional<Versioned<LedgerState>> read(LedgerKey key) {
        return znodes.read(key.path())
                .map(
                        znode -> new Versioned<>(LedgerState.decode(znode.text(), key.path()), znode.version()));
    }

    /** The ledgers of all topic partitions of a topic in a group. */
    public Map<Integer, Versioned<LedgerState>> readTopic(String group, String topic) {
        String parent = LedgerKey.topicPath(group, topic);
        List<Integer> partitions = znodes.children(parent).stream().map(Integer::valueOf).sorted().toList();
        List<Optional<Znode>> found = znodes.readAll(partitions.stream().map(each -> parent + "/" + each).toList());
        Map<Integer, Versioned<LedgerState>> out = new TreeMap<>();
        for (int i = 0; i < partitions.size(); i++) {
            int partition = partitions.get(i);
            found.get(i)
                    .ifPresent(znode -> out.put(partition, new Versioned<>(
                            LedgerState.decode(znode.text(), parent + "/" + partition), znode.version())));
        }
        return out;
    }

    /** Those of the ledgers that exist, in the order given. */
    public Map<LedgerKey, LedgerState> readAll(List<LedgerKey> keys) {
        List<Optional<Znode>> found = keys.isEmpty() ? List.of()
                : znodes.readAll(keys.stream().map(LedgerKey::path).toList());
        Map<LedgerKey, LedgerState> out = new LinkedHashMap<>();
        for (int i = 0; i < keys.size(); i++) {
            LedgerKey key = keys.get(i);
            found.get(i).ifPresent(znode -> out.put(key, LedgerState.decode(znode.text(), key.path())));
        }
        return out;
    }

    /** The ledgers of a group in all Kafka clusters, by cluster, topic and topic partition. */
    public Map<LedgerKey, LedgerState> readGroup(String group, Predicate<String> isWantedTopic) {
        return readAll(keysOf(group, isWantedTopic));
    }

    /** The keys of {@link #readGroup}. */
    public List<LedgerKey> keysOf(String group, Predicate<String> isWantedTopic) {
        List<LedgerKey> keys = new ArrayList<>();
        for (String cluster : Stream.concat(Stream.of(""), namesBelow(LedgerKey.CLUSTERS)).toList()) {
            for (String topic : namesBelow(LedgerKey.groupPath(cluster, group)).filter(isWantedTopic).toList()) {
                namesBelow(new LedgerKey(cluster, group, topic, 0).parentPath()).map(Integer::valueOf)
                        .sorted()
                        .forEach(partition -> keys.add(new LedgerKey(cluster, group, topic, partition)));
            }
        }
        return keys;
    }

    /** How far a group had read a topic partition when its ledger was last written, and that time by ZooKeeper's clock. */
    public record LastReading(LedgerKey key, long endOffsetExclusive, long atMs) {}

    /**
     * Returns the ledgers, in any group, that a consumer of this table has owned last. It lists all groups.
     *
     * @param table as a consumer has it in the name under which it owns ledgers
     */
    public List<LastReading> lastReadingsOf(String table, Predicate<String> isWantedTopic) {
        List<LedgerKey> keys = groups().flatMap(group -> keysOf(group, isWantedTopic).stream()).toList();
        List<LastReading> readings = new ArrayList<>();
        znodes.readExisting(keys, LedgerKey::path).forEach((key, znode) -> {
            LedgerState state = LedgerState.decode(znode.text(), key.path());
            if (state.owner().contains("/" + table + "/")) {
                readings.add(new LastReading(key, state.nextOffset(), znode.writtenAtMs()));
            }
        });
        return readings;
    }

    /** Returns the ledgers of some groups. It lists all groups. */
    public Map<LedgerKey, LedgerState> readGroups(Predicate<String> isWantedGroup, Predicate<String> isWantedTopic) {
        return readAll(groups().filter(isWantedGroup).flatMap(group -> keysOf(group, isWantedTopic).stream()).toList());
    }

    private Stream<String> groups() {
        return Stream.concat(namesBelow(LedgerKey.ROOT),
                znodes.children(LedgerKey.CLUSTERS)
                        .stream()
                        .flatMap(cluster -> namesBelow(LedgerKey.CLUSTERS + "/" + cluster)))
                .distinct();
    }

    private Stream<String> namesBelow(String path) {
        return znodes.children(path).stream().map(ZnodeName::unescape).sorted();
    }

    /** The topics that a group has ledgers for. */
    public List<String> topics(String group) {
        return namesBelow(LedgerKey.groupPath("", group)).toList();
    }

    /**
     * Makes {@code owner} the owner of the ledger, with the next epoch, whoever owns it now (step 0 of the commit); creates it at
     * {@code initialOffset} if there is none. An existing ledger keeps its topic id and its offset: the caller compares.
     *
     * @param owner         unique to one consumer of one process
     * @param topicId       for a new ledger
     * @param initialOffset for a new ledger
     * @return the ledger as owned; its version fences the first commit
     * @throws RetriableException      not done within the timeout
     * @throws UnknownOutcomeException perhaps done; call again
     */
    public Versioned<LedgerState> takeOwnership(LedgerKey key, String owner, String topicId, long initialOffset) {
        return takeOwnership(key, owner, topicId, initialOffset, UnaryOperator.identity());
    }

    /** @param admission is given the very state that is replaced, and returns it, perhaps changed; it throws to leave the ledger alone */
    public Versioned<LedgerState> takeOwnership(LedgerKey key, String owner, String topicId, long initialOffset,
            UnaryOperator<LedgerState> admission) {
        String token = tokens.get();
        return Retry.every(PAUSE)
                .call(Deadline.after(ticker, timeout),
                        List.of(ZnodeConflictException.class, UnknownOutcomeException.class, RetriableException.class),
                        () -> tryTakeOwnership(key, owner, topicId, initialOffset, token, admission),
                        notInTime("ownership of ledger " + key + " was not taken"));
    }

    private Versioned<LedgerState> tryTakeOwnership(LedgerKey key, String owner, String topicId, long initialOffset,
            String token, UnaryOperator<LedgerState> admission) {
        String path = key.path();
        Optional<Versioned<LedgerState>> found = read(key);
        if (found.isPresent() && found.get().value().token().equals(token)) {
            return found.get();
        }
        if (found.isEmpty()) {
            znodes.ensurePath(key.parentPath());
            LedgerState first = new LedgerState(topicId, initialOffset, -1, owner, 1, Counters.ZERO, List.of(),
                    token);
            znodes.multi(List.of(new ZnodeOp.Create(path, first.encode(), CreateMode.PERSISTENT)));
            return new Versioned<>(first, 0);
        }
        LedgerState old = admission.apply(found.get().value());
        LedgerState next = old.takenBy(owner, token);
        int version = found.get().version();
        znodes.multi(List.of(new ZnodeOp.SetData(path, next.encode(), version)));
        return new Versioned<>(next, version + 1);
    }

    private Retry.GiveUp notInTime(String what) {
        String message = what + " within " + timeout;
        return (last, mayBeDone) -> mayBeDone ? new UnknownOutcomeException(message, last)
                : new RetriableException(message, last);
    }

    /**
     * Creates a ledger if another one still has a version.
     *
     * @throws RetriableException      not done: the other one was written meanwhile, or this one is there; read them again
     * @throws UnknownOutcomeException perhaps done; read them again
     */
    public void createBeside(LedgerKey other, int otherVersion, LedgerKey key, LedgerState first) {
        znodes.ensurePath(key.parentPath());
        try {
            List<String> _ = znodes.multi(List.of(new ZnodeOp.Check(other.path(), otherVersion),
                    new ZnodeOp.Create(key.path(), first.encode(), CreateMode.PERSISTENT)));
        } catch (ZnodeConflictException e) {
            throw new RetriableException("ledger " + key + " was not made beside version " + otherVersion + " of "
                    + other, e);
        }
    }

    /**
     * Replaces a ledger's state outside a block commit: a gap, a reset of the offset, a recreated topic.
     *
     * @param next its token must be new, for example from {@link #newToken}
     * @return the state with the version that the next write expects
     * @throws ConflictException       the ledger has another version; not done
     * @throws RetriableException      not done within the timeout
     * @throws UnknownOutcomeException perhaps done; call again with the same state
     */
    public Versioned<LedgerState> replace(LedgerKey key, int expectedVersion, LedgerState next) {
        return Retry.every(PAUSE)
                .call(Deadline.after(ticker, timeout), List.of(UnknownOutcomeException.class, RetriableException.class),
                        () -> tryReplace(key, expectedVersion, next).orElseThrow(
                                () -> new RetriableException("the ZooKeeper server lags behind ledger " + key)),
                        notInTime("ledger " + key + " was not replaced"));
    }

    /** Empty if what is read is older than what has been written. */
    private Optional<Versioned<LedgerState>> tryReplace(LedgerKey key, int expectedVersion, LedgerState next) {
        try {
            znodes.multi(List.of(new ZnodeOp.SetData(key.path(), next.encode(), expectedVersion)));
            return Optional.of(new Versioned<>(next, Znode.versionAfter(expectedVersion)));
        } catch (ZnodeConflictException e) {
            Optional<Versioned<LedgerState>> now = read(key);
            if (now.isPresent() && now.get().value().token().equals(next.token())) {
                // An earlier sending was applied.
                return now;
            }
            if (now.isPresent() && now.get().version() - expectedVersion <= 0) { // the difference survives an overflow
                return Optional.empty();
            }
            throw new ConflictException("ledger " + key + " was written by another: expected version="
                    + expectedVersion + " actual=" + now.map(Versioned::toString).orElse("none"), e);
        }
    }

    /**
     * Writes or creates a ledger once, whoever owns it, and notifies those who {@link #watchMoves watch}.
     *
     * @param change  makes the next state from the present one; called again if someone else writes first
     * @param isMoved recognizes the change, also in the states that follow it
     * @return the state before
     * @throws RetriableException      not done within the timeout
     * @throws UnknownOutcomeException perhaps done
     */
    public Optional<LedgerState> move(LedgerKey key, Function<Optional<LedgerState>, LedgerState> change,
            Predicate<LedgerState> isMoved) {
        restores().finish();
        String watched = LedgerKey.groupPath("", key.group());
        List<LedgerState> tried = new ArrayList<>();
        return Retry.every(PAUSE)
                .call(Deadline.after(ticker, timeout),
                        List.of(ZnodeConflictException.class, UnknownOutcomeException.class, RetriableException.class),
                        () -> {
                            Optional<Versioned<LedgerState>> found = read(key);
                            Optional<LedgerState> before = found.map(Versioned::value);
                            if (before.filter(isMoved).isPresent()) {
                                return tried.reversed().stream().findFirst();
                            }
                            before.ifPresent(tried::add);
                            if (found.isEmpty() || !key.equals(key.shared())) {
                                znodes.ensurePath(key.parentPath());
                                znodes.ensurePath(watched);
                            }
                            String next = change.apply(before).encode();
                            writer.accept(List.of(
                                    found.isPresent() ? new ZnodeOp.SetData(key.path(), next, found.get().version())
                                            : new ZnodeOp.Create(key.path(), next, CreateMode.PERSISTENT),
                                    new ZnodeOp.SetData(watched, "", Znodes.ANY_VERSION)));
                            return before;
                        }, notInTime("the move of ledger " + key + " was not confirmed"));
    }

    /** Calls back after a {@link #move} in the group, by the rules of {@link Znodes#watch}. Commits do not call back. */
    public Watch watchMoves(String group, Runnable onChange) {
        return znodes.watch(LedgerKey.groupPath("", group), onChange);
    }

    /** A token for a write. */
    public String newToken() {
        return tokens.get();
    }
}
