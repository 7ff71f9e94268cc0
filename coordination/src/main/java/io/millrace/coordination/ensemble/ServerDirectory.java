package io.millrace.coordination.ensemble;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.apache.zookeeper.server.PurgeTxnLog;

/** The files of one server; the package's documentation has the layout. Only the holder of the lock may change them. */
record ServerDirectory(Path path) {
    /** The least that ZooKeeper allows. */
    private static final int SNAPSHOTS_KEPT = 3;

    FileChannel openLockFile() throws IOException {
        Files.createDirectories(path);
        return FileChannel.open(path.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }

    /**
     * Records which server the directory belongs to. With another id or length of the list, the majorities of before and after need not
     * overlap, and acknowledged writes could be lost.
     *
     * @throws IOException also if it has the data of another server
     */
    void claim(int id, int serverCount) throws IOException {
        String seat = id + " of " + serverCount;
        Path file = path.resolve("seat");
        if (Files.exists(file) && hasEpochAbove(0) && !Files.readString(file).equals(seat)) {
            throw new IOException(path + " has the data of server " + Files.readString(file)
                    + ", but the configuration makes it server " + seat
                    + ". Set zookeeper.server_id and zookeeper.node back. docs/operate/zookeeper.md says how to change"
                    + " the number of servers");
        }
        writeIfOther(file, seat);
        writeIfOther(path.resolve("myid"), Integer.toString(id));
    }

    /** An unchanged file is not written, so that a server can start on a full disk. */
    private static void writeIfOther(Path file, String text) throws IOException {
        if (!Files.exists(file) || !Files.readString(file).equals(text)) {
            Path fresh = file.resolveSibling(file.getFileName() + ".new");
            Files.writeString(fresh, text, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.SYNC);
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** Step 1. Such a server has acknowledged nothing. The epoch is deleted last, so a crash in between repeats the step. */
    void discardUnfinishedCatchUp() throws IOException {
        if (!Files.exists(epochFile()) || hasEpochAbove(GuardedPeer.NO_VOTE)) {
            return;
        }
        List<Path> others;
        try (Stream<Path> files = Files.list(data())) {
            others = files.filter(file -> !file.equals(epochFile())).toList();
        }
        for (Path file : others) {
            Files.delete(file);
        }
        Files.delete(epochFile());
    }

    /** Whether ZooKeeper has never run here, or all that it left was discarded. */
    boolean isBlank() {
        return !Files.exists(epochFile());
    }

    /** Step 4. */
    void markAsFounder() throws IOException {
        Files.write(path.resolve("initialize"), new byte[0]);
    }

    /** Returns when the disk has finished a write. The file keeps its block, so this works on a full disk too. */
    void probe() throws IOException {
        Files.write(path.resolve("probe"), new byte[1], StandardOpenOption.CREATE, StandardOpenOption.WRITE,
                StandardOpenOption.DSYNC);
    }

    /** Deletes all but the newest snapshots, and the logs that only the deleted ones needed. */
    void purge() throws IOException {
        PurgeTxnLog.purge(path.toFile(), path.toFile(), SNAPSHOTS_KEPT);
    }

    private boolean hasEpochAbove(long epoch) throws IOException {
        try {
            return Files.exists(epochFile()) && Long.parseLong(Files.readString(epochFile()).strip()) > epoch;
        } catch (NumberFormatException e) {
            throw new IOException(epochFile() + " is damaged. docs/operate/zookeeper.md says how to empty a server", e);
        }
    }

    private Path epochFile() {
        return data().resolve("currentEpoch");
    }

    private Path data() {
        return path.resolve("version-2");
    }
}
