package io.millrace.deploy.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The start script's functions, on files that stand for {@code /proc} and {@code /sys}. */
@DisabledOnOs(OS.WINDOWS)
final class DefaultHeapTest {
    private static final Pattern FUNCTION = Pattern.compile("(?ms)^\\w+\\(\\) \\{$.*?^}$");
    private static final long MIB = 1 << 20;

    @TempDir
    private Path root;

    private void write(String file, Object text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text + "\n");
    }

    private String heapOnMachineOf(long mebibytes) throws IOException {
        return heapOnMachineOf(mebibytes, "");
    }

    /** @param assignments of the shell's variables */
    private String heapOnMachineOf(long mebibytes, String assignments) throws IOException {
        write("proc/meminfo", "MemTotal:       " + mebibytes * 1024 + " kB\nMemFree:  1 kB");
        String functions = FUNCTION.matcher(Files.readString(Path.of("..", "millrace")))
                .results()
                .map(MatchResult::group)
                .collect(Collectors.joining("\n"));
        Process shell = new ProcessBuilder("sh", "-uc",
                functions + "\n" + assignments + "\ndefault_heap \"$0\"; echo $heap $buffers",
                root.toString()).redirectErrorStream(true).start();
        return new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }

    @ParameterizedTest
    @CsvSource({"1024,512m", "2048,512m", "16384,4096m", "1048576,30720m"})
    void aQuarterOfTheMachine(long mebibytes, String heap) throws IOException {
        assertThat(heapOnMachineOf(mebibytes)).isEqualTo(heap);
    }

    @ParameterizedTest
    @CsvSource({"600,512m -XX:MaxDirectMemorySize=256m", "1024,512m -XX:MaxDirectMemorySize=256m",
        "2048,1194m -XX:MaxDirectMemorySize=597m", "99999,4096m"})
    void theLimitOfAContainer(long mebibytes, String options) throws IOException {
        write("proc/self/cgroup", "0::/");
        write("sys/fs/cgroup/memory.max", mebibytes * MIB);
        assertThat(heapOnMachineOf(16_384)).isEqualTo(options);
    }

    @Test
    void leavesRoomForAnotherProcessInTheContainer() throws IOException {
        write("proc/self/cgroup", "0::/");
        write("sys/fs/cgroup/memory.max", 2048 * MIB);
        assertThat(heapOnMachineOf(16_384, "MILLRACE_OTHER_MEMORY=384")).isEqualTo("938m -XX:MaxDirectMemorySize=469m");
    }

    @Test
    void theLowestLimitAboveAService() throws IOException {
        write("proc/self/cgroup", "0::/a.slice/b.slice/millrace.service");
        write("sys/fs/cgroup/a.slice/b.slice/millrace.service/memory.max", "max");
        write("sys/fs/cgroup/a.slice/b.slice/memory.max", 12_288 * MIB);
        write("sys/fs/cgroup/a.slice/memory.max", 2048 * MIB);
        assertThat(heapOnMachineOf(16_384)).startsWith("1194m");
    }

    @Test
    void version1WhereAContainerSeesOnlyItsOwnGroup() throws IOException {
        write("proc/self/cgroup", "5:cpu,cpuacct:/docker/1\n4:memory:/docker/1\n0::/");
        write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712");
        assertThat(heapOnMachineOf(16_384)).isEqualTo("4096m");
        write("sys/fs/cgroup/memory/memory.limit_in_bytes", 2048 * MIB);
        assertThat(heapOnMachineOf(16_384)).startsWith("1194m");
    }
}
