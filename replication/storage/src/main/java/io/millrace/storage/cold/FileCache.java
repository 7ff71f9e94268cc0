package io.millrace.storage.cold;

import io.millrace.coordination.log.PartId;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Spans of cold parts in files, the least recently used out first. It promises nothing of their bytes, since the reader checks each block.
 * So it syncs nothing, and no failure of its disk is the caller's. For any thread; the lock guards the entries, and no file is used under it.
 */
final class FileCache {
    private static final Logger LOG = LoggerFactory.getLogger(FileCache.class);
    private static final Pattern NAME = Pattern.compile("([0-9a-f]{32})_([0-9]{1,18})_([0-9]{1,9})\\.blocks");
    private static final int PAGE_BYTES = 4096;
    private static final int ENTRY_HEAP_BYTES = 200;
    /** A file's modification time records its last use for the next start. It is not set more often than this. */
    private static final long STAMP_EVERY_MS = 60_000;
    private static final long MOST_RESERVE_BYTES = 4L << 30;
    /** Larger writes would each take that much native memory. */
    private static final int WRITE_BYTES = 256 << 10;

    private static final class Entry {
        final Span span;
        long stampMs;

        Entry(Span span, long stampMs) {
            this.span = span;
            this.stampMs = stampMs;
        }
    }

    private final CacheSpace space;
    private final LongSupplier spareBytes;
    private final InstantSource clock;
    private final ColdCounts counts;
    private final long mostEntries = Runtime.getRuntime().maxMemory() / 32 / ENTRY_HEAP_BYTES;
    private final NavigableMap<Span, Entry> entries = new TreeMap<>();
    /** The least recently used first. */
    private final SequencedSet<Entry> byUse = new LinkedHashSet<>();
    /** The size of the entries, and of the files that are being written. */
    private long takenBytes;
    private final AtomicBoolean isFailing = new AtomicBoolean();

    /** @param spareBytes how much the file system can give without harm to others; negative when it lacks room */
    FileCache(CacheSpace space, LongSupplier spareBytes, InstantSource clock, ColdCounts counts) {
        this.space = space;
        this.spareBytes = spareBytes;
        this.clock = clock;
        this.counts = counts;
        load();
    }

    /** It leaves a twentieth of the file system free, which it may share with the hot parts. */
    static FileCache open(CacheSpace space, ColdCounts counts) {
        return new FileCache(space, () -> {
            var directory = space.directory().toFile();
            long totalBytes = directory.getTotalSpace();
            return totalBytes == 0 ? Long.MAX_VALUE // the directory is gone, and the next write makes it again
                    : directory.getUsableSpace() - Math.min(totalBytes / 20, MOST_RESERVE_BYTES);
        }, InstantSource.system(), counts);
    }

    private void load() {
        List<Entry> found = new ArrayList<>();
        try {
            Path directory = space.directory();
            if (!Files.isDirectory(directory)) {
                Files.createDirectories(directory);
            }
            Files.walkFileTree(directory.toRealPath(), Set.of(), 2, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                    Matcher name = NAME.matcher(file.getFileName().toString());
                    if (name.matches()) {
                        Span span = new Span(PartId.parse(name.group(1)), Long.parseLong(name.group(2)),
                                Integer.parseInt(name.group(3)));
                        if (attributes.size() == span.lengthBytes()) {
                            found.add(new Entry(span, attributes.lastModifiedTime().toMillis()));
                        } else {
                            Files.deleteIfExists(file);
                        }
                    }
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException cause) {
                    LOG.debug("The cache skips {}: {}", file, cause.toString()); // such as lost+found
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException e) {
            failed(e);
        }
        found.sort(Comparator.comparingLong(entry -> entry.stampMs));
        for (Entry entry : found) {
            synchronized (this) {
                takenBytes += diskBytes(entry.span);
            }
            add(entry);
        }
        evictTo(space.maxBytes());
    }

    private Path pathOf(Span span) {
        String part = span.part().toString();
        return space.directory()
                .resolve(part.substring(part.length() - 2))
                .resolve(part + "_" + span.offset() + "_" + span.lengthBytes() + ".blocks");
    }

    private static long diskBytes(Span span) {
        return Math.ceilDiv((long) span.lengthBytes(), PAGE_BYTES) * PAGE_BYTES;
    }

    private synchronized @Nullable Entry find(Span span) {
        return span.findIn(entries);
    }

    boolean has(Span span) {
        return find(span) != null;
    }

    /** Makes the file with this span the last to be evicted, if there is one. */
    void use(Span span) {
        long nowMs = clock.millis();
        Entry entry;
        synchronized (this) {
            entry = span.findIn(entries);
            if (entry == null) {
                return;
            }
            byUse.addLast(entry);
            if (nowMs - entry.stampMs < STAMP_EVERY_MS) {
                return;
            }
            entry.stampMs = nowMs;
        }
        stamp(pathOf(entry.span), nowMs);
    }

    /** Null if the span is not cached. It does not count as a use. */
    byte @Nullable [] read(Span span) {
        Entry entry = find(span);
        if (entry == null) {
            return null;
        }
        Path path = pathOf(entry.span);
        byte[] bytes = new byte[span.lengthBytes()];
        // Not a channel, which would fail for a thread that is interrupted.
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            file.seek(span.offset() - entry.span.offset());
            file.readFully(bytes);
        } catch (IOException e) {
            LOG.debug("The cache has lost {}: {}", path, e.toString()); // also when it was evicted just now
            remove(List.of(entry));
            return null;
        }
        counts.cacheHits().increment();
        counts.cacheReadBytes().add(bytes.length);
        return bytes;
    }

    private static void stamp(Path path, long nowMs) {
        try {
            Files.setLastModifiedTime(path, FileTime.fromMillis(nowMs));
        } catch (IOException e) {
            LOG.debug("Cannot set the time of {}: {}", path, e.toString());
        }
    }

    /** Returns whether the span is cached now. */
    boolean put(Span span, byte[] bytes) {
        long needed = diskBytes(span);
        if (needed > space.maxBytes()) {
            return false;
        }
        long spare = spareBytes.getAsLong();
        long limitBytes;
        synchronized (this) {
            limitBytes = takenBytes + Math.min(space.maxBytes() - takenBytes, spare);
            takenBytes += needed;
        }
        if (evictTo(limitBytes) && write(span, bytes)) {
            add(new Entry(span, clock.millis()));
            counts.cacheWrittenBytes().add(bytes.length);
            return true;
        }
        synchronized (this) {
            takenBytes -= needed;
        }
        return false;
    }

    private boolean write(Span span, byte[] bytes) {
        Path path = pathOf(span);
        try {
            Path folder = Objects.requireNonNull(path.getParent());
            if (!Files.isDirectory(folder)) {
                Files.createDirectories(folder);
            }
            try (FileOutputStream file = new FileOutputStream(path.toFile())) {
                for (int from = 0; from < bytes.length; from += WRITE_BYTES) {
                    file.write(bytes, from, Math.min(WRITE_BYTES, bytes.length - from));
                }
            }
            stamp(path, clock.millis());
            isFailing.set(false);
            return true;
        } catch (IOException e) {
            failed(e);
            delete(span);
            return false;
        }
    }

    private void failed(IOException cause) {
        counts.cacheFailures().increment();
        if (isFailing.compareAndSet(false, true)) {
            LOG.warn("The cache in {} takes no files, so queries read from S3: {}", space.directory(),
                    cause.toString());
        }
    }

    /** Its bytes are counted already. */
    private synchronized void add(Entry entry) {
        if (entries.putIfAbsent(entry.span, entry) == null) {
            byUse.add(entry);
        } else {
            takenBytes -= diskBytes(entry.span);
        }
    }

    /** Returns whether the cache is within the limit now. */
    private boolean evictTo(long limitBytes) {
        List<Span> evicted = new ArrayList<>();
        boolean fits;
        synchronized (this) {
            while (!byUse.isEmpty() && (takenBytes > limitBytes || entries.size() >= mostEntries)) {
                evicted.add(byUse.getFirst().span);
                forget(byUse.getFirst());
            }
            fits = takenBytes <= limitBytes;
        }
        for (Span span : evicted) {
            delete(span);
            counts.evictedBytes().add(span.lengthBytes());
        }
        return fits;
    }

    private synchronized boolean forget(Entry entry) {
        boolean wasHere = entries.remove(entry.span, entry);
        if (wasHere) {
            byUse.remove(entry);
            takenBytes -= diskBytes(entry.span);
        }
        return wasHere;
    }

    private void remove(List<Entry> some) {
        for (Entry entry : some) {
            if (forget(entry)) {
                delete(entry.span);
            }
        }
    }

    private void delete(Span span) {
        try {
            Files.deleteIfExists(pathOf(span));
        } catch (IOException e) {
            failed(e);
        }
    }

    /** Removes the file that has this span. */
    void dropDamaged(Span span) {
        Entry entry = find(span);
        if (entry != null) {
            counts.cacheFailures().increment();
            remove(List.of(entry));
        }
    }

    void drop(PartId part) {
        List<Entry> ofPart;
        synchronized (this) {
            ofPart = List.copyOf(Span.allOf(part, entries).values());
        }
        remove(ofPart);
    }

    void dropAll() {
        List<Entry> all;
        synchronized (this) {
            all = List.copyOf(byUse);
        }
        remove(all);
    }

    synchronized long sizeBytes() {
        return takenBytes;
    }

    synchronized int fileCount() {
        return entries.size();
    }
}
