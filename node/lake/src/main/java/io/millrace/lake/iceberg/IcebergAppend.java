package io.millrace.lake.iceberg;

import io.millrace.lake.api.LakeAppend;
import io.millrace.lake.api.LakeProgress;
import io.millrace.lake.data.PartitionedFiles;
import io.millrace.lake.place.LakeFiles;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import org.apache.iceberg.AppendFiles;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.relocated.com.google.common.util.concurrent.MoreExecutors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Steps 2 to 6 of a commit. */
final class IcebergAppend implements LakeAppend {
    private static final Logger LOG = LoggerFactory.getLogger(IcebergAppend.class);

    private final KnownTable table;
    private final LakeFiles files;
    private final String writerId;
    private final WriterState base;
    private final Attempt attempt;
    private final PartitionedFiles data;
    /** The manifests and lists of each try. */
    private final List<DraftOperations> drafts = new ArrayList<>();
    private boolean isMarked;
    private boolean isWritable = true;
    /** From then on only a certain success, or upkeep, deletes anything. */
    private boolean mayBeCommitted;

    /** Takes ownership of {@code data}. */
    IcebergAppend(KnownTable table, LakeFiles files, String writerId, WriterState base, Attempt attempt,
            PartitionedFiles data) {
        this.table = table;
        this.files = files;
        this.writerId = writerId;
        this.base = base;
        this.attempt = attempt;
        this.data = data;
    }

    @Override
    public void write(Block block) {
        beginStep();
        data.write(block); // step 3
        isWritable = true;
    }

    /** A step that fails may have written some of its rows, so no other follows it. */
    private void beginStep() {
        if (!isWritable) {
            throw new IllegalStateException("the append has ended");
        }
        isWritable = false;
        if (!isMarked) {
            isMarked = true;
            files.store().put(attempt.marker(), new byte[0]); // step 2
        }
    }

    @Override
    public boolean isFull() {
        return data.isFull();
    }

    @Override
    public Outcome commit(LakeProgress next) {
        beginStep();
        try {
            return KnownTable.reported(table.versions(), () -> {
                List<DataFile> written = data.finish();
                return table.change(current -> tryCommit(current, written, next));
            });
        } catch (UserException e) {
            if (mayBeCommitted && e.code() != ErrorCode.UNKNOWN_TABLE) {
                return new Unknown(e);
            }
            throw e;
        }
    }

    private Optional<Outcome> tryCommit(TableMetadata current, List<DataFile> written, LakeProgress next) {
        WriterState found = WriterState.of(current, writerId); // step 4
        if (found.attempt().equals(attempt.id())) {
            return Optional.of(committed(snapshotIdOf(current), written)); // an earlier try; upkeep removes the files of the others
        }
        if (!found.equals(base)) {
            return Optional.of(new ProgressMoved());
        }
        TableMetadata proposed = draft(current, written, base.textAfter(attempt, next));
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

    private TableMetadata draft(TableMetadata current, List<DataFile> written, String progress) {
        String id = Attempt.begin(attempt.writer(), attempt.commitCount()).id();
        DraftOperations draft = new DraftOperations(current, files,
                name -> Attempt.UUID_SHAPE.matcher(name).replaceFirst(id));
        drafts.add(draft);
        String property = WriterState.propertyOf(writerId);
        try (ExecutorService thisThread = MoreExecutors.newDirectExecutorService()) {
            AppendFiles append = draft.table()
                    .newAppend()
                    .scanManifestsWith(thisThread)
                    .writeManifestsWith(thisThread, 1);
            written.forEach(append::appendFile);
            append.set(property, progress).commit();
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
        isWritable = false;
        try {
            data.close();
        } catch (UserException e) {
            LOG.warn("Cannot close the files for the Iceberg table {}: {}", table.versions().name(), e.getMessage());
        }
        if (isMarked && !mayBeCommitted) {
            isMarked = false;
            removeLeftovers(true);
        }
    }
}
