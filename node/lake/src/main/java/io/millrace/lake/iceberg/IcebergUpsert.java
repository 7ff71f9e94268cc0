package io.millrace.lake.iceberg;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.database.table.iceberg.IcebergSetting;
import io.millrace.database.table.iceberg.ViewRows;
import io.millrace.formats.columnar.ColumnarWriter;
import io.millrace.lake.api.LakeAppend;
import io.millrace.lake.api.LakeDescription;
import io.millrace.lake.api.LakeOwner;
import io.millrace.lake.api.UpsertFailpoints;
import io.millrace.lake.data.PartitionedFiles;
import io.millrace.lake.delete.ChangedKeys;
import io.millrace.lake.delete.DeleteFiles;
import io.millrace.lake.delete.PositionSearch;
import io.millrace.lake.place.LakeFiles;
import io.millrace.lake.schema.MatchedColumns;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.RowDelta;
import org.apache.iceberg.SnapshotRef;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.deletes.PositionDeleteIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** One try to make a table equal to the rows of a view. The package has its steps. Used once. */
final class IcebergUpsert {
    private static final Logger LOG = LoggerFactory.getLogger(IcebergUpsert.class);
    /** With more changed keys than fit in this memory, all rows are written. */
    private static final long MOST_KEY_BYTES = Math.min(256 << 20, Runtime.getRuntime().maxMemory() / 16);

    private final KnownTable table;
    private final LakeDescription description;
    private final Path scratch;
    private final String writerId;
    private final ViewRows rows;
    private final Failpoints failpoints;
    private final TableMetadata base;
    private final WriterState state;
    private final LakeFiles files;
    private final ColumnChanges changes;

    IcebergUpsert(KnownTable table, LakeDescription description, Path scratch, String writerId, ViewRows rows,
            Failpoints failpoints) {
        this.table = table;
        this.description = description;
        this.scratch = scratch;
        this.writerId = writerId;
        this.rows = rows;
        this.failpoints = failpoints;
        this.base = table.current(); // step 1
        this.state = WriterState.of(base, writerId);
        this.files = table.versions().openFiles();
        this.changes = new ColumnChanges(base, writerId, description, rows);
    }

    /** Returns nothing if the table has these rows already. */
    Optional<LakeAppend.Outcome> run(LakeOwner owner) {
        Optional<UpsertProgress> last = lastCommit(owner);
        failpoints.reach(UpsertFailpoints.AFTER_PROGRESS);
        if (last.filter(progress -> progress.epochMs() > rows.epochMs()).isPresent()) {
            throw new UserException(ErrorCode.ABORTED, "The Iceberg table " + table.versions().name()
                    + " has the rows of a view that began later, at "
                    + Instant.ofEpochMilli(last.get().epochMs())
                    + ". If no other view writes to it, a clock was wrong: create this view again after that time");
        }
        Optional<UpsertProgress> own = last
                .filter(progress -> state.progress().isPresent() && progress.epochMs() == rows.epochMs());
        if (own.filter(progress -> progress.version() > rows.version()).isPresent()) {
            return Optional.empty(); // This attempt has lost its claim, and a later round was faster.
        }
        return switch (LaterSnapshots.of(base, last)) {
            case LaterSnapshots.None _ ->
                own.isPresent() ? update(own.get(), false) : rewrite("the view is new to it");
            case LaterSnapshots.Compacted _ ->
                own.isPresent() ? update(own.get(), true) : rewrite("the view is new to it");
            case LaterSnapshots.Expired _ -> rewrite("its last snapshot has expired after a compaction");
            case LaterSnapshots.Changed(String how) -> {
                if (!owner.overwritesOthers()) {
                    throw refusal(how, IcebergSetting.ICEBERG_OVERWRITE_FOREIGN_ROWS.key() + " = 1");
                }
                LOG.warn("The Iceberg table {} {}. Those changes are overwritten", table.versions().name(), how);
                yield rewrite("another writer has changed its rows");
            }
        };
    }

    /** Returns the progress of the last writer with a key, which must be the owner or one that it succeeds. */
    private Optional<UpsertProgress> lastCommit(LakeOwner owner) {
        String last = WriterState.lastWriterOf(base).orElse(writerId);
        if (!last.equals(writerId) && state.progress().isPresent()) {
            throw new UserException(ErrorCode.INCORRECT_DATA,
                    "The Iceberg table " + table.versions().name() + " was taken over by the table with the UUID "
                            + last
                            + ". Nothing is written to it. To take it back, create the table after TO again");
        }
        if (!last.equals(writerId) && !owner.predecessors().contains(last)) {
            throw refusal("has rows that this table has not written",
                    IcebergSetting.ICEBERG_PREVIOUS_WRITERS.key() + " = " + SqlText.string(last));
        }
        return WriterState.of(base, last).progress().map(UpsertProgress::of);
    }

    private UserException refusal(String how, String setting) {
        return new UserException(ErrorCode.INCORRECT_DATA, "The Iceberg table " + table.versions().name() + " " + how
                + ". Nothing is written to it. To replace all of its rows by the view's, give the table after TO this setting, with ALTER TABLE … MODIFY SETTING: "
                + setting);
    }

    /** A compaction gets a commit also without changed rows. Otherwise the last one would expire, and with it the proof that no row was changed. */
    private Optional<LakeAppend.Outcome> update(UpsertProgress last, boolean isCompacted) {
        long version = last.version();
        long floor = isCompacted ? version : last.floor();
        if (changes.needsAllRows()) {
            return rewrite("the view has other columns");
        }
        if (version == rows.version() && !changes.changesSchema() && !isCompacted) {
            return Optional.empty();
        }
        if (key().isEmpty()) {
            return rewrite("it has one row");
        }
        Writing writing = new Writing();
        ChangedKeys keys = new ChangedKeys(key().stream().map(writing.next.schema().asStruct()::field).toList(),
                writing.columns);
        rows.keysAfter(version, block -> { // step 2
            keys.add(block);
            return keys.sizeBytes() <= MOST_KEY_BYTES;
        });
        if (keys.sizeBytes() > MOST_KEY_BYTES) {
            return rewrite("very many rows have changed");
        }
        StoredFiles stored = StoredFiles.of(base, files, Set.of(keys.columns().getFirst().fieldId()));
        if (!stored.isUpdatable()) {
            return rewrite("another engine has written files in which rows cannot be replaced");
        }
        long replacedCount = Math.max(0, stored.liveCount() + keys.count() - rows.rowCount());
        long after = Runs.rewriteAfter(Runs.of(stored, floor), version, keys.count(), replacedCount,
                description.fileBytes());
        failpoints.reach(UpsertFailpoints.AFTER_KEYS);
        if (after == Runs.START) {
            return writing.all(stored);
        }
        return writing.changed(stored, new PositionSearch(keys, files, rows::checkRunning), after, floor)
                .or(() -> rewrite("the view no longer knows which rows it has deleted"));
    }

    private Optional<LakeAppend.Outcome> rewrite(String reason) {
        LOG.atLevel(key().isEmpty() ? Level.DEBUG : Level.INFO)
                .log("All rows of the Iceberg table {} are written, because {}", table.versions().name(), reason);
        return new Writing().all(StoredFiles.of(base, files, Set.of()));
    }

    private List<String> key() {
        return description.key().orElseThrow();
    }

    /** Steps 3 to 5, with the files of one attempt. */
    private final class Writing {
        private final Attempt attempt = Attempt.begin(Attempt.writerOf(table.uuid(), writerId), state.commitCount());
        private final List<Consumer<RowDelta>> edits = new ArrayList<>();
        /** The table with the view's columns. */
        private final TableMetadata next;
        private final MatchedColumns columns;

        Writing() {
            DraftOperations draft = new DraftOperations(base, files, UnaryOperator.identity());
            changes.applyTo(draft.table());
            this.next = draft.current();
            this.columns = new MatchedColumns(description.columns(), next.schema());
        }

        Optional<LakeAppend.Outcome> all(StoredFiles stored) {
            try (PendingCommit commit = begin(stored)) {
                stored.data().forEach(this::remove);
                return Optional.of(
                        finish(commit, 0, Runs.START, Runs.START).orElseThrow(() -> new UserException(ErrorCode.ABORTED,
                                "Nothing was written to the Iceberg table " + table.versions().name()
                                        + ", because the view no longer has the " + rows.rowCount()
                                        + " rows that its round has counted")));
            }
        }

        /** Returns nothing if the table would not get the view's number of rows. */
        Optional<LakeAppend.Outcome> changed(StoredFiles stored, PositionSearch search, long after, long floor) {
            try (PendingCommit commit = begin(stored)) {
                long keptCount = 0;
                for (StoredFiles.Entry entry : stored.data()) {
                    if (Runs.runOf(entry, floor) >= after) {
                        remove(entry);
                    } else {
                        keptCount += deleteChanged(entry, search); // step 3
                    }
                }
                return finish(commit, keptCount, after, floor);
            }
        }

        private PendingCommit begin(StoredFiles stored) {
            stored.otherDeletes().forEach(file -> edits.add(delta -> delta.removeDeletes(file)));
            PendingCommit commit = new PendingCommit(table, files, writerId, state, attempt);
            commit.mark();
            return commit;
        }

        private void remove(StoredFiles.Entry entry) {
            edits.add(delta -> delta.removeRows(entry.file()));
            entry.deletes().ifPresent(file -> edits.add(delta -> delta.removeDeletes(file)));
        }

        /** Returns how many of the file's rows are left. */
        private long deleteChanged(StoredFiles.Entry entry, PositionSearch search) {
            PositionDeleteIndex deleted = DeleteFiles.none();
            search.find(entry.file(), deleted::delete);
            if (deleted.isEmpty()) {
                return entry.liveCount();
            }
            DeleteFiles deletes = new DeleteFiles(files, base);
            entry.deletes().map(deletes::read).ifPresent(deleted::merge);
            if (deleted.cardinality() == entry.file().recordCount()) {
                remove(entry);
            } else if (deleted.cardinality() > entry.deletedCount()) {
                DeleteFile written = deletes.write(entry.file(), deleted, attempt.folder() + "deletes-" + edits.size());
                edits.add(delta -> delta.addDeletes(written));
                entry.deletes().ifPresent(file -> edits.add(delta -> delta.removeDeletes(file)));
            }
            return entry.file().recordCount() - deleted.cardinality();
        }

        private Optional<LakeAppend.Outcome> finish(PendingCommit commit, long keptCount, long after, long floor) {
            failpoints.reach(UpsertFailpoints.AFTER_DELETES);
            List<DataFile> written = writeRows(after); // step 4
            if (keptCount + written.stream().mapToLong(DataFile::recordCount).sum() != rows.rowCount()) {
                return Optional.empty();
            }
            failpoints.reach(UpsertFailpoints.AFTER_ROWS);
            rows.checkRunning();
            UpsertProgress progress = new UpsertProgress(rows.epochMs(), rows.version(), base.nextSequenceNumber(),
                    floor);
            return Optional.of(commit.send(progress.stored(), written, this::isLikeBase, draft -> { // step 5
                changes.applyTo(draft);
                RowDelta delta = draft.newRowDelta();
                Optional.ofNullable(base.currentSnapshot())
                        .ifPresent(snapshot -> delta.validateFromSnapshot(snapshot.snapshotId()));
                edits.forEach(edit -> edit.accept(delta));
                written.forEach(delta::addRows);
                return delta;
            }));
        }

        private List<DataFile> writeRows(long after) {
            String prefix = attempt.folder() + Runs.prefixOf(after);
            FitRows fit = new FitRows(description);
            try (PartitionedFiles data = new PartitionedFiles(columns, next.spec(),
                    new PartitionedFiles.Folder(files.store(), prefix, files.locationOf(prefix)),
                    new PartitionedFiles.Sizes(description.fileBytes(), ColumnarWriter.MAX_BATCH_BYTES), scratch)) {
                rows.rowsAfter(after, block -> {
                    fit.checkNaming(key(), block);
                    data.write(block);
                    if (data.isFull()) {
                        throw new UserException(ErrorCode.TOO_MANY_PARTS,
                                "The rows for one commit to the Iceberg table " + table.versions().name()
                                        + " are spread over too many partitions. It takes fewer than "
                                        + PartitionedFiles.MAX_PARTITIONS + ". Use wider ones");
                    }
                });
                return data.finish();
            }
        }

        /** An expiry of snapshots, or another property, does not touch what was written for the base. */
        private boolean isLikeBase(TableMetadata current) {
            return current.lastSequenceNumber() == base.lastSequenceNumber()
                    && Objects.equals(current.ref(SnapshotRef.MAIN_BRANCH), base.ref(SnapshotRef.MAIN_BRANCH))
                    && current.currentSchemaId() == base.currentSchemaId()
                    && current.lastColumnId() == base.lastColumnId()
                    && current.formatVersion() == base.formatVersion();
        }
    }
}
