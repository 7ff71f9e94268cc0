package io.millrace.sql.group;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.bulk.KeyIndex;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Groups with their states, in the order of their first rows. Owned by one thread at a time. */
final class GroupTable {
    private final GroupBy groupBy;
    private final KeyIndex index;
    /** Each is made when it is first fed. */
    private final @Nullable Accumulator[] states;
    private int size;
    private long countedBytes;

    GroupTable(GroupBy groupBy) {
        this(groupBy, 0);
    }

    GroupTable(GroupBy groupBy, int expectedSize) {
        this.groupBy = groupBy;
        this.index = new KeyIndex(groupBy.keyTypes(), expectedSize);
        this.states = new Accumulator[groupBy.stateCount()];
    }

    int size() {
        return size;
    }

    long sizeBytes() {
        return index.sizeBytes() + stateBytes();
    }

    private long stateBytes() {
        long bytes = 0;
        for (Accumulator accumulator : states) {
            bytes += accumulator == null ? 0 : accumulator.sizeBytes(size);
        }
        return bytes;
    }

    void add(GroupPiece piece) {
        if (piece.rowCount() == 0) {
            return;
        }
        if (groupBy.keys().isEmpty()) {
            size = 1;
            feed(piece, piece instanceof GroupPiece.Rows rows && !rows.form().isStates() ? null
                    : new int[piece.rowCount()]);
            return;
        }
        int[] groups = piece.addKeysTo(index);
        size = index.size();
        feed(piece, groups);
    }

    /** For a task: what the table grows by counts as its memory. */
    void addInTask(GroupPiece piece) {
        counting(() -> add(piece));
    }

    private void counting(Runnable growth) {
        countedBytes = Allowance.leaving(bytes -> Math.max(0, bytes - countedBytes), () -> {
            growth.run();
            return sizeBytes();
        });
    }

    /** As {@link #addInTask} for each part, but their keys are looked up at once: {@code keys} has those of all parts in turn. */
    void addAllInTask(List<GroupPiece.Rows> parts, Column[] keys) {
        int[] groups = index.add(keys, keys[0].rowCount());
        size = index.size();
        int from = 0;
        for (GroupPiece.Rows rows : parts) {
            int[] own = Arrays.copyOfRange(groups, from, from + rows.rowCount());
            counting(() -> feed(rows, own));
            from += rows.rowCount();
        }
    }

    /** The size after the last {@link #addInTask}. */
    long countedBytes() {
        return countedBytes;
    }

    /** Takes only the rows whose group is there, and returns the others. */
    GroupPiece addKnown(GroupPiece piece) {
        int[] groups = index.find(piece.keys(), piece.rowCount());
        int[] known = new int[piece.rowCount()];
        int[] others = new int[piece.rowCount()];
        int count = 0;
        for (int row = 0; row < known.length; row++) {
            if (groups[row] >= 0) {
                known[count] = row;
                groups[count++] = groups[row];
            } else {
                others[row - count] = row;
            }
        }
        if (count > 0) {
            feed(piece.gather(known, count), groups);
        }
        return piece.gather(others, known.length - count);
    }

    /** @param groups null for arguments that are all of the only group */
    private void feed(GroupPiece piece, int @Nullable [] groups) {
        switch (piece) {
            case GroupPiece.Rows rows -> {
                for (GroupPiece.Feed feed : rows.form().feeds()) {
                    Column[] columns = new Column[feed.columns().size()];
                    for (int i = 0; i < columns.length; i++) {
                        columns[i] = rows.columns().get(feed.columns().get(i));
                    }
                    if (groups == null) {
                        accumulator(feed.state()).addToGroup(columns, 0, rows.rowCount());
                    } else if (rows.form().isStates()) {
                        accumulator(feed.state()).addStates(columns[0], groups, rows.rowCount(), size);
                    } else {
                        accumulator(feed.state()).add(columns, groups, rows.rowCount(), size);
                    }
                }
            }
            case GroupPiece.States others -> {
                for (int state = 0; state < states.length; state++) {
                    Accumulator other = others.states()[state];
                    if (other != null) {
                        accumulator(state).mergeAll(other, others.groups(), Objects.requireNonNull(groups),
                                others.rowCount(), size);
                    }
                }
            }
        }
    }

    private Accumulator accumulator(int state) {
        Accumulator accumulator = states[state];
        if (accumulator == null) {
            accumulator = groupBy.newAccumulator(state);
            states[state] = accumulator;
        }
        return accumulator;
    }

    /** The table cannot be used afterwards. */
    GroupPiece.States toPiece() {
        for (Accumulator accumulator : states) {
            if (accumulator != null) {
                accumulator.reserve(size);
            }
        }
        long[] hashes = groupBy.keepsHashes() ? index.hashes() : null;
        return new GroupPiece.States(groupBy.keyTypes(), keys(), hashes, states, ColumnShapes.sequence(size),
                stateBytes() / Math.max(1, size));
    }

    /** The table cannot be used afterwards. */
    List<Column> keys() {
        return Stream.of(index.keys()).map(key -> key.slice(0, size)).toList();
    }

    /** A row for each group. The table cannot be used afterwards. */
    GroupRows result() {
        return groupBy.result(keys(), states, size);
    }
}
