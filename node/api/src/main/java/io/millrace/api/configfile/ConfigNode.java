package io.millrace.api.configfile;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An element of a configuration file: a name, and either text or children; children of one name may repeat. Immutable.
 *
 * @param laying what it does to the elements of its name in earlier files
 * @param isOverridable for a key of a named collection: whether a table may give another value
 */
public record ConfigNode(String name, String text, List<ConfigNode> children, Laying laying, boolean isOverridable) {

    /** How an element combines with those of its name in earlier files. */
    public enum Laying {
        MERGE, REPLACE, REMOVE
    }

    public ConfigNode {
        children = List.copyOf(children);
    }

    public ConfigNode(String name, String text, List<ConfigNode> children) {
        this(name, text, children, Laying.MERGE, true);
    }

    public ConfigNode(String name, String text, List<ConfigNode> children, Laying laying) {
        this(name, text, children, laying, true);
    }

    public static ConfigNode empty(String name) {
        return new ConfigNode(name, "", List.of());
    }

    /** The first child of that name. */
    public Optional<ConfigNode> child(String childName) {
        return children.stream().filter(c -> c.name().equals(childName)).findFirst();
    }

    /** The same, or an empty element if there is none. */
    public ConfigNode section(String childName) {
        return child(childName).orElse(empty(childName));
    }

    public List<ConfigNode> all(String childName) {
        return children.stream().filter(c -> c.name().equals(childName)).toList();
    }

    /** The texts of all children of that name, stripped, and without the blank ones. */
    public List<String> texts(String childName) {
        return all(childName).stream().map(each -> each.text().strip()).filter(each -> !each.isEmpty()).toList();
    }

    /** The text of the first child of that name. */
    public Optional<String> value(String childName) {
        return child(childName).map(ConfigNode::text);
    }

    /**
     * This element with {@code other} laid over it: leaves of the same name are replaced, elements merged, new ones added.
     * Children that repeat (lists such as {@code zookeeper.node}) are replaced as a whole.
     */
    public ConfigNode mergedWith(ConfigNode other) {
        if (other.laying == Laying.REPLACE) {
            return new ConfigNode(name, other.text, other.children, Laying.MERGE, other.isOverridable).withoutMarks();
        }
        if (other.children().isEmpty()) {
            // An empty element, such as a file with only comments, does not replace one that has children.
            return children.isEmpty() || !other.text().isEmpty() ? other : this;
        }
        List<ConfigNode> merged = new ArrayList<>();
        for (ConfigNode mine : children) {
            List<ConfigNode> theirs = other.all(mine.name());
            if (theirs.isEmpty()) {
                merged.add(mine);
            } else if (theirs.size() == 1 && all(mine.name()).size() == 1
                    && theirs.getFirst().laying != Laying.REMOVE) {
                merged.add(mine.mergedWith(theirs.getFirst()));
            }
        }
        for (ConfigNode theirs : other.children()) {
            boolean single = all(theirs.name()).size() == 1 && other.all(theirs.name()).size() == 1;
            if (!single && theirs.laying != Laying.REMOVE) {
                merged.add(theirs.withoutMarks());
            }
        }
        return new ConfigNode(name, "", merged);
    }

    /** This element as if there was no earlier file. */
    ConfigNode withoutMarks() {
        return children.isEmpty() ? new ConfigNode(name, text, children, Laying.MERGE, isOverridable)
                : empty(name).mergedWith(
                        new ConfigNode(name, text, children));
    }

    /** Where this tree differs from an earlier one: {@code logger.level}; the name alone of elements that repeat. */
    public List<String> changesFrom(ConfigNode earlier) {
        List<String> changes = new ArrayList<>();
        collectChanges("", earlier, changes);
        return changes;
    }

    private void collectChanges(String prefix, ConfigNode earlier, List<String> changes) {
        Stream.concat(children.stream(), earlier.children.stream()).map(ConfigNode::name).distinct().forEach(each -> {
            List<ConfigNode> mine = all(each);
            List<ConfigNode> theirs = earlier.all(each);
            if (mine.equals(theirs)) {
                return;
            }
            boolean areSections = mine.size() == 1 && theirs.size() == 1 && !mine.getFirst().children.isEmpty()
                    && !theirs.getFirst().children.isEmpty();
            if (areSections) {
                mine.getFirst().collectChanges(prefix + each + ".", theirs.getFirst(), changes);
            } else {
                changes.add(prefix + each);
            }
        });
    }

    /** Shows only names, because the texts include passwords. */
    @Override
    public String toString() {
        return children.isEmpty() ? name : name + children;
    }

    /** The text of the element at a path such as {@code logger.level}, or null. */
    public @Nullable String at(String path) {
        ConfigNode node = this;
        for (String step : path.split("\\.")) {
            node = node.child(step).orElse(null);
            if (node == null) {
                return null;
            }
        }
        return node.text();
    }
}
