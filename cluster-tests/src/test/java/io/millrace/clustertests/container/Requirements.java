package io.millrace.clustertests.container;

import io.millrace.clustertests.process.Commands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** What a machine needs for containers without an engine. */
final class Requirements {

    private Requirements() {}

    /** Why the test cannot be run here; empty if it can. */
    static String missing(Path directory) throws InterruptedException, IOException {
        if (!System.getProperty("os.name").equals("Linux") || !Commands.run("id", "-u").strip().equals("0")) {
            return "only root on Linux can make containers without an engine";
        }
        List<String> programs = Stream.of("buildah", "dpkg", "ip", "unshare", "setpriv")
                .filter(program -> !Commands.exists(program))
                .toList();
        if (!programs.isEmpty()) {
            return "missing on this machine: " + String.join(", ", programs);
        }
        try {
            Commands.run("unshare", "--mount", "--uts", "--ipc", "--pid", "--net", "--fork", "true");
            new Network(directory, List.of("probe")).close();
            return "";
        } catch (IOException e) {
            return "namespaces are not allowed here: " + e.getMessage();
        }
    }
}
