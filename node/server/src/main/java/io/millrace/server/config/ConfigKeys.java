package io.millrace.server.config;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigNode;
import io.millrace.values.error.NearestNames;
import io.millrace.values.text.Utf8;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Which keys there are. A configuration of ClickHouse may stay as it is: its keys without a meaning here, listed in
 * {@code clickhouse-keys.txt}, are ignored and reported. Any other key is refused, because a misspelt one would be silently ignored.
 */
public final class ConfigKeys {
    private static final Set<String> CLICKHOUSE = Set
            .of(Utf8.resource(ConfigKeys.class, "clickhouse-keys.txt").split("\n"));
    /** Sections where something stands between section and key: a user's name, or {@code server} and {@code client}. */
    private static final Set<String> NAMED_BETWEEN = Set.of("users", "openSSL");

    private ConfigKeys() {}

    /** Keys of ClickHouse in this configuration that have no effect, in their order; {@code logger.size} for nested ones. */
    public static List<String> withoutEffect(ConfigNode root) {
        Set<String> found = new LinkedHashSet<>();
        ColdSection cold = ColdSection.parse(root);
        Set<String> read = new HashSet<>(BackupSection.parse(root).keysInForce());
        read.addAll(cold.keysRead());
        for (ConfigNode child : root.children()) {
            if (CLICKHOUSE.contains(child.name())) {
                StorageSection.withoutEffect(child.name(), child, read).forEach(found::add);
            } else {
                List<ConfigNode> nested = NAMED_BETWEEN.contains(child.name())
                        ? child.children().stream().flatMap(user -> user.children().stream()).toList()
                        : child.children();
                nested.stream()
                        .map(each -> child.name() + "." + each.name())
                        .filter(CLICKHOUSE::contains)
                        .forEach(found::add);
            }
        }
        found.addAll(cold.problems());
        found.addAll(MergeSection.parse(root).withoutEffect());
        found.addAll(DropLimitKeys.parse(root).withoutEffect());
        return new ArrayList<>(found);
    }

    /** Whether a key such as {@code listen_try} or {@code users.bob.quota} is one of ClickHouse's that has no effect here. */
    static boolean isWithoutEffect(String key) {
        if ((key + ".").startsWith("storage_configuration.") || key.equals(ColdSectionReader.CACHES_PATH)
                || key.equals(StorageSection.MAX_TEMPORARY)) {
            return false;
        }
        String[] steps = key.split("\\.", -1);
        int last = NAMED_BETWEEN.contains(steps[0]) ? 2 : 1;
        return CLICKHOUSE.contains(steps[0])
                || steps.length > last && CLICKHOUSE.contains(steps[0] + "." + steps[last]);
    }

    /**
     * @param prefix where {@code node} stands, such as {@code logger.}, or empty
     * @throws ConfigException for a child of another name, with the nearest known ones
     */
    static void refuseUnknown(String prefix, ConfigNode node, Set<String> known) {
        String first = prefix.replaceFirst("\\..*", "");
        String section = NAMED_BETWEEN.contains(first) ? first + "." : prefix;
        for (ConfigNode child : node.children()) {
            if (!known.contains(child.name()) && !CLICKHOUSE.contains(section + child.name())) {
                List<String> near = NearestNames.of(child.name(), known);
                if (near.isEmpty() && prefix.isEmpty()) {
                    near = NearestNames.of(child.name(), CLICKHOUSE);
                }
                throw new ConfigException("Unknown configuration key " + prefix + child.name() + (near.isEmpty()
                        ? ". Known here: " + String.join(", ", known.stream().sorted().toList())
                        : "; did you mean " + String.join(" or ", near) + "?") + " Correct or remove it.");
            }
        }
    }
}
