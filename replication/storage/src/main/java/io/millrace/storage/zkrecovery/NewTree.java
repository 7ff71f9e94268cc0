package io.millrace.storage.zkrecovery;

import io.millrace.coordination.ddl.DdlSeed;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.LogEntryCodec;
import io.millrace.coordination.log.LogIndexes;
import io.millrace.coordination.member.ClusterRoot;
import io.millrace.coordination.oncluster.QueueNumbers;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The znodes that are to be written below an empty root, with their versions and sequence numbers. A builder, owned by one thread. */
public final class NewTree {
    /** The znodes that must stay while the tree is written. */
    static final Set<String> KEPT = Set.of("/cluster", ClusterRoot.PATH);
    /** Well below the length from which readers of a log count its entries instead of listing them. */
    private static final int SHORT_LOG = 5_000;
    private static final String LOG = "/log";

    /** In the order of creation, which is the order in which block hashes expire. */
    private final Map<String, String> texts = new LinkedHashMap<>();
    private final Map<String, Integer> versions = new HashMap<>();
    private final Map<String, Integer> sequences = new HashMap<>();

    /**
     * A copy of a tree of another ZooKeeper. There is no way to set a sequence number but to count up to it, which for a table's log could
     * take days. So each log continues in a new generation.
     *
     * @param token random
     */
    public static NewTree copyOf(SavedTree saved, String token) {
        NewTree tree = new NewTree();
        saved.znodes()
                .entrySet()
                .stream()
                .sorted(Comparator.comparingLong(each -> each.getValue().writtenTxn()))
                .forEach(each -> tree.put(each.getKey(), each.getValue().text()));
        saved.znodes().forEach((path, znode) -> {
            String parent = parentOf(path);
            if (path.equals(DdlSeed.LOG) || path.equals(DdlSeed.PIECES)
                    || (isHead(saved, parent) && znode.children().present() > SHORT_LOG)) {
                tree.continueSequenceAt(path, znode.children().createdEver());
            } else if (isHead(saved, path)) {
                tree.roll(new TablePath(parent), znode, token);
            }
        });
        return tree;
    }

    private static boolean isHead(SavedTree saved, String path) {
        return path.endsWith(LOG) && saved.text(path).filter(text -> text.contains("\"log-head/")).isPresent();
    }

    private void roll(TablePath table, Znode znode, String token) {
        LogHead head = LogHead.CODEC.parse(znode.text(), table.log());
        if (!head.isDropped()) {
            beginGeneration(table, head.nextGeneration(), List.of(), token);
        }
    }

    /** One entry that changes nothing comes last. A replica is ready only when it has applied that, and thus all earlier entries. */
    void beginGeneration(TablePath table, LogHead head, List<LogEntry> entries, String token) {
        put(table.log(), head.encode());
        List<LogEntry> all = new ArrayList<>(entries);
        all.add(new LogEntry.PartsDropped(token, "rebuild", List.of(), "ZooKeeper was rebuilt"));
        for (int i = 0; i < all.size(); i++) {
            put(head.directory(table) + "/" + LogIndexes.name(i), LogEntryCodec.encode(all.get(i)));
        }
    }

    /** Parents that are missing are empty. A later text for the same path wins. */
    public void put(String path, String text) {
        String parent = parentOf(path);
        if (!parent.isEmpty() && !texts.containsKey(parent)) {
            put(parent, "");
        }
        texts.put(path, text);
    }

    /** For a znode that was put. */
    public void raiseVersion(String path, int version) {
        versions.put(path, version);
    }

    /** The next sequential child of a znode that was put gets this number. */
    public void continueSequenceAt(String parent, int number) {
        sequences.put(parent, number);
    }

    public int size() {
        return texts.size();
    }

    /** Each list must stay in one transaction. */
    Stream<List<ZnodeOp>> ops() {
        Map<String, Integer> raised = new HashMap<>(versions);
        raised.put(QueueNumbers.COUNTER, QueueNumbers.versionFor(texts.keySet()));
        Map<String, Integer> skipped = new HashMap<>(sequences);
        texts.keySet().forEach(path -> skipped.computeIfPresent(parentOf(path), (_, number) -> number - 1));
        return Stream.of(texts.entrySet()
                .stream()
                .filter(each -> !KEPT.contains(each.getKey()))
                .map(each -> List.<ZnodeOp> of(create(each.getKey(), each.getValue()))),
                repeated(raised,
                        path -> List.of(new ZnodeOp.SetData(path, texts.getOrDefault(path, ""), Znodes.ANY_VERSION))),
                // ZooKeeper numbers a child by how many were created before it.
                repeated(skipped,
                        path -> List.of(create(path + "/skipped", ""),
                                new ZnodeOp.Delete(path + "/skipped", Znodes.ANY_VERSION))))
                .reduce(Stream::concat)
                .orElseThrow();
    }

    private static Stream<List<ZnodeOp>> repeated(Map<String, Integer> times, Function<String, List<ZnodeOp>> ops) {
        return times.entrySet()
                .stream()
                .flatMap(each -> IntStream.range(0, each.getValue()).mapToObj(_ -> ops.apply(each.getKey())));
    }

    private static ZnodeOp create(String path, String text) {
        return new ZnodeOp.Create(path, text, ZnodeOp.CreateMode.PERSISTENT);
    }

    private static String parentOf(String path) {
        return path.substring(0, path.lastIndexOf('/'));
    }
}
