package io.millrace.coordination.keyvalue;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.FencedWrite;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One map. Stateless; any thread. Calls throw {@link RetriableException} if nothing was changed, and {@link UnknownOutcomeException} if
 * that is not known.
 */
public final class ZnodeMap {
    /** The list of all keys must fit in one reply of ZooKeeper, which is at most 1 MiB. */
    public static final int MAX_KEYS = 30_000;

    private static final Logger LOG = LoggerFactory.getLogger(ZnodeMap.class);
    private static final ValueFormat FORMAT = new ValueFormat("keeper-row", 1);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);
    private static final int DELETES_PER_MULTI = 2_000;

    private final Znodes znodes;
    private final WriterFence fence;
    private final String root;
    private final String rows;

    /** May refuse a put by throwing. Its arguments are still accurate when the put is applied. */
    @FunctionalInterface
    public interface Admission {
        /** @param keyCount of the map after the put; exact if the put adds keys */
        void check(Set<MapKey> overwritten, int keyCount);
    }

    /** @param directory empty if the map was never written */
    private record Seen(Optional<Znode> directory, Map<MapKey, Znode> rows) {}

    public ZnodeMap(Znodes znodes, WriterFence fence, UUID id) {
        this.znodes = znodes;
        this.fence = fence;
        this.root = rootOf(id);
        this.rows = root + "/rows";
    }

    public static String rootOf(UUID id) {
        return "/keeper-maps/" + id;
    }

    public List<MapKey> keys() {
        return current(() -> znodes.children(rows)).stream().sorted().map(MapKey::new).toList();
    }

    /** The values of the keys that exist. */
    public List<byte[]> get(List<MapKey> keys) {
        return values(read(keys));
    }

    /** The operations that insert or overwrite these values now. Ask again after a conflict. */
    public List<ZnodeOp> planPut(Map<MapKey, byte[]> values, Admission admission) {
        List<MapKey> keys = List.copyOf(values.keySet());
        Seen seen = read(keys);
        if (seen.directory().isEmpty()) {
            znodes.ensurePath(rows);
            seen = read(keys);
        }
        Znode directory = seen.directory().orElseThrow(() -> new RetriableException(root + " is being dropped"));
        Set<MapKey> existing = seen.rows().keySet();
        int added = keys.size() - existing.size();
        admission.check(existing, directory.children().present() + added);
        List<ZnodeOp> ops = new ArrayList<>();
        if (added > 0) {
            ops.add(new ZnodeOp.SetData(rows, "", directory.version()));
        }
        values.forEach((key, value) -> ops
                .add(existing.contains(key) ? new ZnodeOp.SetData(path(key), encode(value), Znodes.ANY_VERSION)
                        : new ZnodeOp.Create(path(key), encode(value), ZnodeOp.CreateMode.PERSISTENT)));
        return ops;
    }

    /**
     * The operations that change existing values, unless another writer changes them first.
     *
     * @param change from the present values to the changed ones; empty deletes the key
     */
    public List<ZnodeOp> planChange(List<MapKey> keys, Function<List<byte[]>, Map<MapKey, Optional<byte[]>>> change) {
        Seen seen = read(keys);
        Map<MapKey, Optional<byte[]>> changed = change.apply(values(seen));
        if (changed.isEmpty() || seen.directory().isEmpty()) {
            return List.of();
        }
        // A key that was deleted and added again starts at version 0, so its own version is not enough.
        int version = seen.directory().get().version();
        List<ZnodeOp> ops = new ArrayList<>();
        ops.add(changed.containsValue(Optional.empty()) ? new ZnodeOp.SetData(rows, "", version)
                : new ZnodeOp.Check(rows, version));
        changed.forEach((key, value) -> {
            int expected = Objects.requireNonNull(seen.rows().get(key), key.name()).version();
            ops.add(value.isPresent() ? new ZnodeOp.SetData(path(key), encode(value.get()), expected)
                    : new ZnodeOp.Delete(path(key), expected));
        });
        return ops;
    }

    /** Applies a plan once, outside a block commit. It is made again after each conflict. */
    public void write(Supplier<List<ZnodeOp>> plan, Duration timeout) {
        Deadline deadline = Deadline.after(fence.ticker(), timeout);
        retry(deadline, () -> {
            List<ZnodeOp> ops = plan.get();
            if (!ops.isEmpty()) {
                forget(fence.write(new Receipted(ops), deadline)); // step 2
            }
        });
    }

    /** Deletes all znodes of the map. Several nodes may do that at once. */
    public void drop(Duration timeout) {
        retry(Deadline.after(fence.ticker(), timeout), () -> {
            for (String parent : List.of(rows, root)) {
                current(() -> znodes.children(parent)).stream()
                        .<ZnodeOp> map(name -> new ZnodeOp.Delete(parent + "/" + name, Znodes.ANY_VERSION))
                        .gather(Gatherers.windowFixed(DELETES_PER_MULTI))
                        .forEach(fence::writeOnce);
            }
            if (znodes.exists(root)) {
                fence.writeOnce(List.of(new ZnodeOp.Delete(root, Znodes.ANY_VERSION)));
            }
        });
    }

    private void retry(Deadline deadline, Runnable attempt) {
        Retry.withJitter(Duration.ofMillis(2), Duration.ofMillis(200), RandomGenerator.getDefault())
                .call(deadline, List.of(ZnodeConflictException.class, RetriableException.class), () -> {
                    attempt.run();
                    return true;
                }, (last, _) -> new RetriableException(root + " cannot be written: " + last.getMessage(), last));
    }

    // step 3
    private void forget(String receipt) {
        try {
            znodes.multi(List.of(new ZnodeOp.Delete(receipt, Znodes.ANY_VERSION)));
        } catch (RetriableException | UnknownOutcomeException | ZnodeConflictException e) {
            LOG.debug("{} may stay until its map is dropped: {}", receipt, e.getMessage());
        }
    }

    private Seen read(List<MapKey> keys) {
        return current(() -> new Seen(znodes.read(rows), znodes.readExisting(keys, this::path)));
    }

    // step 1
    private <T> T current(Supplier<T> reads) {
        // Another thread may raise the fence at any time.
        return Retry.every(Duration.ofMillis(10))
                .call(Deadline.after(fence.ticker(), READ_TIMEOUT),
                        List.of(RetriableException.class, UnknownOutcomeException.class),
                        () -> fence.readSettled(() -> {
                            fence.writeOnce(List.of());
                            return reads.get();
                        }), (last, _) -> new RetriableException(root + " cannot be read: " + last.getMessage(), last));
    }

    private List<byte[]> values(Seen seen) {
        return seen.rows()
                .entrySet()
                .stream()
                .map(row -> Base64.getDecoder()
                        .decode(FORMAT.decode(row.getValue().text(), path(row.getKey())).string("value")))
                .toList();
    }

    private static String encode(byte[] value) {
        return FORMAT.encode(new Fields().with("value", Base64.getEncoder().encodeToString(value)));
    }

    private String path(MapKey key) {
        return rows + "/" + key.name();
    }

    /** Its result is the path of the receipt. */
    private final class Receipted implements FencedWrite<String> {
        private final String receipt = root + "/receipt-" + UUID.randomUUID();
        private final List<ZnodeOp> ops;

        Receipted(List<ZnodeOp> change) {
            ops = new ArrayList<>(change);
            ops.add(new ZnodeOp.Create(receipt, "", ZnodeOp.CreateMode.PERSISTENT));
        }

        @Override
        public List<ZnodeOp> ops() {
            return ops;
        }

        @Override
        public String applied(List<String> paths) {
            return receipt;
        }

        @Override
        public Optional<String> find() {
            return Optional.of(receipt).filter(znodes::exists);
        }
    }
}
