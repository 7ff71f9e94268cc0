package io.millrace.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.configfile.ConfigNode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StorageSectionTest {
    private static ConfigNode section(String name, ConfigNode... children) {
        return new ConfigNode(name, "", List.of(children));
    }

    private static ConfigNode root(String disk, String keepFree) {
        return section("clickhouse", section("storage_configuration", section("policies"),
                section("disks", section(disk, new ConfigNode("keep_free_space_bytes", keepFree, List.of())))));
    }

    @ParameterizedTest
    @CsvSource({"1024, 1024", "' 7 ', 7", "much, 0", "'', 0"})
    void readsTheReserve(String text, long bytes) {
        assertThat(StorageSection.keepFreeBytes(root("default", text))).isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource({"much", "-1", "99999999999999999999999"})
    void namesAWrongValue(String text) {
        assertThat(ConfigKeys.withoutEffect(root("default", text)).getLast()).contains("keep_free_space_bytes", text);
    }

    @Test
    void readsTheKeysOfTemporaryFiles() {
        ConfigNode root = section("clickhouse", new ConfigNode("tmp_path", "/mnt/fast/", List.of()),
                new ConfigNode("max_temporary_data_on_disk_size", "1000", List.of()));
        NodeConfig config = NodeConfigParser.parse(root);
        assertThat(config.temporaryPath()).isEqualTo(Path.of("/mnt/fast").toAbsolutePath());
        assertThat(config.maxTemporaryBytes()).isEqualTo(1000);
        assertThat(ConfigKeys.withoutEffect(root)).isEmpty();
    }

    @Test
    void theOtherKeysStillHaveNoEffect() {
        assertThat(ConfigKeys.withoutEffect(root("default", "1"))).containsExactly("storage_configuration.policies");
        assertThat(ConfigKeys.withoutEffect(root("cold", "1"))).containsExactly("storage_configuration");
        assertThat(StorageSection.keepFreeBytes(root("cold", "1"))).isZero();
    }
}
