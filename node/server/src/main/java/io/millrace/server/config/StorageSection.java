package io.millrace.server.config;

import io.millrace.api.configfile.ConfigNode;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** ClickHouse's keys about disk space. {@link BackupSection} and {@link ColdSection} read the rest of {@code storage_configuration}. */
final class StorageSection {
    static final String KEEP_FREE = "storage_configuration.disks.default.keep_free_space_bytes";
    static final String MAX_TEMPORARY = "max_temporary_data_on_disk_size";

    private StorageSection() {}

    static long keepFreeBytes(ConfigNode root) {
        return Optional.ofNullable(root.at(KEEP_FREE)).flatMap(StorageSection::bytes).orElse(0L);
    }

    static long maxTemporaryBytes(ConfigNode root) {
        return root.value(MAX_TEMPORARY).flatMap(StorageSection::bytes).orElse(0L);
    }

    private static Optional<Long> bytes(String text) {
        return Optional.of(text.strip()).filter(digits -> digits.matches("\\d{1,18}")).map(Long::valueOf);
    }

    /** The keys without an effect at or below {@code key}. */
    static Stream<String> withoutEffect(String key, ConfigNode node, Set<String> inForce) {
        if (inForce.contains(key)) {
            return Stream.empty();
        }
        if (key.equals(KEEP_FREE) || key.equals(MAX_TEMPORARY)) {
            // Reported and not refused: earlier releases started with any value.
            return bytes(node.text()).isPresent() ? Stream.empty()
                    : Stream.of(key + " ('" + node.text() + "' is not a number of bytes)");
        }
        boolean holdsKeepFree = KEEP_FREE.startsWith(key + ".")
                && node.at(KEEP_FREE.substring(key.length() + 1)) != null;
        return holdsKeepFree || inForce.stream().anyMatch(each -> each.startsWith(key + "."))
                ? node.children().stream().flatMap(child -> withoutEffect(key + "." + child.name(), child, inForce))
                : Stream.of(key);
    }
}
