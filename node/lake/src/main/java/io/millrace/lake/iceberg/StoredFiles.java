package io.millrace.lake.iceberg;

import io.millrace.lake.delete.DeleteFiles;
import io.millrace.lake.place.LakeFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.util.ContentFileUtil;

/**
 * The files of a table's current snapshot. Immutable.
 *
 * @param otherDeletes the delete files that no entry of {@code data} has: those of data files that are gone, and any that is not {@code isUpdatable}
 * @param isUpdatable whether single rows can be replaced. Otherwise another engine has left files of a kind that is not read here
 */
record StoredFiles(List<Entry> data, List<DeleteFile> otherDeletes, boolean isUpdatable) {
    /** A data file, and the one file with its deleted positions. */
    record Entry(DataFile file, Optional<DeleteFile> deletes) {
        long deletedCount() {
            return deletes.map(DeleteFile::recordCount).orElse(0L);
        }

        long liveCount() {
            return file.recordCount() - deletedCount();
        }
    }

    /** @param measured the ids of the fields whose bounds are kept */
    static StoredFiles of(TableMetadata table, LakeFiles files, Set<Integer> measured) {
        Snapshot snapshot = table.currentSnapshot();
        if (snapshot == null) {
            return new StoredFiles(List.of(), List.of(), true);
        }
        List<DeleteFile> deletes = new ArrayList<>();
        snapshot.deleteManifests(files)
                .forEach(manifest -> visit(ManifestFiles.readDeleteManifest(manifest, files, table.specsById()),
                        deletes::add));
        Map<String, DeleteFile> byDataFile = new HashMap<>();
        List<DeleteFile> others = new ArrayList<>();
        for (DeleteFile file : deletes) {
            if (!DeleteFiles.isReadable(file)
                    || byDataFile.putIfAbsent(ContentFileUtil.referencedDataFileLocation(file), file) != null) {
                others.add(file);
            }
        }
        List<Entry> data = new ArrayList<>();
        snapshot.dataManifests(files)
                .forEach(manifest -> visit(ManifestFiles.read(manifest, files, table.specsById()),
                        file -> data.add(new Entry(file.copyWithStats(measured),
                                Optional.ofNullable(byDataFile.remove(file.location()))))));
        boolean isUpdatable = others.isEmpty()
                && data.stream().allMatch(entry -> entry.file().format() == FileFormat.PARQUET);
        others.addAll(byDataFile.values());
        return new StoredFiles(List.copyOf(data), List.copyOf(others), isUpdatable);
    }

    private static <T> void visit(CloseableIterable<T> manifest, Consumer<T> visitor) {
        try (manifest) {
            manifest.forEach(visitor);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    long liveCount() {
        return data.stream().mapToLong(Entry::liveCount).sum();
    }
}
