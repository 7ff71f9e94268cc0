package io.millrace.clustertests.hosts;

import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** The bridge that connects the hosts with each other and with the test. Owned by one thread. */
final class Switch implements AutoCloseable {
    private final Path directory;
    private final Namespace namespace;
    /** The first three numbers of each address. They lie in the range that is set aside for tests of networks. */
    private final String subnet;
    private final List<Process> delayers = new ArrayList<>();

    Switch(Path directory) throws IOException, InterruptedException {
        this.directory = directory;
        String routes = Commands.run("ip", "-4", "route");
        int number = ThreadLocalRandom.current()
                .ints(0, 256)
                .filter(each -> !routes.contains("198.18." + each + "."))
                .findFirst()
                .orElseThrow();
        subnet = "198.18." + number + ".";
        namespace = new Namespace("");
        namespace.run("ip link add lan type bridge; ip link set lan up");
        String device = "millrace" + number;
        var _ = Commands.run("sh", "-ec",
                "ip link add $1 type veth peer name test netns $2; ip address add $3/24 dev $1; ip link set $1 up",
                "sh", device, Long.toString(namespace.pid()), testAddress());
        namespace.run("ip link set test master lan up");
    }

    String address(int last) {
        return subnet + last;
    }

    /** Returns the address of the test's own end of the bridge. */
    String testAddress() {
        return address(1);
    }

    /** Gives a host the device {@code eth0}, whose other end is the port of this name. */
    void plug(String port, Namespace host) throws IOException, InterruptedException {
        namespace.run("ip link add $1 type veth peer name eth0 netns $2; ip link set $1 master lan up", port,
                host.pid());
    }

    /** Delays the packets of a port in both directions. They take a way through VDE's wirefilter, since not every kernel has netem. */
    void delay(String port, int delayMs, int jitterMs) throws IOException, InterruptedException {
        namespace.run("""
                ip tuntap add near mode tap; ip tuntap add far mode tap; ip link add detour type bridge
                ip link set near master detour up; ip link set far master lan up; ip link set detour up""");
        Cluster.deleteTree(directory.resolve("vde"));
        // A socket's path is short, so it is relative. Both programs end when their input does.
        startDelayer("exec vde_switch --hub --tap near --sock /proc/self/cwd/vde");
        Await.until("the hub has started", Duration.ofSeconds(30), () -> Files.exists(directory.resolve("vde/ctl")));
        startDelayer("exec wirefilter -v /proc/self/cwd/vde:tap://far -d " + delayMs + "+" + jitterMs);
        namespace.run("ip link set $1 master detour", port);
    }

    private void startDelayer(String script) throws IOException {
        delayers.add(new ProcessBuilder(
                namespace.entering(List.of("sh", "-ec", "cd \"$1\"; " + script, "sh", directory.toString())))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(directory.resolve("vde.log").toFile()))
                .start());
    }

    void endDelay(String port) throws IOException, InterruptedException {
        stopDelayers();
        namespace.run("ip link set $1 master lan; ip link delete detour; ip link delete near; ip link delete far",
                port);
    }

    private void stopDelayers() throws InterruptedException {
        for (Process delayer : delayers) {
            delayer.destroyForcibly().waitFor();
        }
        delayers.clear();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        stopDelayers();
        namespace.close();
    }
}
