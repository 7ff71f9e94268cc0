package io.millrace.storage.part;

import io.millrace.values.column.Column;
import io.millrace.values.type.DataType;
import io.millrace.values.type.RowComparator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * The least and the greatest values of one column in a row of granules or parts, and those of ever larger groups of neighbours. A search
 * looks into a group only if the group's bounds may match. Immutable.
 */
public final class BoundsTree {
    /** The members of a group. */
    private static final int WIDTH = 16;

    /**
     * The bounds of some entries, as {@link GranuleStatistics} defines them.
     *
     * @param unknown the entries whose values may be any; their rows hold the type's default
     */
    public record Level(Column least, Column greatest, BitSet unknown) {
        public int count() {
            return least.rowCount();
        }

        /** @param entries ascending */
        public Level gather(int[] entries) {
            if (entries.length == count()) {
                return this;
            }
            BitSet gathered = new BitSet();
            for (int i = 0; i < entries.length && !unknown.isEmpty(); i++) {
                gathered.set(i, unknown.get(entries[i]));
            }
            return new Level(least.gather(entries, entries.length), greatest.gather(entries, entries.length), gathered);
        }
    }

    private final DataType type;
    private final List<Level> levels = new ArrayList<>();

    public BoundsTree(DataType type, Level entries) {
        this.type = type;
        levels.add(entries);
        while (levels.getLast().count() > WIDTH) {
            levels.add(grouped(type, levels.getLast(), WIDTH));
        }
    }

    public DataType type() {
        return type;
    }

    /** The same for all trees with as many entries. */
    public int height() {
        return levels.size();
    }

    /** Level 0 has the granules or parts, and each higher one the groups of the level below. */
    public Level level(int number) {
        return levels.get(number);
    }

    /** The entries of a level that these groups of the level above consist of. */
    public int[] members(int level, int[] groups) {
        int[] members = new int[groups.length * WIDTH];
        int count = 0;
        for (int group : groups) {
            for (int entry = group * WIDTH; entry < Math.min((group + 1) * WIDTH, level(level).count()); entry++) {
                members[count++] = entry;
            }
        }
        return Arrays.copyOf(members, count);
    }

    static Level grouped(DataType type, Level below, int width) {
        int count = Math.ceilDiv(below.count(), width);
        int[] least = new int[count];
        int[] greatest = new int[count];
        RowComparator lows = RowComparator.of(type, below.least(), below.least());
        RowComparator highs = RowComparator.of(type, below.greatest(), below.greatest());
        for (int entry = 0; entry < below.count(); entry++) {
            int group = entry / width;
            // Both bounds of an entry are NULL if it has no other value.
            boolean isFirst = entry % width == 0 || below.least().isNull(least[group]);
            if (isFirst || lows.compare(entry, least[group]) < 0) {
                least[group] = entry;
            }
            if (isFirst || (!below.greatest().isNull(entry) && highs.compare(entry, greatest[group]) > 0)) {
                greatest[group] = entry;
            }
        }
        BitSet unknown = new BitSet();
        below.unknown().stream().forEach(entry -> unknown.set(entry / width));
        return new Level(below.least().gather(least, count), below.greatest().gather(greatest, count), unknown);
    }
}
