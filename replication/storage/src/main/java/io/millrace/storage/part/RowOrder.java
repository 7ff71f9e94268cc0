package io.millrace.storage.part;

import io.millrace.values.sort.SortColumn;
import io.millrace.values.sort.WordSort;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The order of the rows in a part. */
public final class RowOrder {
    private RowOrder() {}

    /** The rows in the order of the key, equal ones in their order; null when they are in order already. */
    public static int @Nullable [] sort(SortKey key, int rowCount) {
        List<SortColumn> columns = new ArrayList<>(key.size());
        for (int i = 0; i < key.size(); i++) {
            columns.add(new SortColumn(key.types().get(i), key.columns().get(i), key.descending().get(i)));
        }
        return WordSort.sort(columns, rowCount);
    }
}
