package io.millrace.coordination.link;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What one node knows about the links of the cluster at one moment. The sets have names of other nodes.
 *
 * @param unreachable   those whose interserver port does not answer this node
 * @param away          those to treat as stopped; see {@link LinkGraph#isAway}
 * @param drained       those that have drained themselves
 * @param unseen        those that may be reading topic partitions, and that this node cannot ask
 * @param isSettling    whether a link within the shard has just begun or ceased to fail. Fetches are late then on healthy nodes too
 * @param insertRefusal why this node takes no INSERTs
 * @param whyUnready    why load balancers should turn away from this node
 * @param failures      a sentence for each failure, for people
 */
public record LinkState(Set<String> unreachable, Set<String> away, Set<String> drained, Set<String> unseen,
        boolean isSettling, Optional<Trouble> insertRefusal, Optional<String> whyUnready, List<String> failures) {
    public static final LinkState WELL = new LinkState(Set.of(), Set.of(), Set.of(), Set.of(), false, Optional.empty(),
            Optional.empty(), List.of());

    public LinkState {
        unreachable = Set.copyOf(unreachable);
        away = Set.copyOf(away);
        drained = Set.copyOf(drained);
        unseen = Set.copyOf(unseen);
        failures = List.copyOf(failures);
    }

    /** Whether the other replicas of its shard should be asked before this node. */
    public boolean isAskedLast(String node) {
        return unreachable.contains(node) || drained.contains(node);
    }
}
