package io.millrace.sql.json;

import io.millrace.values.column.ByteText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Paths of member names, joined into a tree so that one {@link MemberSearch} finds them all. Its nodes are numbered. Immutable. */
public final class MemberTree {
    /** The node of the empty path, which stands for the whole text. */
    static final int ROOT = 0;

    /** @param children the node for each of the names */
    record Node(MemberNames names, int[] children) {}

    private final Node[] nodes;
    private final int[] nodeOfPath;

    public MemberTree(List<List<String>> paths) {
        List<Map<String, Integer>> children = new ArrayList<>(List.of(new LinkedHashMap<>()));
        this.nodeOfPath = new int[paths.size()];
        for (int i = 0; i < paths.size(); i++) {
            for (String name : paths.get(i)) {
                nodeOfPath[i] = children.get(nodeOfPath[i]).computeIfAbsent(name, _ -> {
                    children.add(new LinkedHashMap<>());
                    return children.size() - 1;
                });
            }
        }
        this.nodes = children.stream()
                .map(byName -> new Node(new MemberNames(byName.keySet().stream().map(ByteText::encode).toList()),
                        byName.values().stream().mapToInt(Integer::intValue).toArray()))
                .toArray(Node[]::new);
    }

    public int pathCount() {
        return nodeOfPath.length;
    }

    int nodeOf(int path) {
        return nodeOfPath[path];
    }

    int nodeCount() {
        return nodes.length;
    }

    Node node(int number) {
        return nodes[number];
    }
}
