package io.millrace.deploy.local;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Files and command lines of a local cluster. Immutable. */
record LocalLayout(Path directory, Path java, String classPath) {
    static final String NODE_MAIN = "io.millrace.server.main.Main";
    private static final String OLDER_NODE_MAIN = "io.millrace.node.main.Main";
    /** The same JVM options as in the start script. */
    private static final List<String> NODE_OPTIONS = List.of("-XX:MetaspaceSize=128m", "-XX:CompileThresholdScaling=3",
            "-XX:Tier4InvocationThreshold=50000", "-XX:Tier4MinInvocationThreshold=6000",
            "-XX:Tier4CompileThreshold=150000", "-XX:Tier4BackEdgeThreshold=400000",
            "-XX:+UseCountedLoopSafepoints", "-XX:LoopStripMiningIter=1000");
    private static final long SERIAL_GC_MAX_HEAP_MB = 1024;
    private static final long PARALLEL_GC_MAX_HEAP_MB = 8192;

    Path data(String name) {
        return directory.resolve(name);
    }

    Path output(String name) {
        return directory.resolve("logs").resolve(name + ".out");
    }

    Path log(String name) {
        return directory.resolve("logs").resolve(name + ".log");
    }

    void create() throws IOException {
        Files.createDirectories(directory.resolve("logs"));
    }

    /** The command line of a child with that main class. */
    List<String> command(int heapMb, List<String> jvmOptions, String mainClass, List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(java.toString());
        command.add("-Xmx" + heapMb + "m");
        boolean isNode = mainClass.equals(NODE_MAIN);
        if (isNode) {
            command.addAll(NODE_OPTIONS);
            command.addAll(HugePages.options());
            if (jvmOptions.stream().noneMatch(option -> option.startsWith("-XX:AOT"))) {
                AotCache.find(classPath).ifPresent(cache -> {
                    command.add("-XX:AOTCache=" + cache);
                    command.add("-Djava.library.path=" + AotCache.libraries(cache) + File.pathSeparator
                            + System.getProperty("java.library.path"));
                });
            }
        }
        command.add(heapMb <= SERIAL_GC_MAX_HEAP_MB ? "-XX:+UseSerialGC"
                : heapMb <= PARALLEL_GC_MAX_HEAP_MB ? "-XX:+UseParallelGC" : "-XX:+UseG1GC");
        command.add("-Xss8m");
        command.add("-Djava.awt.headless=true");
        command.add("--enable-native-access=ALL-UNNAMED");
        command.add("--sun-misc-unsafe-memory-access=allow");
        command.addAll(jvmOptions);
        command.add("-cp");
        command.add(classPath);
        command.add(Supervised.class.getName());
        command.add(isNode && isOlderDistribution() ? OLDER_NODE_MAIN : mainClass);
        command.addAll(arguments);
        return command;
    }

    /** Benchmarks compare with distributions from before there was a module {@code server}. */
    private boolean isOlderDistribution() {
        return classPath.contains("millrace-deploy-") && !classPath.contains(File.pathSeparator)
                && !Files.exists(Path.of(classPath.replace("millrace-deploy-", "millrace-server-")));
    }

    /** Writes the configuration of a node and returns the file. */
    Path writeConfig(String name, String shard, int httpPort, int rpcPort, int transferPort, int zooKeeperPort,
            int sessionTimeoutMs,
            String more) throws IOException {
        Path home = data(name);
        Path file = home.resolve("config.yaml");
        Files.createDirectories(home.resolve("data"));
        String yaml = """
                # written by the launcher of the local cluster
                display_name: %s
                path: %s
                listen_host: %s
                http_port: %d
                rpc_port: %d
                interserver_http_host: %s
                interserver_http_port: %d
                zookeeper:
                  root: /millrace
                  session_timeout_ms: %d
                  node:
                    - host: %s
                      port: %d
                macros:
                  shard: %s
                  replica: %s
                logger:
                  level: information
                  log: %s
                %s""".formatted(quoted(name), quoted(home.resolve("data").toString()), LocalCluster.HOST, httpPort,
                rpcPort, LocalCluster.HOST, transferPort, sessionTimeoutMs, LocalCluster.HOST, zooKeeperPort,
                quoted(shard), quoted(name), quoted(log(name).toString()), more);
        Files.writeString(file, yaml, StandardCharsets.UTF_8);
        return file;
    }

    static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
