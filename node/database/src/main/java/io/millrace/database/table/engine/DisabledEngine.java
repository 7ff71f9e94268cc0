package io.millrace.database.table.engine;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.log.SourceRange;
import io.millrace.sql.table.TableSource;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Stands for an engine whose feature this node does not have. The table never opens, so views that write to it wait. */
public record DisabledEngine(TableEntry entry) implements TableEngine {
    @Override
    public void check(Catalog after, boolean isNew) {
        throw refusal();
    }

    @Override
    public void open(@Nullable TableEngine previous) {
        throw refusal();
    }

    @Override
    public TableSource rows() {
        throw refusal();
    }

    @Override
    public TableWrite write(Block rows, List<SourceRange> ranges, long maxPartitions) {
        throw refusal();
    }

    public UserException refusal() {
        return new UserException(ErrorCode.SUPPORT_IS_DISABLED,
                "This node runs without the feature for the engine " + entry.engineName());
    }
}
