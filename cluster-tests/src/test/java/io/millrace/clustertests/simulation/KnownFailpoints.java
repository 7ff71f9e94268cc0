package io.millrace.clustertests.simulation;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.ingest.block.BlockSink;
import io.millrace.jobs.runner.JobFailpoints;
import io.millrace.storage.store.PartStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The names of all failpoints in the modules that are simulated, found in their compiled classes. */
final class KnownFailpoints {
    private KnownFailpoints() {}

    static Set<String> names() {
        Set<String> names = namesIn(Stream.of(Failpoints.class, PartStore.class, BlockSink.class)
                .flatMap(ofModule -> holders(ofModule).stream())
                .toList());
        names.removeIf(name -> name.startsWith("handover.")); // they need real folders; HandoversIT crashes at each
        names.removeIf(name -> name.startsWith("cut.")); // only a BACKUP reaches them
        names.removeIf(name -> name.startsWith("load.")); // only a RESTORE reaches them
        names.removeIf(name -> name.startsWith("order.")); // ClusterQueueRunnerTest crashes at each
        names.removeIf(name -> name.startsWith("rebuild.")); // they need whole nodes; ZkRecoveryIT fails at them
        return names;
    }

    static Set<String> ofJobs() {
        return namesIn(List.of(JobFailpoints.class));
    }

    private static Set<String> namesIn(List<Class<?>> holders) {
        Set<String> names = new TreeSet<>();
        for (Class<?> holder : holders) {
            for (Field field : holder.getDeclaredFields()) {
                if (Modifier.isStatic(field.getModifiers()) && field.getType() == String.class
                        && Modifier.isPublic(field.getModifiers())) {
                    try {
                        names.add(String.valueOf(field.get(null)));
                    } catch (IllegalAccessException e) {
                        throw new IllegalStateException(holder + "." + field.getName(), e);
                    }
                }
            }
        }
        return names;
    }

    private static List<Class<?>> holders(Class<?> ofModule) {
        try {
            Path root = Path.of(ofModule.getProtectionDomain().getCodeSource().getLocation().toURI());
            try (Stream<Path> files = Files.walk(root)) {
                return files.filter(file -> file.getFileName().toString().endsWith("Failpoints.class"))
                        .map(file -> root.relativize(file).toString())
                        .map(name -> name.substring(0, name.length() - ".class".length()).replace('/', '.'))
                        .<Class<?>> map(KnownFailpoints::load)
                        .filter(type -> !type.isInterface())
                        .toList();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Class<?> load(String name) {
        try {
            return Class.forName(name);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }
}
