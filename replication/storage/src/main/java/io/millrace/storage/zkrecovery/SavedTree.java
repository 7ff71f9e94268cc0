package io.millrace.storage.zkrecovery;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.coordination.znode.ChildCounts;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.Znodes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** The persistent znodes below a root, by path. It is of one moment only if nobody wrote while it was read. */
public record SavedTree(NavigableMap<String, Znode> znodes) {
    public static final SavedTree EMPTY = new SavedTree(new TreeMap<>());
    private static final ValueFormat FORMAT = new ValueFormat("saved-tree", 1);

    public SavedTree {
        znodes = Collections.unmodifiableNavigableMap(znodes);
    }

    public static SavedTree read(Znodes from) {
        NavigableMap<String, Znode> found = new TreeMap<>();
        walk(from, (path, znode) -> {
            if (znode.ephemeralOwner() == 0) {
                found.put(path, znode);
            }
        });
        return new SavedTree(found);
    }

    /** Parents come before their children. Only znodes that have children are listed. */
    static void walk(Znodes znodes, BiConsumer<String, Znode> each) {
        List<String> level = znodes.children("/").stream().map(name -> "/" + name).toList();
        while (!level.isEmpty()) {
            List<Optional<Znode>> found = znodes.readAll(level);
            List<String> next = new ArrayList<>();
            for (int i = 0; i < level.size(); i++) {
                String path = level.get(i);
                found.get(i).ifPresent(znode -> {
                    each.accept(path, znode);
                    if (znode.children().present() > 0) {
                        znodes.children(path).forEach(name -> next.add(path + "/" + name));
                    }
                });
            }
            level = next;
        }
    }

    public Optional<String> text(String path) {
        return Optional.ofNullable(znodes.get(path)).map(Znode::text);
    }

    public String encode() {
        return FORMAT.encode(new Fields().withObjects("znodes", znodes.entrySet()
                .stream()
                .map(each -> new Fields().with("path", each.getKey())
                        .with("text", each.getValue().text())
                        .with("version", each.getValue().version())
                        .with("txn", each.getValue().writtenTxn())
                        .with("atMs", each.getValue().writtenAtMs())
                        .with("childChanges", each.getValue().children().changes())
                        .with("children", each.getValue().children().present()))
                .toList()));
    }

    public static SavedTree decode(String text, String where) {
        NavigableMap<String, Znode> znodes = new TreeMap<>();
        for (Fields each : FORMAT.decode(text, where).objects("znodes")) {
            znodes.put(each.string("path"),
                    new Znode(each.string("text"), each.intValue("version"), each.longValue("txn"),
                            each.longValue("atMs"), 0,
                            new ChildCounts(each.intValue("childChanges"), each.intValue("children"))));
        }
        return new SavedTree(znodes);
    }
}
