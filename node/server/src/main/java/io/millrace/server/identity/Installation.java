package io.millrace.server.identity;

import io.millrace.api.configfile.ConfigException;
import io.millrace.coordination.disk.DurableFiles;
import io.millrace.server.config.PathProblem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;

/** The random id of a data directory, made at its first start. */
public final class Installation {
    private Installation() {}

    public static String id(Path directory) {
        Path file = directory.resolve("installation_id");
        try {
            Files.createDirectories(directory);
            if (!Files.exists(file)) {
                Path made = directory.resolve("installation_id.new");
                Files.writeString(made, UUID.randomUUID().toString(), StandardCharsets.UTF_8, StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
                Files.move(made, file);
            }
            DurableFiles.forceParents(file);
            return Files.readString(file, StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new ConfigException("The data directory " + directory + " cannot be used: " + PathProblem.of(e)
                    + ". Fix this, or set another path in the configuration", e);
        }
    }
}
