package io.millrace.coordination.ledger;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeName;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Stores {@link DeliveredOffsets}, in one znode for each ledger that has some. The transaction of a restore writes it, and the commit that
 * takes the ledger past all its offsets deletes it. Both also write the ledger, so its owner has the current record. Stateless; for any
 * thread.
 */
public final class DeliveredRecords {
    /** The parent of the records. */
    public static final String ROOT = "/cluster/delivered";
    private static final JsonCodec<DeliveredOffsets> CODEC = JsonCodec.of("delivered", 1, DeliveredOffsets.class);

    private final Znodes znodes;

    DeliveredRecords(Znodes znodes) {
        this.znodes = znodes;
    }

    private static String path(LedgerKey key) {
        return ROOT + "/" + ZnodeName.escape(key.path());
    }

    public Optional<DeliveredOffsets> read(LedgerKey key) {
        return znodes.read(path(key)).map(znode -> CODEC.parse(znode.text(), path(key)));
    }

    /** Returns the operations that add these offsets to the records. They need format level 9. After a conflict, ask again. */
    public List<ZnodeOp> adding(Map<LedgerKey, DeliveredOffsets> more) {
        if (more.isEmpty()) {
            return List.of();
        }
        znodes.ensurePath(ROOT);
        Map<LedgerKey, Znode> present = znodes.readExisting(List.copyOf(more.keySet()), DeliveredRecords::path);
        List<ZnodeOp> ops = new ArrayList<>();
        more.forEach((key, offsets) -> {
            Optional<Znode> old = Optional.ofNullable(present.get(key));
            DeliveredOffsets all = old.map(znode -> CODEC.parse(znode.text(), path(key)).plus(offsets)).orElse(offsets);
            ops.add(ZnodeOp.put(path(key), CODEC.text(all), old.map(Znode::version)));
        });
        return ops;
    }

    /** Returns the operations that delete whatever records these ledgers have. After a conflict, ask again. */
    public List<ZnodeOp> deletingAny(Collection<LedgerKey> keys) {
        Set<String> present = Set.copyOf(znodes.exists(ROOT) ? znodes.children(ROOT) : List.of());
        return keys.stream()
                .filter(key -> present.contains(ZnodeName.escape(key.path())))
                .map(DeliveredRecords::deleting)
                .toList();
    }

    /** Returns the operation that deletes a record, for a transaction that writes its ledger. */
    public static ZnodeOp deleting(LedgerKey key) {
        return new ZnodeOp.Delete(path(key), Znodes.ANY_VERSION);
    }
}
