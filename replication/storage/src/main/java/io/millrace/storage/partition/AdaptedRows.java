package io.millrace.storage.partition;

import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.merge.SortedRows;
import io.millrace.storage.part.RowOrder;
import io.millrace.storage.table.InsertRows;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The rows of a part as rows of a target table. Checks that they fit its partition key and its order. Owned by one thread. */
final class AdaptedRows implements SortedRows {
    private final PartitionTable target;
    private final String partName;
    private final String partition;
    private final Supplier<Optional<Block>> source;
    private @Nullable KeyedBlock lastRow;

    AdaptedRows(PartitionTable target, String partName, String partition, Supplier<Optional<Block>> source) {
        this.target = target;
        this.partName = partName;
        this.partition = partition;
        this.source = source;
    }

    @Override
    public @Nullable KeyedBlock next() {
        Block block = source.get().orElse(null);
        if (block == null) {
            return null;
        }
        InsertRows adapted = target.adapter().adapt(block);
        if (!adapted.partitions().ids().equals(List.of(partition))) {
            throw misfit("PARTITION BY");
        }
        KeyedBlock rows = new KeyedBlock(adapted.block(), adapted.sortKey());
        if (RowOrder.sort(rows.key(), rows.rowCount()) != null
                || (lastRow != null && lastRow.keyComparator(rows).compare(0, 0) > 0)) {
            throw misfit("ORDER BY");
        }
        lastRow = rows.gather(new int[] {rows.rowCount() - 1}, 1);
        return rows;
    }

    private UserException misfit(String clause) {
        return new UserException(ErrorCode.BAD_ARGUMENTS,
                "The rows of part " + partName + " do not fit the " + clause + " of table " + target.name());
    }
}
