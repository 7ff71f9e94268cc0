package io.millrace.server.config;

import io.millrace.api.configfile.ConfigNode;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Literal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The section {@code named_collections}. Nested elements become keys with dots; repeated ones get {@code [1]}, {@code [2]}, … */
public final class CollectionsSection {
    private static final Pattern SUBSECTION = Pattern.compile("(?s)(consumer|producer|kafka_[^.]*)\\.(.*)");

    private CollectionsSection() {}

    static Map<String, NamedCollection> parse(ConfigNode root) {
        Map<String, NamedCollection> all = new TreeMap<>();
        root.all("named_collections").stream().flatMap(section -> section.children().stream()).forEach(node -> {
            Map<String, DdlStatement.CollectionEntry> entries = new TreeMap<>();
            flatten("", node, entries);
            all.put(node.name(), new NamedCollection(node.name(), NamedCollection.Source.CONFIG, entries));
        });
        return Collections.unmodifiableMap(all);
    }

    private static void flatten(String prefix, ConfigNode node, Map<String, DdlStatement.CollectionEntry> into) {
        Map<String, Integer> counts = new HashMap<>();
        for (ConfigNode child : node.children()) {
            int earlier = counts.merge(child.name(), 1, Integer::sum) - 1;
            String key = prefix + child.name() + (earlier == 0 ? "" : "[" + earlier + "]");
            if (child.children().isEmpty()) {
                into.put(key, new DdlStatement.CollectionEntry(key, new Literal.StringLiteral(child.text()),
                        child.isOverridable()));
            } else {
                flatten(key + ".", child, into);
            }
        }
    }

    /** The collection's own {@code kafka} section, if it has one. */
    public static Optional<ConfigNode> kafka(NamedCollection collection) {
        Map<String, String> values = new TreeMap<>();
        for (String key : collection.entries().keySet()) {
            if (key.startsWith(NamedCollection.KAFKA_SECTION)) {
                values.put(key.substring(NamedCollection.KAFKA_SECTION.length()), collection.text(key).orElseThrow());
            }
        }
        return values.isEmpty() ? Optional.empty() : Optional.of(section("kafka", values));
    }

    private static ConfigNode section(String name, Map<String, String> values) {
        List<ConfigNode> children = new ArrayList<>();
        Map<String, Map<String, String>> sections = new TreeMap<>();
        values.forEach((key, value) -> {
            Matcher nested = SUBSECTION.matcher(key);
            if (nested.matches() && !name.startsWith("kafka_") && (name.equals("kafka") || key.startsWith("kafka_"))) {
                sections.computeIfAbsent(nested.group(1), _ -> new TreeMap<>()).put(nested.group(2), value);
            } else {
                children.add(new ConfigNode(key, value, List.of()));
            }
        });
        sections.forEach((key, inner) -> children.add(section(key.replaceFirst("\\[\\d+]$", ""), inner)));
        return new ConfigNode(name, "", children);
    }
}
