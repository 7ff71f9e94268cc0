package io.millrace.coordination.ledger;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.ZnodeOp.CreateMode;
import io.millrace.coordination.znode.Znodes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Sets ledgers back, all of them or none, in a transaction that somebody else sends. Stateless; for any thread. */
public final class LedgerRestores {
    /** The parent of the stored batches. It is never deleted, so its versions never repeat. */
    private static final String HEAD = "/cluster/restored-ledgers";
    private static final ValueFormat DUE_FORMAT = new ValueFormat("restored-ledgers-due", 1);
    private static final long PIECE_CHARS = 100_000;
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final Znodes znodes;
    private final Ticker ticker;
    private final Duration timeout;
    private final Supplier<String> tokens;
    private final Consumer<List<ZnodeOp>> writer;

    LedgerRestores(Znodes znodes, Ticker ticker, Duration timeout, Supplier<String> tokens,
            Consumer<List<ZnodeOp>> writer) {
        this.znodes = znodes;
        this.ticker = ticker;
        this.timeout = timeout;
        this.tokens = tokens;
        this.writer = writer;
    }

    /**
     * The operations that set the ledgers. Nothing takes effect unless they are applied; then {@link #finish} is to be called. After a
     * conflict, ask for them again.
     *
     * @param restores  no two have the same ledger
     * @param roomBytes what the transaction has left. If they need more, they are stored in batches; one operation marks these pending
     * @throws RetriableException ZooKeeper does not answer
     */
    public List<ZnodeOp> ops(List<GroupRestore> restores, long roomBytes) {
        if (restores.isEmpty()) {
            return List.of();
        }
        finish();
        List<ZnodeOp> direct = writes(restores);
        if (direct.stream().mapToLong(ZnodeOp::sizeBytes).sum() <= roomBytes) {
            return direct;
        }
        int version = retrying("the restored positions were not stored", () -> store(restores));
        return List.of(new ZnodeOp.SetData(HEAD, DUE_FORMAT.encode(new Fields()), version));
    }

    /** Stores the batches, and returns the head's version that has exactly these. Deletes unpublished batches of other restores. */
    private int store(List<GroupRestore> restores) {
        znodes.ensurePath(HEAD);
        Znode head = znodes.read(HEAD).orElseThrow(() -> new RetriableException("the ZooKeeper server lags: " + HEAD));
        if (isDue(head)) {
            finish();
            throw new RetriableException("the positions of another restore came first");
        }
        writer.accept(List.of(new ZnodeOp.SetData(HEAD, "", head.version())));
        int version = head.version() + 1;
        ZnodeOp isOurs = new ZnodeOp.Check(HEAD, version);
        for (String left : znodes.children(HEAD)) {
            writer.accept(List.of(isOurs, new ZnodeOp.Delete(HEAD + "/" + left, Znodes.ANY_VERSION)));
        }
        int number = 0;
        for (GroupRestore restore : restores) {
            for (GroupRestore piece : restore.split(PIECE_CHARS)) {
                writer.accept(List.of(isOurs,
                        new ZnodeOp.Create(HEAD + "/" + number++, piece.encode(), CreateMode.PERSISTENT)));
            }
        }
        return version;
    }

    /**
     * Writes pending batches into their ledgers. Call it before relying on a position; it costs one read if none is pending.
     *
     * @throws RetriableException some are still pending
     */
    public void finish() {
        if (znodes.read(HEAD).filter(LedgerRestores::isDue).isPresent()) {
            var _ = retrying("the restored positions were not all set", this::applyDue);
        }
    }

    private boolean applyDue() {
        Optional<Znode> head = znodes.read(HEAD).filter(LedgerRestores::isDue);
        if (head.isEmpty()) {
            return false;
        }
        int version = head.get().version();
        for (String name : znodes.children(HEAD)) {
            String path = HEAD + "/" + name;
            znodes.read(path).ifPresent(piece -> apply(path, GroupRestore.decode(piece.text(), path), version));
        }
        writer.accept(List.of(new ZnodeOp.SetData(HEAD, "", version)));
        return true;
    }

    /** Deletes the batch in the same transaction, so it is applied once however many nodes try. */
    private void apply(String path, GroupRestore piece, int headVersion) {
        List<ZnodeOp> ops = new ArrayList<>(
                List.of(new ZnodeOp.Check(HEAD, headVersion), new ZnodeOp.Delete(path, Znodes.ANY_VERSION)));
        ops.addAll(writes(List.of(piece)));
        try {
            writer.accept(ops);
        } catch (ZnodeConflictException e) {
            if (znodes.exists(path)) {
                throw e;
            }
        }
    }

    private static boolean isDue(Znode head) {
        if (head.text().isEmpty()) {
            return false;
        }
        var _ = DUE_FORMAT.decode(head.text(), HEAD);
        return true;
    }

    private List<ZnodeOp> writes(List<GroupRestore> restores) {
        znodes.ensurePath(RestoredTopics.ROOT);
        List<ZnodeOp> ops = new ArrayList<>();
        restores.stream()
                .collect(Collectors.groupingBy(GroupRestore::group, LinkedHashMap::new, Collectors.toList()))
                .forEach((group, ofGroup) -> {
                    ofGroup.forEach(restore -> addLedgers(restore.ledgers(), ops));
                    ops.add(topicsOf(group, ofGroup));
                    String watched = LedgerKey.groupPath("", group);
                    znodes.ensurePath(watched);
                    ops.add(new ZnodeOp.SetData(watched, "", Znodes.ANY_VERSION));
                });
        return ops;
    }

    private void addLedgers(Map<LedgerKey, LedgerState> wanted, List<ZnodeOp> ops) {
        List<LedgerKey> keys = List.copyOf(wanted.keySet());
        keys.stream().map(LedgerKey::parentPath).distinct().forEach(znodes::ensurePath);
        List<Optional<Znode>> present = keys.isEmpty() ? List.of()
                : znodes.readAll(keys.stream().map(LedgerKey::path).toList());
        for (int i = 0; i < keys.size(); i++) {
            String path = keys.get(i).path();
            LedgerState state = Objects.requireNonNull(wanted.get(keys.get(i)));
            long epoch = Math.max(state.epoch(),
                    present.get(i).map(znode -> LedgerState.decode(znode.text(), path).epoch()).orElse(0L));
            LedgerState next = new LedgerState(state.topicId(), state.nextOffset(), state.leaderEpoch(), state.owner(),
                    epoch + 1, state.counters(), state.gaps(), tokens.get(), state.formerTopicIds(), state.shard());
            ops.add(ZnodeOp.put(path, next.encode(), present.get(i).map(Znode::version)));
        }
    }

    private ZnodeOp topicsOf(String group, List<GroupRestore> restores) {
        String path = RestoredTopics.path(group);
        Optional<Znode> present = znodes.read(path);
        RestoredTopics topics = present.map(znode -> RestoredTopics.decode(znode.text(), path))
                .orElse(RestoredTopics.NONE);
        for (GroupRestore restore : restores) {
            topics = topics.with(restore.topics(), restore.cutAt());
        }
        return ZnodeOp.put(path, topics.encode(), present.map(Znode::version));
    }

    /**
     * The time of the cut that a topic of a group was taken back to; empty if it never was.
     *
     * @param coversTopic gets names and patterns
     */
    public Optional<Instant> cutOf(String group, Predicate<String> coversTopic) {
        String path = RestoredTopics.path(group);
        return znodes.read(path).flatMap(znode -> RestoredTopics.decode(znode.text(), path).cutOf(coversTopic));
    }

    /**
     * The operations that count as a restore of a group, and move no position. Its consumers then look at their ledgers, and take none
     * before their node has applied the whole DDL log.
     */
    public List<ZnodeOp> announce(String group) {
        return writes(List.of(new GroupRestore(group, List.of(), Instant.EPOCH, Map.of())));
    }

    public DeliveredRecords delivered() {
        return new DeliveredRecords(znodes);
    }

    /** 0 for a group that was never restored. It rises with each transaction that restores any of its ledgers. */
    public int countOf(String group) {
        return znodes.read(RestoredTopics.path(group)).map(znode -> znode.version() + 1).orElse(0);
    }

    private <T> T retrying(String what, Supplier<T> step) {
        return Retry.every(PAUSE)
                .call(Deadline.after(ticker, timeout),
                        List.of(ZnodeConflictException.class, UnknownOutcomeException.class, RetriableException.class),
                        step, (last, _) -> new RetriableException(what + " within " + timeout, last));
    }
}
