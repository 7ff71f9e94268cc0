package io.millrace.lake.iceberg;

import io.millrace.lake.place.HistoryTimes;
import io.millrace.lake.place.LakeFiles;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.LocationProviders;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.LocationProvider;

/**
 * Lets the library work out the next version from a given one. Its commit only keeps the result, so it never retries on a base that
 * we have not checked, and never cleans up after a commit that may have happened.
 */
final class DraftOperations implements TableOperations {
    private final LakeFiles files;
    private final UnaryOperator<String> rename;
    private final List<String> keys = new ArrayList<>();
    private TableMetadata draft;

    /** @param rename gives the names of new manifests and their lists */
    DraftOperations(TableMetadata base, LakeFiles files, UnaryOperator<String> rename) {
        requireNotBefore(base, Instant.now());
        this.draft = base;
        this.files = files;
        this.rename = rename;
    }

    /** The library dates a version by this node's own clock, and would call its refusal a bug. */
    private static void requireNotBefore(TableMetadata base, Instant now) {
        Instant changedAt = Instant.ofEpochMilli(base.lastUpdatedMillis());
        if (now.plus(HistoryTimes.TOLERANCE).isBefore(changedAt)) {
            throw new UserException(ErrorCode.INCORRECT_DATA,
                    "The Iceberg table in " + base.location() + " was last changed at " + changedAt + ", but it is "
                            + now + " by the clock of this node. Iceberg takes no commit that is so much older."
                            + " Check the clocks of this node and of the last writer");
        }
    }

    Table table() {
        return new BaseTable(this, "draft", _ -> {});
    }

    /** Of the files that were written. */
    List<String> keys() {
        return List.copyOf(keys);
    }

    @Override
    public TableMetadata current() {
        return draft;
    }

    @Override
    public TableMetadata refresh() {
        return draft;
    }

    @Override
    public void commit(TableMetadata base, TableMetadata next) {
        draft = next;
    }

    @Override
    public FileIO io() {
        return files;
    }

    @Override
    public String metadataFileLocation(String name) {
        keys.add("metadata/" + rename.apply(name));
        return files.locationOf(keys.getLast());
    }

    @Override
    public LocationProvider locationProvider() {
        return LocationProviders.locationsFor(draft.location(), draft.properties());
    }
}
