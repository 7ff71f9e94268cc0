package io.millrace.lake.iceberg;

import io.millrace.lake.api.LakeAppend.Committed;
import io.millrace.lake.api.LakeAppend.Outcome;
import io.millrace.lake.api.LakeAppend.ProgressMoved;
import io.millrace.lake.api.LakeAppend.Unknown;
import io.millrace.lake.api.LakeProgress;
import io.millrace.lake.place.LakeFiles;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.Predicate;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.SnapshotUpdate;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.relocated.com.google.common.util.concurrent.MoreExecutors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Steps 2 and 4 to 6 of one attempt to commit. Closing it removes the attempt's files, unless it may have succeeded. */
final class PendingCommit implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PendingCommit.class);

    /** What the commit does to a table. */
    interface Change {
        /** Returns the new snapshot, not yet committed. It is called again after each conflict. */
        SnapshotUpdate<?> prepare(Table draft);
    }

    private final KnownTable table;
    private final LakeFiles files;
    private final String writerId;
    private final WriterState base;
    private final Attempt attempt;
    /** The manifests and lists of each try. */
    private final List<DraftOperations> drafts = new ArrayList<>();
    private boolean isMarked;
    /** From then on only a certain success, or upkeep, deletes anything. */
    private boolean mayBeCommitted;

    PendingCommit(KnownTable table, LakeFiles files, String writerId, WriterState base, Attempt attempt) {
        this.table = table;
        this.files = files;
        this.writerId = writerId;
        this.base = base;
        this.attempt = attempt;
    }

    /** Call it before the first file is written. */
    void mark() {
        if (!isMarked) {
            isMarked = true;
            files.store().put(attempt.marker(), new byte[0]); // step 2
        }
    }

    /** @param stillFits whether the change can be made on a version that others have committed meanwhile */
    Outcome send(LakeProgress next, List<DataFile> written, Predicate<TableMetadata> stillFits, Change change) {
        try {
            return KnownTable.reported(table.versions(), () -> table.change(current -> {
                WriterState found = WriterState.of(current, writerId); // step 4
                if (found.attempt().equals(attempt.id())) {
                    return Optional.of(committed(snapshotIdOf(current), written)); // an earlier try; upkeep removes the files of the others
                }
                return found.equals(base) && stillFits.test(current)
                        ? tryCommit(current, draft(current, change, base.textAfter(attempt, next)), written)
                        : Optional.of(new ProgressMoved());
            }));
        } catch (UserException e) {
            if (mayBeCommitted && e.code() != ErrorCode.UNKNOWN_TABLE) {
                return new Unknown(e);
            }
            throw e;
        }
    }

    private Optional<Outcome> tryCommit(TableMetadata current, TableMetadata proposed, List<DataFile> written) {
        boolean wasUncertain = mayBeCommitted;
        mayBeCommitted = true;
        try {
            if (!table.versions().commit(current, proposed)) { // step 5
                return Optional.empty();
            }
        } catch (UserException refusal) {
            // It may be the answer to a proxy's repeat of a request that has succeeded. Then the files must stay.
            if (!WriterState.of(table.current(), writerId).equals(base)) {
                return Optional.empty();
            }
            mayBeCommitted = wasUncertain;
            throw refusal;
        }
        drafts.removeLast();
        removeLeftovers(false); // step 6
        return Optional.of(committed(proposed.currentSnapshot().snapshotId(), written));
    }

    private TableMetadata draft(TableMetadata current, Change change, String progress) {
        String id = Attempt.begin(attempt.writer(), attempt.commitCount()).id();
        DraftOperations draft = new DraftOperations(current, files,
                name -> Attempt.UUID_SHAPE.matcher(name).replaceFirst(id));
        drafts.add(draft);
        String property = WriterState.propertyOf(writerId);
        try (ExecutorService thisThread = MoreExecutors.newDirectExecutorService()) {
            SnapshotUpdate<?> snapshot = change.prepare(draft.table());
            snapshot.scanManifestsWith(thisThread);
            snapshot.writeManifestsWith(thisThread, 1);
            snapshot.set(property, progress);
            snapshot.commit();
        }
        return TableMetadata.buildFrom(draft.current()).setProperties(Map.of(property, progress)).build();
    }

    /** Of the try that has won, or 0 if another engine has expired it already. */
    private long snapshotIdOf(TableMetadata current) {
        return drafts.stream()
                .map(draft -> draft.current().currentSnapshot().snapshotId())
                .filter(id -> current.snapshot(id) != null)
                .findFirst()
                .orElse(0L);
    }

    private static Committed committed(long snapshotId, List<DataFile> written) {
        return new Committed(snapshotId, written.stream().mapToLong(DataFile::recordCount).sum(), written.size(),
                written.stream().mapToLong(DataFile::fileSizeInBytes).sum());
    }

    private void removeLeftovers(boolean withData) {
        try {
            List<String> keys = new ArrayList<>(drafts.stream().flatMap(draft -> draft.keys().stream()).toList());
            if (withData) {
                files.store().list(attempt.folder(), file -> keys.add(file.key()));
            }
            files.store().delete(keys);
            files.store().delete(List.of(attempt.marker()));
        } catch (UserException e) {
            LOG.warn("Files of the Iceberg table {} wait for its upkeep: {}", table.versions().name(), e.getMessage());
        }
    }

    @Override
    public void close() {
        if (isMarked && !mayBeCommitted) {
            isMarked = false;
            removeLeftovers(true);
        }
    }
}
