package io.millrace.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A reader of the manual, or of a message that names one of its pages, never comes to a dead end. */
final class DocumentLinksTest {
    private static final Path SOURCE_TREE = Path.of(System.getProperty("basedir", "."), "..")
            .toAbsolutePath()
            .normalize();

    @Test
    void everyLinkOfTheSourceTreeResolvesAndEveryPageCanBeReached() throws IOException {
        assertThat(SOURCE_TREE.resolve("docs/README.md")).exists();
        DocumentLinks links = new DocumentLinks(SOURCE_TREE);
        assertThat(links.brokenLinks()).as("links to a missing file or heading").isEmpty();
        assertThat(links.brokenMentions()).as("missing pages that source files name").isEmpty();
        assertThat(links.unreachablePages()).as("pages that docs/README.md does not lead to").isEmpty();
    }

    @Test
    void findsMissingFilesAndHeadings(@TempDir Path tree) throws IOException {
        write(tree, "docs/a.md", """
                # The `kafka` section, in short
                ## Limits
                ## Limits
                ```sh
                # only a comment
                [no link](in-a-block.md)
                ```
                `[no link](in-a-span.md)` [good](#limits-1) [bad](#limits-2) [web](https://example.org/gone.md)
                """);
        write(tree, "README.md", """
                [good](docs/a.md#the-kafka-section-in-short) [folder](docs) [bad](docs/a.md#only-a-comment)
                [`bad`](docs/gone.md) ![bad](gone.svg)

                [bad]: a.md
                """);
        write(tree, "node/target/copy.md", "[ignored](gone.md)");
        write(tree, "node/node_modules/client/README.md", "[ignored](gone.md)");
        assertThat(new DocumentLinks(tree).brokenLinks()).containsExactlyInAnyOrder("docs/a.md -> #limits-2",
                "README.md -> docs/a.md#only-a-comment", "README.md -> docs/gone.md", "README.md -> gone.svg",
                "README.md -> a.md");
    }

    @Test
    void findsMissingPagesThatSourceFilesName(@TempDir Path tree) throws IOException {
        write(tree, "docs/sql/a.md", "# Title\n");
        write(tree, "node/src/main/java/A.java", "\"See docs/sql/a.md#title, docs/sql/a.md#gone and docs/a.md.\"");
        write(tree, "deploy/helm/chart/values.yaml", "# docs/b.md, but not https://example.org/docs/c.md");
        write(tree, "jmh/run", "# docs/d.md");
        assertThat(new DocumentLinks(tree).brokenMentions()).containsExactlyInAnyOrder(
                "node/src/main/java/A.java -> docs/sql/a.md#gone", "node/src/main/java/A.java -> docs/a.md",
                "deploy/helm/chart/values.yaml -> docs/b.md", "jmh/run -> docs/d.md");
    }

    @Test
    void findsPagesThatTheIndexDoesNotLeadTo(@TempDir Path tree) throws IOException {
        write(tree, "docs/README.md", "[first](start/first.md)");
        write(tree, "docs/start/first.md", "[second](../sql/second.md) [back](../README.md)");
        write(tree, "docs/sql/second.md", "");
        write(tree, "docs/sql/orphan.md", "[itself](orphan.md) [index](../README.md)");
        assertThat(new DocumentLinks(tree).unreachablePages()).containsExactly(Path.of("docs/sql/orphan.md"));
    }

    private static void write(Path tree, String name, String text) throws IOException {
        Path file = tree.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }
}
