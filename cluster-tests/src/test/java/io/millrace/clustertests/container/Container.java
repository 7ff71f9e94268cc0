package io.millrace.clustertests.container;

import io.millrace.clustertests.process.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One service, which may be started again after it ended; its volumes stay. Owned by the test's thread. */
final class Container {
    private static final Duration END_TIMEOUT = Duration.ofSeconds(40);

    private final Service service;
    private final List<String> command;
    private final Path output;
    private @Nullable Process process;

    /** @param sources where the compose file is, whose binds begin there */
    Container(Service service, Image image, Network network, Path sources, Path directory)
            throws IOException, InterruptedException {
        this.service = service;
        this.output = directory.resolve(service.name() + ".log");
        List<String> words = new ArrayList<>(List.of("bash", Commands.script(Container.class, "contain"),
                image.root().toString(),
                network.namespace(service.hostname()), service.hostname(), image.user(), network.hosts().toString()));
        for (String variable : image.environment()) {
            words.addAll(List.of("-e", variable));
        }
        service.environment().forEach((name, value) -> words.addAll(List.of("-e", name + "=" + value)));
        for (String bind : service.binds()) {
            if (bind.startsWith("./")) {
                Path source = sources.resolve(bind.substring(2, bind.indexOf(':')));
                if (!Files.exists(source)) {
                    throw new IOException(service.name() + " mounts " + source + ", which does not exist");
                }
                words.addAll(List.of("-v", source.toRealPath() + bind.substring(bind.indexOf(':'))));
            } else {
                Path volume = Files
                        .createDirectories(directory.resolve("volumes").resolve(bind.substring(0, bind.indexOf(':'))));
                Commands.run("chown", image.user(), volume.toString());
                words.addAll(List.of("-v", volume + bind.substring(bind.indexOf(':'))));
            }
        }
        if (service.memoryBytes() > 0) {
            Path limit = directory.resolve(service.name() + ".memory");
            Files.writeString(limit, service.memoryBytes() + "\n");
            words.addAll(List.of("-v", limit + ":/sys/fs/cgroup/memory.max:ro"));
        }
        for (String directoryInMemory : service.temporary()) {
            words.addAll(List.of("-t", directoryInMemory));
        }
        words.add("--");
        words.addAll(image.entrypoint());
        words.addAll(service.command().isEmpty() ? image.command() : service.command());
        this.command = List.copyOf(words);
    }

    Container start() throws IOException {
        process = new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()))
                .start();
        return this;
    }

    private Process started() {
        if (process == null) {
            throw new IllegalStateException(service.name() + " was never started");
        }
        return process;
    }

    boolean isAlive() {
        return process != null && process.isAlive();
    }

    /** SIGKILL for its process 1, and so for all. */
    void kill() throws IOException, InterruptedException {
        started().getOutputStream().close();
        awaitEnd();
    }

    /** SIGTERM. @return its exit status */
    int stop() throws InterruptedException {
        // not the process's own destroy(), which closes its input as well
        started().toHandle().destroy();
        return awaitEnd();
    }

    int awaitEnd() throws InterruptedException {
        if (!started().waitFor(END_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new AssertionError(service.name() + " does not end; see " + output);
        }
        return started().exitValue();
    }

    /** All that it has printed, over all its starts. */
    String printed() throws IOException {
        return Files.exists(output) ? Files.readString(output) : "";
    }

    @Override
    public String toString() {
        return service.name();
    }
}
