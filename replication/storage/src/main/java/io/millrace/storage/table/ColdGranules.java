package io.millrace.storage.table;

import io.millrace.storage.cold.ColdFile;
import io.millrace.storage.cold.ReadAhead;
import io.millrace.storage.part.TableColumn;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Has the granules of a scan fetched ahead, where their parts are cold. They are numbered through all parts. For any thread. */
public final class ColdGranules {
    static final ColdGranules NONE = new ColdGranules();

    private final @Nullable ReadAhead ahead;

    private ColdGranules() {
        this.ahead = null;
    }

    /** @param placeCount how many of the parts are read side by side */
    public ColdGranules(PartSnapshot snapshot, List<TableScan.Task> tasks, int placeCount) {
        if (tasks.stream().noneMatch(task -> task.part().stored().cold().isPresent())) {
            this.ahead = null;
            return;
        }
        int[] starts = TableScan.Task.starts(tasks);
        this.ahead = snapshot.closing(new ReadAhead(starts[tasks.size()], (number, columnId) -> {
            int found = Arrays.binarySearch(starts, number);
            int task = found >= 0 ? found : -found - 2;
            VisiblePart part = tasks.get(task).part();
            ColdFile file = part.stored().cold().orElse(null);
            return file == null || part.manifest().column(columnId) == null ? null
                    : new ReadAhead.Chunk(file, columnId, tasks.get(task).granules()[number - starts[task]]);
        }, placeCount));
    }

    boolean isEmpty() {
        return ahead == null;
    }

    /** These columns are about to be read. */
    public void before(int number, List<TableColumn> columns) {
        if (ahead != null) {
            ahead.before(number, columns.stream().mapToInt(TableColumn::id).toArray());
        }
    }

    /** @param stream or {@link ReadAhead#WHOLE} */
    void before(int number, TableColumn column, int stream) {
        if (ahead != null) {
            ahead.before(number, column.id(), stream);
        }
    }
}
