package io.millrace.deploy.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.terminal.Arguments;
import io.millrace.api.terminal.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DemoOptionsTest {
    @TempDir
    Path directory;

    private static DemoOptions options(String... args) throws IOException {
        return Arguments.read(new DemoOptions(), args);
    }

    @Test
    void withoutOptionsItIsTheTutorialOnThreeNodes() throws IOException {
        assertThat(options()).extracting("eventCount", "partitionCount", "seed", "keep", "exit")
                .containsExactly(200_000L, 5, 1L, null, false);
        assertThat(options().shards()).isEqualTo(new DemoShards(1, 3));
        assertThat(options().deadline()).isEqualTo(Duration.ofSeconds(170));
    }

    @Test
    void nodesAreShardsTimesReplicas() throws IOException {
        assertThat(options("--shards", "2", "--replicas", "2").shards()).isEqualTo(new DemoShards(2, 2));
        assertThat(options("--shards", "3").shards()).isEqualTo(new DemoShards(3, 1));
        assertThat(options("--shards", "2", "--nodes", "6").shards()).isEqualTo(new DemoShards(2, 3));
        assertThat(options("--nodes", "5").shards()).isEqualTo(new DemoShards(1, 5));
        assertThatThrownBy(() -> options("--shards", "2", "--nodes", "3").shards())
                .hasMessageContaining("does not fit");
        assertThatThrownBy(() -> options("--shards", "4", "--replicas", "3").shards())
                .hasMessageContaining("more than 9");
        assertThatThrownBy(() -> options("--replicas", "0")).hasMessageContaining("--replicas");
    }

    @Test
    void moreEventsMayTakeLonger() throws IOException {
        assertThat(options("--events", "4m").deadline()).isEqualTo(Duration.ofSeconds(1120));
        assertThat(options("--events", "4m", "--deadline", "60").deadline()).isEqualTo(Duration.ofSeconds(60));
    }

    @Test
    void filesAreKeptOnlyWhereNothingIsInTheWay() throws IOException {
        assertThat(options("--keep", directory.toString()).emptyDirectory()).isEqualTo(directory);
        assertThat(options("--keep", directory.resolve("new").toString()).emptyDirectory())
                .isEqualTo(directory.resolve("new"));
        Path file = Files.createFile(directory.resolve("file"));
        assertThatThrownBy(() -> options("--keep", directory.toString()).emptyDirectory())
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("is not empty; name a new directory");
        assertThatThrownBy(() -> options("--keep", file.toString()).emptyDirectory()).isInstanceOf(UsageException.class)
                .hasMessageContaining("is not a directory");
    }
}
