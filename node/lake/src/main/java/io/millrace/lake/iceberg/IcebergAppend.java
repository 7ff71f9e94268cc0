package io.millrace.lake.iceberg;

import io.millrace.lake.api.LakeAppend;
import io.millrace.lake.api.LakeProgress;
import io.millrace.lake.data.PartitionedFiles;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.List;
import org.apache.iceberg.AppendFiles;
import org.apache.iceberg.DataFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Step 3 of a commit that only adds rows. */
final class IcebergAppend implements LakeAppend {
    private static final Logger LOG = LoggerFactory.getLogger(IcebergAppend.class);

    private final KnownTable table;
    private final PendingCommit commit;
    private final PartitionedFiles data;
    private boolean isWritable = true;

    /** Takes ownership of {@code commit} and {@code data}. */
    IcebergAppend(KnownTable table, PendingCommit commit, PartitionedFiles data) {
        this.table = table;
        this.commit = commit;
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
        commit.mark();
    }

    @Override
    public boolean isFull() {
        return data.isFull();
    }

    @Override
    public Outcome commit(LakeProgress next) {
        beginStep();
        List<DataFile> written = KnownTable.reported(table.versions(), data::finish);
        return commit.send(next, written, _ -> true, draft -> {
            AppendFiles append = draft.newAppend();
            written.forEach(append::appendFile);
            return append;
        });
    }

    @Override
    public void close() {
        isWritable = false;
        try (commit) {
            data.close();
        } catch (UserException e) {
            LOG.warn("Cannot close the files for the Iceberg table {}: {}", table.versions().name(), e.getMessage());
        }
    }
}
