package io.millrace.server.config;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigFiles;
import io.millrace.catalog.access.credential.Networks;
import io.millrace.catalog.access.credential.Password;
import io.millrace.sql.settings.SettingValues;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

/** Writes configuration files and parses them. */
abstract class ConfigFixture {
    /** What somebody is who has neither a password nor a word about it. */
    static final User HERE_ONLY = new User(Password.NONE, Networks.THIS_MACHINE, SettingValues.DEFAULTS);

    @TempDir
    Path dir;

    Path write(String name, String text) {
        try {
            Path file = dir.resolve(name);
            Files.createDirectories(file.getParent());
            return Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    NodeConfig parse(String xml) {
        return NodeConfigParser.parse(ConfigFiles.load(write("config.xml", "<clickhouse>" + xml + "</clickhouse>")));
    }

    void refused(String xml, String... parts) {
        assertThatThrownBy(() -> parse(xml)).isInstanceOf(ConfigException.class).hasMessageContainingAll(parts);
    }
}
