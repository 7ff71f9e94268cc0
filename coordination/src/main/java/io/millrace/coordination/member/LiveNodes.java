package io.millrace.coordination.member;

import io.millrace.coordination.znode.ChildCounts;
import io.millrace.coordination.znode.Children;
import io.millrace.coordination.znode.Watch;
import io.millrace.coordination.znode.ZnodeName;
import io.millrace.coordination.znode.Znodes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** A snapshot of the live nodes, for incremental refresh: the next one reads only the nodes that have joined since. Immutable. */
public final class LiveNodes {
    public static final LiveNodes NONE = new LiveNodes(ChildCounts.NONE, Set.of(), Map.of());

    private final ChildCounts counts;
    private final Set<String> listed;
    private final Map<String, NodeInfo> byName;

    private LiveNodes(ChildCounts counts, Set<String> listed, Map<String, NodeInfo> byName) {
        this.counts = counts;
        this.listed = listed;
        this.byName = byName;
    }

    /** With the weak guarantees of {@link Znodes#watch}. */
    public static Watch watch(Znodes znodes, Runnable onChange) {
        return znodes.watch(Members.ROOT, onChange);
    }

    public Map<String, NodeInfo> byName() {
        return byName;
    }

    /** @throws io.millrace.coordination.failure.RetriableException ZooKeeper cannot be asked */
    public LiveNodes next(Znodes znodes) {
        Children now = znodes.list(Members.ROOT).orElse(new Children(List.of(), ChildCounts.NONE));
        Set<String> names = now.names().stream().map(ZnodeName::unescape).collect(Collectors.toUnmodifiableSet());
        List<String> added = names.stream().filter(name -> !listed.contains(name)).toList();
        // More were created than are new: a node may have gone and come back with other addresses, and nothing tells which.
        List<String> toRead = now.counts().createdSince(counts) == added.size() ? added : List.copyOf(names);
        Map<String, NodeInfo> found = new HashMap<>(byName);
        found.keySet().retainAll(names);
        toRead.forEach(found::remove);
        znodes.readAll(toRead.stream().map(Members::path).toList())
                .forEach(read -> read.map(znode -> NodeInfo.CODEC.parse(znode.text(), Members.ROOT))
                        .ifPresent(node -> found.put(node.name(), node)));
        return new LiveNodes(now.counts(), names, Map.copyOf(found));
    }
}
