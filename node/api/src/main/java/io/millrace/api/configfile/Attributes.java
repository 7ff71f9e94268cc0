package io.millrace.api.configfile;

import io.millrace.api.configfile.ConfigNode.Laying;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * What attributes do to an element of one file, in XML and YAML alike: {@code from_env} takes the text from the environment,
 * {@code from_file} from another file, as secrets are mounted, {@code incl} the content from the file of {@code include_from};
 * {@code replace} and {@code remove} say how the element overrides those in earlier files.
 *
 * @param included what {@code incl="NAME"} stands for
 */
record Attributes(Path file, Function<String, Optional<ConfigNode>> included) {
    /** Ignored attributes: they tell elements of one name apart, or concern ClickHouse's preprocessed copy of the configuration. */
    private static final Set<String> MEANINGLESS = Set.of("index", "id", "optional", "hide_in_preprocessed");

    /** @param text the element's own, for attributes that do not replace it */
    ConfigNode apply(String element, Map<String, String> attributes, String text, List<ConfigNode> ownChildren) {
        List<ConfigNode> children = new ArrayList<>(ownChildren);
        String own = text;
        Laying laying = Laying.MERGE;
        boolean isOverridable = true;
        for (Map.Entry<String, String> attribute : attributes.entrySet()) {
            String value = attribute.getValue();
            switch (attribute.getKey()) {
                case "from_env" -> own = environment(element, value);
                case "from_file" -> own = content(element, value);
                case "overridable" -> isOverridable = switch (value) {
                    case "true", "1" -> true;
                    case "false", "0" -> false;
                    default -> throw problem(element, "has overridable=\"" + value + "\"; expected true or false");
                };
                case "replace" -> laying = Laying.REPLACE;
                case "remove" -> laying = Laying.REMOVE;
                case "incl" -> {
                    Optional<ConfigNode> other = included.apply(value);
                    if (other.isEmpty() && own.isEmpty() && children.isEmpty() && isProtecting(element)) {
                        throw problem(element, "refers to the substitution " + value
                                + ", which is not in the include_from file");
                    }
                    own = other.map(ConfigNode::text).orElse(own);
                    other.ifPresent(o -> children.addAll(o.children()));
                }
                default -> {
                    if (!MEANINGLESS.contains(attribute.getKey())) {
                        throw new ConfigException("Configuration file " + file + ": attribute " + attribute.getKey()
                                + " of <" + element
                                + "> is not supported; from_env, from_file, incl, replace and remove are");
                    }
                }
            }
        }
        return new ConfigNode(element, children.isEmpty() ? own : "", children, laying, isOverridable);
    }

    /** Whether the element is dropped because its {@code incl} is undefined. ClickHouse's own files have several such elements. */
    boolean isLeftOut(String element, Map<String, String> attributes) {
        String name = attributes.get("incl");
        return name != null && !isProtecting(element) && included.apply(name).isEmpty();
    }

    /** Whether the element restricts access, so that leaving it empty could let the wrong people in. */
    private static boolean isProtecting(String element) {
        return element.startsWith("password") || element.equals("networks");
    }

    private String environment(String element, String name) {
        String value = System.getenv(name);
        if (value == null) {
            throw problem(element, "needs the environment variable " + name + ", which is not set");
        }
        return value;
    }

    private String content(String element, String name) {
        Path other = file.toAbsolutePath().resolveSibling(name);
        String text;
        try {
            text = ConfigFiles.textOf(other);
        } catch (IOException e) {
            throw new ConfigException("Configuration file " + file + ": <" + element + "> needs the file " + other
                    + ", which cannot be read: " + e, e);
        }
        if (text.isEmpty()) {
            throw problem(element, "needs the file " + other + ", which is empty");
        }
        return text;
    }

    private ConfigException problem(String element, String what) {
        return new ConfigException("Configuration file " + file + ": <" + element + "> " + what);
    }
}
