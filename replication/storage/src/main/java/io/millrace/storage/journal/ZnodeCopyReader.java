package io.millrace.storage.journal;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.KnownWriter;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.znode.Watch;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.Znodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** Reads the znode copy from ZooKeeper, and learns of changes. Owned by the keeper's thread, except for {@link #changed}. */
final class ZnodeCopyReader implements AutoCloseable {

    /** A pseudo-root that stands for the list of nodes. */
    static final String NODES = "/nodes";

    private static final int BATCH = 500;

    private final Znodes znodes;
    private final Runnable onNodes;
    private final Set<String> changedRoots = ConcurrentHashMap.newKeySet();
    private final Map<String, Watch> watches = new HashMap<>();

    /** @param onNodes called at once when nodes join or leave, or the topology changes; it must not block */
    ZnodeCopyReader(Znodes znodes, Runnable onNodes) {
        this.znodes = znodes;
        this.onNodes = onNodes;
    }

    /** The next reading has this znode anew. Any thread. */
    void changed(String path) {
        JournalPaths.rootOf(path).ifPresent(changedRoots::add);
        if (path.equals(JournalPaths.TOPOLOGY)) {
            onNodes.run(); // a recovery is refused while no disk has the topology
        }
    }

    /** The roots that have changed since the last call. */
    Set<String> takeChanged() {
        Set<String> taken = new TreeSet<>(changedRoots);
        changedRoots.removeAll(taken);
        return taken;
    }

    /**
     * The znode copy with these roots read anew.
     *
     * @throws RetriableException not read; the roots count as changed
     */
    ZnodeCopy read(ZnodeCopy before, Set<String> roots, Set<String> own, long takenAtMs) {
        try {
            SortedMap<String, ZnodeCopy.Value> copies = new TreeMap<>(before.znodes());
            copies.keySet()
                    .removeIf(path -> JournalPaths.rootOf(path)
                            .map(roots::contains)
                            .orElseGet(() -> !own.contains(path)));
            List<String> level = Stream.concat(roots.stream().filter(JournalPaths::isCopied),
                    own.stream().filter(path -> !copies.containsKey(path))).toList();
            while (!level.isEmpty()) {
                level = level.stream()
                        .gather(Gatherers.windowFixed(BATCH))
                        .flatMap(paths -> copy(paths, copies).stream())
                        .toList();
            }
            unwatchGone(copies.keySet());
            return new ZnodeCopy(before.clusterId(), before.formerClusterIds(), takenAtMs,
                    roots.contains(NODES) ? nodes(before.nodes()) : before.nodes(), copies, before.beginnings());
        } catch (RetriableException e) {
            changedRoots.addAll(roots);
            throw e;
        }
    }

    /** Returns the children. */
    private List<String> copy(List<String> paths, Map<String, ZnodeCopy.Value> copies) {
        paths.stream()
                .filter(ZnodeCopyReader::isWatched)
                .forEach(path -> watches.computeIfAbsent(path,
                        _ -> znodes.watch(path, () -> changed(path))));
        List<Optional<Znode>> found = znodes.readAll(paths);
        List<String> children = new ArrayList<>();
        for (int i = 0; i < paths.size(); i++) {
            String path = paths.get(i);
            found.get(i).filter(znode -> znode.ephemeralOwner() == 0).ifPresent(znode -> {
                copies.put(path, ZnodeCopy.Value.of(znode));
                if (znode.children().present() > 0) {
                    znodes.children(path).forEach(child -> children.add(path + "/" + child));
                }
            });
        }
        return children;
    }

    /**
     * A seek writes its group's znode, and a finished BACKUP or RESTORE the parent znode of all operations. Blocks and refreshes are left to
     * the intents.
     */
    private static boolean isWatched(String path) {
        return JournalPaths.COPIED.contains(path) || path.startsWith(JournalPaths.PLACEMENTS + "/")
                || path.substring(0, path.lastIndexOf('/')).equals(JournalPaths.BACKUPS)
                || (path.startsWith("/kafka") && !path.startsWith("/kafka-names") && !JournalPaths.isLedger(path));
    }

    private void unwatchGone(Set<String> present) {
        for (String path : List.copyOf(watches.keySet())) {
            if (!present.contains(path) && JournalPaths.isCopied(path) && !JournalPaths.COPIED.contains(path)) {
                Objects.requireNonNull(watches.remove(path)).close();
            }
        }
    }

    private List<RememberedNode> nodes(List<RememberedNode> before) {
        Runnable onChange = () -> {
            changedRoots.add(NODES);
            onNodes.run();
        };
        watches.computeIfAbsent(NODES, _ -> znodes.watch(NODES, onChange));
        watches.computeIfAbsent("/writers", _ -> KnownWriter.watch(znodes, onChange));
        Map<String, NodeInfo> seen = new HashMap<>();
        before.forEach(node -> node.lastSeen().ifPresent(info -> seen.put(node.name(), info)));
        Members.live(znodes).forEach(info -> seen.put(info.name(), info));
        return KnownWriter.list(znodes)
                .stream()
                .map(writer -> new RememberedNode(writer.node(), writer.installationId(),
                        Optional.ofNullable(seen.get(writer.node()))))
                .toList();
    }

    @Override
    public void close() {
        watches.values().forEach(Watch::close);
        watches.clear();
    }
}
