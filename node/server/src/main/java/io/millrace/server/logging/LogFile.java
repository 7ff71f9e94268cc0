package io.millrace.server.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.encoder.Encoder;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.config.PathProblem;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A log in a file that is rotated when it is full or old: {@code n.log} becomes {@code n.log.0}, that one {@code n.log.1}, as
 * ClickHouse's do. When the disk is full the node goes on; the lines that were lost are counted in the first that is written
 * again. Any thread.
 *
 * <p>Logback's rolling appender cannot do this. Its numbered files are at least 1 and at most 21, whatever {@code logger.count} says, it
 * does not rotate them by age, and on a full disk it drops lines silently.
 */
final class LogFile extends UnsynchronizedAppenderBase<ILoggingEvent> {
    private static final long RETRY_MS = 1000;
    private static final Duration ROTATE_AGAIN = Duration.ofMinutes(1);

    private final Path file;
    private final NodeConfig.Rotation rotation;
    private final Encoder<ILoggingEvent> encoder;
    private final InstantSource clock;
    private final ReentrantLock lock = new ReentrantLock();
    /** This field and those below are guarded by the lock. */
    private @Nullable OutputStream out;
    private long sizeBytes;
    private Instant begunAt = Instant.EPOCH;
    private long lostLines;
    private Instant retryAt = Instant.EPOCH;
    private Instant rotateAt = Instant.EPOCH;

    LogFile(Path file, NodeConfig.Rotation rotation, Encoder<ILoggingEvent> encoder, InstantSource clock) {
        this.file = file;
        this.rotation = rotation;
        this.encoder = encoder;
        this.clock = clock;
    }

    @Override
    protected void append(ILoggingEvent event) {
        byte[] line = encoder.encode(event);
        lock.lock();
        try {
            write(line);
        } finally {
            lock.unlock();
        }
    }

    private void write(byte[] line) {
        Instant now = clock.instant();
        if (lostLines > 0 && now.isBefore(retryAt)) {
            lostLines++;
            return;
        }
        try {
            OutputStream open = out == null ? open(now) : out;
            boolean isOver = sizeBytes > 0 && sizeBytes + line.length > rotation.maxBytes()
                    || begunAt.plus(rotation.maxAge()).isBefore(now);
            if (isOver && !now.isBefore(rotateAt)) {
                closeFile();
                beginAnew(now);
                open = open(now);
            }
            if (lostLines > 0) {
                byte[] note = encoder.encode(lossNote(now));
                open.write(note);
                sizeBytes += note.length;
                lostLines = 0;
            }
            open.write(line);
            sizeBytes += line.length;
        } catch (IOException e) {
            if (lostLines == 0) {
                System.err.println("millrace: the log " + file + " cannot be written, retrying: " + PathProblem.of(e));
            }
            lostLines++;
            retryAt = now.plusMillis(RETRY_MS);
            closeFile();
        }
    }

    private LoggingEvent lossNote(Instant now) {
        LoggingEvent note = new LoggingEvent();
        note.setInstant(now);
        note.setLevel(Level.WARN);
        note.setLoggerName(LogFile.class.getName());
        note.setThreadName(Thread.currentThread().getName());
        note.setMessage(lostLines + " lines before this one are lost, because " + file + " could not be written");
        return note;
    }

    private OutputStream open(Instant now) throws IOException {
        OutputStream opened = Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        out = opened;
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        sizeBytes = attributes.size();
        begunAt = sizeBytes == 0 ? now : attributes.creationTime().toInstant();
        return opened;
    }

    /** Rotates the file. If that fails, as in a directory that the node may not change, the file keeps growing, so that no line is lost. */
    private void beginAnew(Instant now) {
        try {
            rotate();
        } catch (IOException e) {
            rotateAt = now.plus(ROTATE_AGAIN);
            System.err.println("millrace: the log " + file + " is full and cannot be rotated, so it keeps growing: "
                    + PathProblem.of(e));
        }
    }

    private void rotate() throws IOException {
        if (rotation.keptFiles() == 0) {
            Files.deleteIfExists(file);
            return;
        }
        for (int i = rotation.keptFiles() - 1; i > 0; i--) {
            if (Files.exists(numbered(i - 1))) {
                Files.move(numbered(i - 1), numbered(i), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        if (Files.exists(file)) {
            Files.move(file, numbered(0), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private Path numbered(int number) {
        return file.resolveSibling(file.getFileName() + "." + number);
    }

    private void closeFile() {
        OutputStream open = out;
        out = null;
        if (open != null) {
            try {
                open.close();
            } catch (IOException e) {
                addError("The log " + file + " cannot be closed", e);
            }
        }
    }

    @Override
    public void stop() {
        super.stop();
        lock.lock();
        try {
            closeFile();
        } finally {
            lock.unlock();
        }
    }
}
