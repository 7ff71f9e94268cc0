package io.millrace.coordination.ensemble;

import java.io.BufferedReader;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One life of the child, as its node sees it. One thread follows it, and any may end it. */
final class ServerProcess {
    private static final Logger LOG = LoggerFactory.getLogger(ServerProcess.class);
    private static final Duration END_TIMEOUT = Duration.ofSeconds(5);
    /** These would give the child the node's agents, ports and collector. */
    private static final List<String> OPTION_VARIABLES = List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS",
            "_JAVA_OPTIONS");
    private static final List<String> INHERITED_PROPERTIES = List.of("jute.maxbuffer", "java.io.tmpdir",
            "java.net.preferIPv4Stack", "java.net.preferIPv6Addresses", "jdk.net.hosts.file");

    private final Process process;
    private volatile boolean isEnded;

    private ServerProcess(Process process) {
        this.process = process;
    }

    static ServerProcess start(EnsembleSettings settings) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xms16m",
                "-Xmx" + settings.heapBytes() / 1024 + "k", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
                "-XX:+ExitOnOutOfMemoryError", "-XX:-UsePerfData", "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow", "-Dio.netty.jfr.enabled=false",
                "-Dio.netty.transport.noNative=true", "-Dslf4j.provider=" + PipeLogging.class.getName(),
                "-Dslf4j.internal.verbosity=WARN"));
        for (String name : INHERITED_PROPERTIES) {
            Optional.ofNullable(System.getProperty(name)).ifPresent(value -> command.add("-D" + name + "=" + value));
        }
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), EnsembleServerMain.class.getName()));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        OPTION_VARIABLES.forEach(builder.environment()::remove);
        Process process = builder.start();
        try {
            // The stream stays open, because its end tells the child to halt.
            DataOutputStream out = new DataOutputStream(process.getOutputStream());
            settings.write(out);
            out.flush();
        } catch (IOException e) {
            process.destroyForcibly();
            throw e;
        }
        return new ServerProcess(process);
    }

    /**
     * Passes on the child's reports and log lines until it has ended.
     *
     * @return why it has ended, unless that was by {@link #end}
     */
    Optional<String> follow(Consumer<EnsembleStatus> reports) throws InterruptedException {
        String lastWords = "";
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                lastWords = take(line, reports).orElse(lastWords);
            }
        } catch (IOException e) {
            lastWords = e.toString();
        } finally {
            if (!process.waitFor(END_TIMEOUT)) {
                process.destroyForcibly();
            }
        }
        String how = "it has ended with status " + process.waitFor();
        return isEnded ? Optional.empty() : Optional.of(lastWords.isEmpty() ? how : how + ": " + lastWords);
    }

    /** Returns the text of the line if it may explain the child's end. */
    private Optional<String> take(String line, Consumer<EnsembleStatus> reports) {
        Optional<NodePipe.Kind> kind = Stream.of(NodePipe.Kind.values())
                .filter(each -> line.startsWith(each + " "))
                .findFirst();
        if (kind.isEmpty()) {
            // The JVM itself writes such lines, for example when the heap is full.
            LOG.warn("ZooKeeper server: {}", line);
            return Optional.of(line);
        }
        String text = line.substring(line.indexOf(' ') + 1);
        switch (kind.get()) {
            case STATUS -> {
                if (!isEnded) {
                    reports.accept(EnsembleStatus.decode(text));
                }
            }
            case DEBUG -> LOG.debug("ZooKeeper server: {}", text);
            case WARN -> LOG.warn("ZooKeeper server: {}", text);
            case FATAL -> {
                return Optional.of(text);
            }
        }
        return Optional.empty();
    }

    /** Does not wait. The child has nothing to save, since it acknowledges only what is on its disk. */
    void end() {
        isEnded = true;
        process.toHandle().destroyForcibly();
    }
}
