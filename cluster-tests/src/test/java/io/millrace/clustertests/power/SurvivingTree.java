package io.millrace.clustertests.power;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Writes the files that survive a power failure: all that was synced, and a random part of the rest. An inode is identified by the name
 * of its record. Owned by one thread, and used once.
 */
final class SurvivingTree {
    private final Path records;
    private final RandomGenerator random;
    private final double keptShare;
    /** A path of each inode that had a name when the process was killed. */
    private final Map<String, Path> live = new HashMap<>();
    /** Whether the unsynced changes of an inode's names survive. There is one choice for all of them, so that a rename is atomic. */
    private final Map<String, Boolean> keepsNames = new HashMap<>();
    /** Where each file was written first. Its other names become hard links. */
    private final Map<String, Path> written = new HashMap<>();

    private SurvivingTree(Path records, RandomGenerator random, double keptShare) {
        this.records = records;
        this.random = random;
        this.keptShare = keptShare;
    }

    /**
     * @param killed    the directory as the process has left it
     * @param target    the new directory
     * @param keptShare the probability that an unsynced change of names survives, and that a file keeps some of its unsynced bytes
     */
    static void write(Path killed, Path records, Path target, RandomGenerator random, double keptShare)
            throws IOException {
        SurvivingTree tree = new SurvivingTree(records, random, keptShare);
        try (Stream<Path> paths = Files.walk(killed)) {
            for (Path path : paths.toList()) {
                tree.live.put(inodeOf(path), path);
            }
        }
        tree.writeDirectory(inodeOf(killed), target);
    }

    private static String inodeOf(Path path) throws IOException {
        return (Files.isDirectory(path) ? "d" : "f") + Files.getAttribute(path, "unix:ino");
    }

    private void writeDirectory(String inode, Path target) throws IOException {
        Files.createDirectory(target);
        Map<String, String> synced = syncedEntries(inode);
        Map<String, String> current = currentEntries(inode);
        Set<String> names = new TreeSet<>(synced.keySet());
        names.addAll(current.keySet());
        for (String name : names) {
            String changed = current.getOrDefault(name, synced.get(name));
            boolean isKept = keepsNames.computeIfAbsent(changed, _ -> random.nextDouble() < keptShare);
            String survivor = (isKept ? current : synced).get(name);
            if (survivor == null) {
                continue;
            }
            if (survivor.startsWith("d")) {
                writeDirectory(survivor, target.resolve(name));
            } else {
                writeFile(survivor, target.resolve(name));
            }
        }
    }

    private Map<String, String> syncedEntries(String inode) throws IOException {
        Path record = records.resolve(inode);
        Map<String, String> entries = new HashMap<>();
        for (String line : Files.exists(record) ? Files.readAllLines(record) : List.<String> of()) {
            int space = line.indexOf(' ');
            entries.put(line.substring(space + 1), line.substring(0, space));
        }
        return entries;
    }

    private Map<String, String> currentEntries(String inode) throws IOException {
        Map<String, String> entries = new HashMap<>();
        Path directory = live.get(inode);
        if (directory != null) {
            try (Stream<Path> paths = Files.list(directory)) {
                for (Path path : paths.toList()) {
                    entries.put(path.getFileName().toString(), inodeOf(path));
                }
            }
        }
        return entries;
    }

    private void writeFile(String inode, Path target) throws IOException {
        Path first = written.putIfAbsent(inode, target);
        if (first != null) {
            Files.createLink(target, first);
            return;
        }
        Path record = records.resolve(inode);
        byte[] synced = Files.exists(record) ? Files.readAllBytes(record) : new byte[0];
        Path current = live.get(inode);
        boolean keepsBytes = current != null && random.nextDouble() < keptShare;
        Files.write(target, keepsBytes ? torn(synced, Files.readAllBytes(current)) : synced);
    }

    /** Returns the current bytes up to a random offset among the changed ones, and the synced bytes from there on. */
    private byte[] torn(byte[] synced, byte[] current) {
        int firstChange = Arrays.mismatch(synced, current);
        if (firstChange < 0 || random.nextInt(4) == 0) {
            return current;
        }
        // ZooKeeper fills its log with zeros ahead of time. An offset among those would hardly ever tear a transaction.
        int changesEnd = current.length;
        while (changesEnd > firstChange
                && current[changesEnd - 1] == (changesEnd <= synced.length ? synced[changesEnd - 1] : 0)) {
            changesEnd--;
        }
        int tear = random.nextInt(firstChange, changesEnd + 1);
        byte[] bytes = Arrays.copyOf(synced, Math.max(synced.length, tear));
        System.arraycopy(current, 0, bytes, 0, tear);
        return bytes;
    }
}
