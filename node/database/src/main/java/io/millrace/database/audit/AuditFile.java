package io.millrace.database.audit;

import io.millrace.coordination.disk.DurableFiles;
import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The newest events of one topic, in two files. Thread-safe: writes are serialized, to keep the lines in order. */
final class AuditFile {
    /** A group of events with its own files and size limit. */
    enum Topic {
        LOGINS, FAILED_LOGINS, DENIALS, CHANGES
    }

    private static final Logger LOG = LoggerFactory.getLogger(AuditFile.class);

    private final AtomicLong unreadable = new AtomicLong();
    private final Path directory;
    private final Path newer;
    private final Path older;
    private final long maxBytes;
    /** False at first, and after a failure: the file may end within a line. */
    private boolean endsWithLine;
    /** Whether the directory was synced since this process began to write to the newer file. */
    private boolean isNameSynced;

    /** @param maxBytes of each of the two */
    AuditFile(Path directory, Topic topic, long maxBytes) {
        String name = topic.name().toLowerCase(Locale.ROOT);
        this.directory = directory;
        this.newer = directory.resolve(name + ".jsonl");
        this.older = directory.resolve(name + ".1.jsonl");
        this.maxBytes = maxBytes;
    }

    synchronized void append(AuditEvent event, boolean isSynced) throws IOException {
        long sizeBytes = newer.toFile().length();
        isNameSynced &= sizeBytes > 0 && sizeBytes < maxBytes;
        if (sizeBytes >= maxBytes) {
            Files.move(newer, older, StandardCopyOption.ATOMIC_MOVE);
        } else if (sizeBytes == 0) {
            DurableFiles.createDirectories(directory);
        }
        String text = (endsWithLine || sizeBytes == 0 ? "" : "\n") + event.line() + "\n";
        endsWithLine = false;
        // No channel: the interrupt of a killed statement would close it.
        try (FileOutputStream out = new FileOutputStream(newer.toFile(), true)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
            if (isSynced) {
                out.getFD().sync();
            }
        }
        endsWithLine = true;
        if (isSynced && !isNameSynced) {
            DurableFiles.force(directory);
            isNameSynced = true;
        }
    }

    /** The oldest first. Writers go on meanwhile. */
    void read(Consumer<AuditEvent> each) throws IOException {
        long skipped = 0;
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(open(), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (!line.isEmpty()) {
                    Optional<AuditEvent> event = AuditEvent.ofLine(line);
                    event.ifPresent(each);
                    skipped += event.isEmpty() ? 1 : 0;
                }
            }
        }
        if (unreadable.getAndSet(skipped) < skipped) {
            LOG.warn(
                    "{} lines of {} and {} are left out of the audit trail: they are torn, damaged or of a later release",
                    skipped, older, newer.getFileName());
        }
    }

    /** How many lines the last {@link #read} has left out. */
    long unreadableLines() {
        return unreadable.get();
    }

    private synchronized InputStream open() throws IOException {
        InputStream first = open(older);
        try {
            return new SequenceInputStream(first, open(newer));
        } catch (IOException e) {
            first.close();
            throw e;
        }
    }

    private static InputStream open(Path file) throws IOException {
        return Files.exists(file) ? Files.newInputStream(file) : InputStream.nullInputStream();
    }
}
