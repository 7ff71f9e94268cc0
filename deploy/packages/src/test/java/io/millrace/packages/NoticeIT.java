package io.millrace.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class NoticeIT {
    private static final Path DISTRIBUTION = Path.of("..", "target", "millrace");
    private static final Pattern BRACKETS = Pattern.compile("\\[([^]]+)]");

    @Test
    void noticeNamesTheLibrariesOfTheDistributionAndNoOthers() throws IOException {
        List<String> named = BRACKETS.matcher(Files.readString(DISTRIBUTION.resolve("NOTICE")))
                .results()
                .flatMap(brackets -> Stream.of(brackets.group(1).split("\\s+")))
                .toList();
        List<String> jars = libraries();

        assertThat(jars).isNotEmpty();
        assertThat(jars.stream().filter(jar -> named.stream().noneMatch(name -> covers(name, jar))))
                .as("jars that NOTICE lacks")
                .isEmpty();
        assertThat(named.stream().filter(name -> jars.stream().noneMatch(jar -> covers(name, jar))))
                .as("names in NOTICE without a jar")
                .isEmpty();
    }

    private static List<String> libraries() throws IOException {
        try (Stream<Path> files = Files.list(DISTRIBUTION.resolve("lib"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(jar -> !jar.startsWith("millrace-"))
                    .toList();
        }
    }

    /** The name has no version, and may have a star. */
    private static boolean covers(String name, String jar) {
        return jar.matches(name.replace("*", ".*") + "-\\d.*\\.jar");
    }
}
