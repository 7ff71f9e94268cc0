package io.millrace.deploy.local;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Linux's transparent huge pages, which make a JVM's first access to memory cheaper. */
public final class HugePages {
    private static final Path MODE = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");

    private HugePages() {}

    /** The JVM's option for them where there are any, as the start script decides it. */
    public static List<String> options() {
        if (!Files.isReadable(MODE)) {
            return List.of();
        }
        try {
            return Files.readString(MODE).contains("[never]") ? List.of() : List.of("-XX:+UseTransparentHugePages");
        } catch (IOException e) {
            throw new UncheckedIOException(MODE + " cannot be read", e);
        }
    }
}
