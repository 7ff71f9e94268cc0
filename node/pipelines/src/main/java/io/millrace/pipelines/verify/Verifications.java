package io.millrace.pipelines.verify;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.StoredValue;
import io.millrace.coordination.znode.Watch;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import io.millrace.database.table.definition.StorageServices;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;

/** The stored {@link Verification} of each mirror, by the UUID of its Kafka table, and this node's copy of them. Thread-safe. */
public final class Verifications {

    private static final String ROOT = "/mirrors";
    static final JsonCodec<Verification> CODEC = JsonCodec.of("mirror-verification", 1, Verification.class);

    private final StorageServices storage;
    private volatile Map<UUID, Verification> copy = Map.of();

    public Verifications(StorageServices storage) {
        this.storage = storage;
    }

    /** Returns this node's copy, which may be some seconds old. */
    public Verification recent(UUID queue) {
        return copy.getOrDefault(queue, Verification.NONE);
    }

    Set<UUID> recentTables() {
        return copy.keySet();
    }

    /** @throws RetriableException if ZooKeeper does not answer */
    void refresh() {
        Znodes znodes = storage.context().znodes();
        Map<UUID, Verification> read = new HashMap<>();
        znodes.readExisting(znodes.children(ROOT).stream().map(UUID::fromString).toList(), Verifications::pathOf)
                .forEach((queue, znode) -> read.put(queue, CODEC.parse(znode.text(), pathOf(queue))));
        copy = Map.copyOf(read);
    }

    Watch watch(Runnable onChange) {
        return storage.context().znodes().watch(ROOT, onChange);
    }

    StoredValue<Verification> of(UUID queue) {
        return new StoredValue<>(storage.context().fence(), pathOf(queue), CODEC);
    }

    Verification update(UUID queue, UnaryOperator<Verification> change) {
        return of(queue).update(stored -> Optional.of(change.apply(stored.orElse(Verification.NONE)))).orElseThrow();
    }

    /** Makes all nodes read the verifications again. If it is lost, they do that a little later. */
    void announce() {
        var _ = storage.context()
                .znodes()
                .multiOrRetryLater(List.of(new ZnodeOp.SetData(ROOT, "", Znodes.ANY_VERSION)),
                        "the other nodes were not told of a verification");
    }

    void remove(UUID queue) {
        var _ = storage.context()
                .znodes()
                .multiOrRetryLater(List.of(new ZnodeOp.Delete(pathOf(queue), Znodes.ANY_VERSION)),
                        "the verification of a dropped mirror was not removed");
    }

    private static String pathOf(UUID queue) {
        return ROOT + "/" + queue;
    }
}
