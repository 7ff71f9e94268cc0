package io.millrace.database.table.mergetree.variant;

import java.util.List;

/** Keeps the oldest row of each key. */
final class FirstRowRule extends KeyRule {
    @Override
    public List<String> columnsFor(List<String> wanted) {
        return List.of();
    }

    @Override
    Reducer newReducer() {
        return (rows, runs, isOpen) -> new Reduced(pick(rows, runs.firstRows(), runs.count()), isOpen ? 1 : 0);
    }
}
