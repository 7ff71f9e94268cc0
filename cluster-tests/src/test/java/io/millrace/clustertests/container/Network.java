package io.millrace.clustertests.container;

import io.millrace.clustertests.process.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A network namespace for each container, and a bridge between them in one more. The machine's own network is not touched. */
final class Network implements AutoCloseable {
    private static final String SUBNET = "10.0.0.";

    private final String prefix = "millrace-" + ProcessHandle.current().pid() + "-";
    private final String bridge = prefix + "bridge";
    private final List<String> namespaces = new ArrayList<>();
    private final Path hosts;

    /** @param names of the hosts */
    Network(Path directory, List<String> names) throws IOException, InterruptedException {
        hosts = directory.resolve("hosts");
        StringBuilder text = new StringBuilder("127.0.0.1 localhost\n");
        add(bridge);
        Commands.run("ip", "-n", bridge, "link", "add", "bridge", "type", "bridge");
        Commands.run("ip", "-n", bridge, "link", "set", "bridge", "up");
        for (int i = 0; i < names.size(); i++) {
            String host = namespace(names.get(i));
            String address = SUBNET + (i + 1);
            text.append(address).append(' ').append(names.get(i)).append('\n');
            add(host);
            Commands.run("ip", "-n", host, "link", "add", "eth0", "type", "veth", "peer", "name", "port" + i, "netns",
                    bridge);
            Commands.run("ip", "-n", bridge, "link", "set", "port" + i, "master", "bridge", "up");
            Commands.run("ip", "-n", host, "address", "add", address + "/24", "dev", "eth0");
            Commands.run("ip", "-n", host, "link", "set", "eth0", "up");
        }
        Files.writeString(hosts, text);
    }

    private void add(String namespace) throws IOException, InterruptedException {
        Commands.run("ip", "netns", "add", namespace);
        namespaces.add(namespace);
        Commands.run("ip", "-n", namespace, "link", "set", "lo", "up");
    }

    String namespace(String host) {
        return prefix + host;
    }

    /** The {@code /etc/hosts} of all. */
    Path hosts() {
        return hosts;
    }

    @Override
    public void close() throws IOException, InterruptedException {
        while (!namespaces.isEmpty()) {
            Commands.run("ip", "netns", "delete", namespaces.removeLast());
        }
    }
}
