package io.millrace.deploy.train;

import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.cli.Tool;
import io.millrace.deploy.local.AotCache;
import io.millrace.deploy.local.FileTree;
import io.millrace.deploy.local.LocalCluster;
import io.millrace.deploy.local.LocalNode;
import io.millrace.storage.rocks.NativeLibrary;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code millrace train}. */
@Command(name = "millrace train", header = "Makes nodes of this installation start warm.", description = """
        Runs a node on a broker and a ZooKeeper of its own for some seconds, on generated
        events, and keeps what its JVM learned in the installation's directory aot: which
        classes are loaded and which methods are worth compiling. RocksDB's and LZ4's native
        libraries are unpacked beside it, once instead of at each start. A node that finds
        both spends less CPU on its start and on its first millions of rows. Both are
        optional: if they do not match, the JVM prints a note and runs without them.
        """)
public final class TrainMain {
    /** The heap of the profiled node: the default of all nodes. */
    private static final int NODE_HEAP_MB = 512;
    /** The JVM writes the cache when it ends, by a process of its own. */
    private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(10);

    @Option(names = "--if-missing", description = "does nothing if a cache exists for these jars and this Java")
    private boolean isOnlyIfMissing;

    public static void main(String[] args) {
        Tool.exit(new TrainMain(), args, TrainMain::run);
    }

    private int run() throws IOException, InterruptedException {
        String classPath = System.getProperty("java.class.path");
        if (!classPath.endsWith(".jar")) {
            throw new CommandException("training needs an installed distribution; run it with bin/millrace train");
        }
        Path cache = AotCache.of(Path.of(classPath));
        if (isOnlyIfMissing && Files.exists(cache)) {
            return Tool.OK;
        }
        Files.createDirectories(cache.getParent());
        Path lock = cache.resolveSibling(cache.getFileName() + ".lock");
        try {
            Files.createFile(lock);
        } catch (FileAlreadyExistsException busy) {
            throw new CommandException("another process is creating " + cache + "; delete " + lock
                    + " if no such process is running", busy);
        }
        Path unfinished = cache.resolveSibling(cache.getFileName() + ".unfinished");
        Path directory = Files.createTempDirectory("millrace-train-");
        try {
            Files.deleteIfExists(unfinished);
            train(directory, unfinished);
            Files.move(unfinished, cache, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            var _ = NativeLibrary.unpack(AotCache.libraries(cache));
            var _ = Lz4Library.unpack(AotCache.libraries(cache));
            deleteOthers(cache);
            System.err.println("nodes of this installation start from " + cache);
            return Tool.OK;
        } finally {
            Files.deleteIfExists(unfinished);
            Files.deleteIfExists(lock);
            FileTree.delete(directory);
        }
    }

    private static void train(Path directory, Path output) throws IOException, InterruptedException {
        try (LocalCluster cluster = LocalCluster.in(directory)
                .nodes(1)
                .nodeHeapMb(NODE_HEAP_MB)
                .nodeJvmOptions(List.of("-XX:AOTCacheOutput=" + output))
                .build()) {
            Thread closer = new Thread(cluster::close, "train-close");
            Runtime.getRuntime().addShutdownHook(closer);
            LocalNode node = cluster.nodes().getFirst();
            try (Training training = new Training(cluster, node)) {
                training.run();
            }
            node.process().stop(WRITE_TIMEOUT);
            if (!Files.exists(output)) {
                throw new CommandException("the node's JVM wrote no cache; the end of its output:\n"
                        + String.join("\n", node.process().outputTail(20)));
            }
        }
    }

    /** Deletes the caches of other builds; a running node keeps the one that it has mapped. */
    private static void deleteOthers(Path cache) throws IOException {
        Path libraries = AotCache.libraries(cache);
        try (DirectoryStream<Path> all = Files.newDirectoryStream(cache.getParent(), "*.{aot,lib}")) {
            for (Path each : all) {
                if (!each.equals(cache) && !each.equals(libraries)) {
                    FileTree.delete(each);
                }
            }
        }
    }
}
