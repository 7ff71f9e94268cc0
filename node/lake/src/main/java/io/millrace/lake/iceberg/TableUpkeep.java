package io.millrace.lake.iceberg;

import io.millrace.lake.place.LakeFiles;
import io.millrace.storage.object.StoredObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.iceberg.ExpireSnapshots;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotParser;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.io.CloseableIterable;
import org.jspecify.annotations.Nullable;

/** One round of upkeep. It deletes only files that no snapshot names, and that none can name later. */
final class TableUpkeep {
    private static final String METADATA = "metadata/";
    /** A sender that has been replaced may go on writing, so the folder of its attempt is watched for this long. */
    private static final Duration MARKER_LIFETIME = Duration.ofDays(1);

    /** A version, and the snapshots that its predecessor had in addition. */
    private record Expiry(TableMetadata table, List<Snapshot> expired) {}

    private final KnownTable table;
    private final LakeFiles files;
    private final long nowMs;

    TableUpkeep(KnownTable table, LakeFiles files, long nowMs) {
        this.table = table;
        this.files = files;
        this.nowMs = nowMs;
    }

    void run(String writerId, Duration snapshotLifetime) {
        table.versions().tidy();
        Expiry expiry = table.change(current -> expire(current, snapshotLifetime));
        if (!mayDelete(expiry.table())) {
            return;
        }
        String writer = Attempt.writerOf(table.uuid(), writerId);
        long commitCount = WriterState.of(expiry.table(), writerId).commitCount();
        Function<String, Optional<Attempt>> decided = name -> Attempt.inName(name, writer)
                .filter(attempt -> attempt.commitCount() < commitCount);

        Map<StoredObject, List<String>> marked = new HashMap<>();
        files.store()
                .list(Attempt.markersOf(writer),
                        marker -> decided.apply(marker.key())
                                .ifPresent(attempt -> marked.put(marker, dataFilesOf(attempt))));
        Set<String> unnamed = new HashSet<>();
        marked.values().forEach(unnamed::addAll);
        if (!unnamed.isEmpty() || !expiry.expired().isEmpty()) {
            Set<String> metadata = files.store()
                    .children(METADATA)
                    .stream()
                    .filter(name -> name.endsWith(".avro") && decided.apply(name).isPresent())
                    .map(name -> METADATA + name)
                    .collect(Collectors.toCollection(HashSet::new));
            deleteUnnamed(expiry, metadata, unnamed);
        }
        files.store()
                .delete(marked.entrySet()
                        .stream()
                        .filter(entry -> !unnamed.containsAll(entry.getValue()) // it was committed
                                || nowMs - entry.getKey().changedAtMs() > MARKER_LIFETIME.toMillis())
                        .map(entry -> entry.getKey().key())
                        .toList());
    }

    /** Otherwise the table shares files with another one. */
    private static boolean mayDelete(TableMetadata current) {
        return current.propertyAsBoolean(TableProperties.GC_ENABLED, TableProperties.GC_ENABLED_DEFAULT);
    }

    private Optional<Expiry> expire(TableMetadata current, Duration lifetime) {
        if (lifetime.isZero() || !mayDelete(current)) {
            return Optional.of(new Expiry(current, List.of()));
        }
        long lifetimeMs = current.propertyAsLong(TableProperties.MAX_SNAPSHOT_AGE_MS, lifetime.toMillis());
        DraftOperations draft = new DraftOperations(current, files, UnaryOperator.identity());
        draft.table()
                .expireSnapshots()
                .expireOlderThan(nowMs - lifetimeMs)
                .cleanupLevel(ExpireSnapshots.CleanupLevel.NONE)
                .commit();
        TableMetadata next = draft.current();
        List<Snapshot> expired = current.snapshots()
                .stream()
                .filter(each -> next.snapshot(each.snapshotId()) == null)
                .toList();
        // Each expiry reads the lists of all snapshots that stay, so it waits until it has a tenth of them to remove.
        if (expired.stream().noneMatch(each -> nowMs - each.timestampMillis() - lifetimeMs > lifetimeMs / 10)) {
            return Optional.of(new Expiry(current, List.of()));
        }
        if (!table.versions().commit(current, next)) {
            return Optional.empty();
        }
        // A REST catalog may have applied this to a newer version, where a tag or a rollback has kept a snapshot.
        return Optional.of(new Expiry(table.current(), expired));
    }

    private List<String> dataFilesOf(Attempt attempt) {
        files.store().discardUnfinished(attempt.folder());
        List<String> keys = new ArrayList<>();
        files.store().list(attempt.folder(), file -> keys.add(file.key()));
        return keys;
    }

    /** Adds the files of the expired snapshots to both sets of keys, takes out what the table names, and deletes the rest. */
    private void deleteUnnamed(Expiry expiry, Set<String> metadata, Set<String> data) {
        TableMetadata current = expiry.table();
        Map<String, ManifestFile> dropped = manifestsOf(expiry.expired());
        Map<String, ManifestFile> kept = manifestsOf(current.snapshots());
        dropped.keySet().removeAll(kept.keySet());
        dropped.keySet().forEach(adding(metadata));
        expiry.expired().stream().map(Snapshot::manifestListLocation).forEach(adding(metadata));
        dropped.values().forEach(manifest -> visitFiles(manifest, current, adding(data)));

        kept.keySet().forEach(removing(metadata));
        current.snapshots().stream().map(Snapshot::manifestListLocation).forEach(removing(metadata));
        for (ManifestFile manifest : kept.values()) {
            if (!data.isEmpty()) {
                visitFiles(manifest, current, removing(data));
            }
        }
        files.store().delete(List.copyOf(data));
        files.store().delete(List.copyOf(metadata));
    }

    private Consumer<@Nullable String> adding(Set<String> keys) {
        return location -> Optional.ofNullable(location).flatMap(files::keyOf).ifPresent(keys::add);
    }

    private Consumer<@Nullable String> removing(Set<String> keys) {
        return location -> Optional.ofNullable(location).flatMap(files::keyOf).ifPresent(keys::remove);
    }

    /** By location. */
    private Map<String, ManifestFile> manifestsOf(List<Snapshot> snapshots) {
        Map<String, ManifestFile> manifests = new HashMap<>();
        for (Snapshot snapshot : snapshots) {
            // A snapshot keeps the list that it has read, and so a copy reads it.
            SnapshotParser.fromJson(SnapshotParser.toJson(snapshot))
                    .allManifests(files)
                    .forEach(manifest -> manifests.putIfAbsent(manifest.path(), manifest));
        }
        return manifests;
    }

    /** The data files or delete files that the manifest counts as part of the table. */
    private void visitFiles(ManifestFile manifest, TableMetadata current, Consumer<@Nullable String> visitor) {
        try (CloseableIterable<String> locations = ManifestFiles.readPaths(manifest, files, current.specsById())) {
            locations.forEach(visitor);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
