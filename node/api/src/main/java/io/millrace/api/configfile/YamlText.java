package io.millrace.api.configfile;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Configuration written in YAML: a list stands for several elements of one name, a value is its text as written. Of a key given
 * twice the last counts, with a warning. As ClickHouse has it, a key {@code "@name"} is an attribute of the element it stands in, and
 * {@code "#text"} that element's text. Owned by one call.
 */
final class YamlText {
    private static final String ATTRIBUTE = "@";

    /** The ancestors of the node that is read. They detect a node that contains itself through an alias. */
    private final IdentityHashMap<Node, Boolean> enclosing = new IdentityHashMap<>();

    private final Attributes attributes;
    private final Consumer<String> warnings;

    private YamlText(Attributes attributes, Consumer<String> warnings) {
        this.warnings = warnings;
        this.attributes = attributes;
    }

    /** @throws YAMLException if the text is not valid YAML; the message says where */
    static ConfigNode read(String text, String rootName, Attributes attributes, Consumer<String> warnings) {
        Node root = new Yaml(new SafeConstructor(new LoaderOptions())).compose(new StringReader(text));
        if (root == null || root.getTag().equals(Tag.NULL)) {
            return ConfigNode.empty(rootName);
        }
        if (!(root instanceof MappingNode mapping)) {
            throw new YAMLException("it must consist of keys and their values, such as 'http_port: 8123', and not be a "
                    + (root instanceof SequenceNode ? "list" : "single value"));
        }
        YamlText yaml = new YamlText(attributes, warnings);
        return yaml.element(rootName, yaml.fields(mapping));
    }

    private List<ConfigNode> elements(String name, Node node) {
        if (enclosing.put(node, true) != null) {
            throw new YAMLException("the value of " + name + " contains itself" + place(node));
        }
        List<ConfigNode> elements = new ArrayList<>();
        switch (node) {
            case ScalarNode scalar -> elements
                    .add(new ConfigNode(name, scalar.getTag().equals(Tag.NULL) ? "" : scalar.getValue(), List.of()));
            case SequenceNode sequence -> sequence.getValue().forEach(each -> elements.addAll(elements(name, each)));
            case MappingNode mapping -> {
                Map<String, Node> fields = fields(mapping);
                boolean isBare = fields.entrySet().stream().allMatch(YamlText::isAttribute);
                if (!isBare || !attributes.isLeftOut(name, attributesOf(fields))) {
                    elements.add(element(name, fields));
                }
            }
            default -> throw new YAMLException("the value of " + name + " is of no known kind" + place(node));
        }
        enclosing.remove(node);
        return elements;
    }

    private ConfigNode element(String name, Map<String, Node> fields) {
        List<ConfigNode> children = new ArrayList<>();
        String text = "";
        for (Map.Entry<String, Node> field : fields.entrySet()) {
            if (field.getKey().equals("#text") && field.getValue() instanceof ScalarNode scalar) {
                text = scalar.getValue();
            } else if (!isAttribute(field)) {
                children.addAll(elements(field.getKey(), field.getValue()));
            }
        }
        return attributes.apply(name, attributesOf(fields), text, children);
    }

    private static boolean isAttribute(Map.Entry<String, Node> field) {
        return field.getKey().startsWith(ATTRIBUTE) && field.getValue() instanceof ScalarNode;
    }

    private static Map<String, String> attributesOf(Map<String, Node> fields) {
        Map<String, String> found = new LinkedHashMap<>();
        for (Map.Entry<String, Node> field : fields.entrySet()) {
            if (isAttribute(field) && field.getValue() instanceof ScalarNode scalar) {
                found.put(field.getKey().substring(ATTRIBUTE.length()), scalar.getValue());
            }
        }
        return found;
    }

    /** Only the line number. The parser's mark would quote the line, which may hold a password. */
    private static String place(Node node) {
        return ", in line " + line(node);
    }

    private static int line(Node node) {
        return node.getStartMark().getLine() + 1;
    }

    private Map<String, Node> fields(MappingNode mapping) {
        Map<String, Node> keys = new HashMap<>();
        Map<String, Node> fields = new LinkedHashMap<>();
        for (NodeTuple field : mapping.getValue()) {
            if (!(field.getKeyNode() instanceof ScalarNode key)) {
                throw new YAMLException("a key must be a word" + place(field.getKeyNode()));
            }
            Node earlier = keys.put(key.getValue(), key);
            if (earlier != null) {
                warnings.accept("the key " + key.getValue() + " in line " + line(earlier) + " of " + attributes.file()
                        + " has no effect, because line " + line(key) + " has it again. Join them under one key");
            }
            fields.put(key.getValue(), field.getValueNode());
        }
        return fields;
    }
}
