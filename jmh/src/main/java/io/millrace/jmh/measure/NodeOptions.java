package io.millrace.jmh.measure;

import io.millrace.deploy.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of every benchmark that starts nodes. */
public final class NodeOptions {
    @Option(names = "--heap", paramLabel = "SIZE", converter = HeapSize.Converter.class, description = "of each node, such as 512m or 1g; a plain number is megabytes")
    private @Nullable HeapSize heap;
    @Option(names = "--jvm", paramLabel = "OPTION", description = "an extra option for each node's JVM, such as --jvm=-XX:+UseG1GC; may be repeated")
    public List<String> jvmOptions = new ArrayList<>();
    @Option(names = "--keep", paramLabel = "DIR", description = "keeps all data, configuration and logs there")
    public @Nullable Path keep;
    @Option(names = "--distribution", paramLabel = "DIR", description = "the build to run (deploy/target/millrace)")
    private @Nullable Path distribution;

    /** @param heap without {@code --heap}; null leaves it to the start script */
    public NodeOptions(@Nullable HeapSize heap) {
        this.heap = heap;
    }

    /** For nodes that are started without the script. */
    public HeapSize heap() {
        return Objects.requireNonNullElse(heap, HeapSize.SCRIPT_DEFAULT);
    }

    public Distribution distribution() {
        return Distribution.at(distribution);
    }

    /** A broker and a ZooKeeper without nodes, not started yet; {@code teardown} ends them. */
    public LocalCluster services(Scratch scratch, Teardown teardown) throws IOException {
        return cluster(scratch.sub("services"), 0, teardown);
    }

    /** A broker, a ZooKeeper and nodes, not started yet; {@code teardown} ends them. */
    public LocalCluster cluster(Path directory, int nodeCount, Teardown teardown) throws IOException {
        return teardown.add(LocalCluster.in(directory)
                .nodes(nodeCount)
                .nodeHeapMb(heap().megabytes())
                .nodeJvmOptions(jvmOptions)
                .classPath(distribution().mainJar().toString())
                .build());
    }

    /** Lets each node write a flight recording when it ends. In the file's name, {@code %p} stands for the process id. */
    public void recordFlight(Path file) {
        jvmOptions.add("-XX:StartFlightRecording:settings=profile,dumponexit=true,jdk.CPUTimeSample#enabled=true,"
                + "filename=" + file);
    }

    /** For nodes that the script starts. */
    public FreshNode.Options fresh() {
        return new FreshNode.Options(distribution(), heap, jvmOptions);
    }
}
