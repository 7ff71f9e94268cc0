package io.millrace.database.table.mergetree.variant;

import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.RowComparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Keeps the row with the highest version, and of those the last. A deleted row stays, because it must hide older rows in other parts. */
final class ReplacingRule extends KeyRule {
    private final @Nullable Field version;
    private final @Nullable String isDeleted;

    ReplacingRule(@Nullable Field version, @Nullable String isDeleted) {
        this.version = version;
        this.isDeleted = isDeleted;
    }

    @Override
    public List<String> columnsFor(List<String> wanted) {
        return version == null ? List.of() : List.of(version.name());
    }

    @Override
    public Optional<RowFlag> flag() {
        return Optional.ofNullable(isDeleted).map(column -> new RowFlag(column, 0, 1));
    }

    @Override
    Reducer newReducer() {
        return (rows, runs, isOpen) -> {
            RowComparator versions = versions(rows.block());
            int[] kept = runs.firstRows();
            for (int run = 0; run < kept.length; run++) {
                for (int row = runs.start(run) + 1; row < runs.endExclusive(run); row++) {
                    if (versions.compare(row, kept[run]) >= 0) {
                        kept[run] = row;
                    }
                }
            }
            return new Reduced(pick(rows, kept, kept.length), isOpen ? 1 : 0);
        };
    }

    private RowComparator versions(Block block) {
        if (version == null) {
            return Integer::compare;
        }
        Column values = block.column(version.name());
        return RowComparator.of(version.type(), values, values);
    }
}
