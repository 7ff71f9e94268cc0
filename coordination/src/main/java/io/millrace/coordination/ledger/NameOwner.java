package io.millrace.coordination.ledger;

import io.millrace.coordination.codec.JsonCodec;
import java.util.ArrayList;
import java.util.List;

/**
 * Which Kafka cluster the ledgers below {@code /kafka/<group>/<topic>} belong to.
 *
 * @param cluster the cluster's id; empty while it is known only which clusters they do not belong to
 * @param others  ids of clusters that they do not belong to, as far as that had to be decided before the cluster was known
 */
record NameOwner(String cluster, List<String> others) {
    static final JsonCodec<NameOwner> CODEC = JsonCodec.of("ledger-names", 1, NameOwner.class);

    NameOwner {
        others = List.copyOf(others);
    }

    /** No cluster has claimed the names yet. */
    static final NameOwner NOBODY = new NameOwner("", List.of());

    boolean isDecidedFor(String kafkaCluster) {
        return !cluster.isEmpty() || others.contains(kafkaCluster);
    }

    NameOwner ownedBy(String owner) {
        return new NameOwner(owner, others);
    }

    NameOwner notOwnedBy(String other) {
        List<String> more = new ArrayList<>(others);
        more.add(other);
        return new NameOwner(cluster, more);
    }
}
