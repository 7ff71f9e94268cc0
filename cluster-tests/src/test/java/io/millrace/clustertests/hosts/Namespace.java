package io.millrace.clustertests.hosts;

import io.millrace.clustertests.process.Commands;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** A network namespace and a mount namespace. They last until this is closed, or until the test's process ends. Owned by one thread. */
final class Namespace implements AutoCloseable {
    private final Process holder;

    /** @param lastWords a shell command that runs inside at the end, also if the test is killed */
    Namespace(String lastWords) throws IOException {
        holder = new ProcessBuilder("setsid", "unshare", "--net", "--mount", "sh", "-c",
                "ip link set lo up && echo && cat; " + lastWords)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        if (holder.getInputStream().read() < 0) {
            throw new IOException("this machine does not let the test make namespaces");
        }
    }

    long pid() {
        return holder.pid();
    }

    /** The command line that runs a command inside. */
    List<String> entering(List<String> command) {
        return Stream
                .concat(Stream.of("nsenter", "--target", Long.toString(pid()), "--net", "--mount"), command.stream())
                .toList();
    }

    /** Runs a shell script inside, which gets the arguments as {@code $1} and so on. */
    void run(String script, Object... arguments) throws IOException, InterruptedException {
        var _ = Commands.run(
                entering(Stream.concat(Stream.of("sh", "-ec", script, "sh"), Stream.of(arguments).map(Object::toString))
                        .toList()));
    }

    @Override
    public void close() throws IOException, InterruptedException {
        holder.getOutputStream().close();
        holder.waitFor();
    }
}
