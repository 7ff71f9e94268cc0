package io.millrace.clustertests.simulation;

import io.millrace.clustertests.history.RecordedView;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** What the operators of a world know about one of its tables, and about the view that feeds it. One thread. */
final class WorldTable {
    enum Kind {
        MERGE_TREE,
        /** A Kafka table that reads the world's topic. */
        INPUT,
        /** A Kafka table that writes to the topic of its name. */
        OUTPUT
    }

    /** Its name in the history. Only an input may have another one in SQL. */
    final String name;
    final String sqlName;
    final Kind kind;
    boolean hasDistributed;
    @Nullable
    WorldTable source;
    @Nullable
    RecordedView view;
    String viewName;
    /** Whether the view's first query fails on some messages. */
    boolean hasDeadLetters;
    /** An operator is changing it. Others may still read it, write to it, and create views of it. */
    boolean isTaken = true;
    /** False before the table exists, and once its name may mean another table on some node. */
    boolean isReadable;
    /** Whether new views may read it. */
    boolean takesViews;
    boolean isDropped;
    /** The ids that a TTL of the table may delete. A table that copies its definition gets that TTL too. */
    LongPredicate expiring = _ -> false;
    /** The checker needs these two to exclude each other. */
    boolean feedsJob;
    boolean isReprocessed;

    WorldTable(String name, String sqlName, Kind kind) {
        this.name = name;
        this.sqlName = sqlName;
        this.kind = kind;
        this.viewName = name + "_mv";
    }

    String distributedName() {
        return name + "_all";
    }

    /** The view's query in a certain version. */
    String query(long version) {
        return "SELECT id, toUInt64(" + version + ") AS n FROM " + source.sqlName + (hasDeadLetters
                ? (version == 1 ? " WHERE NOT throwIf(id % 4 = 0)" : "")
                        + " SETTINGS materialized_view_error_mode = 'dead_letter_queue'"
                : "");
    }

    static boolean becomesDeadLetter(long id) {
        return id % 4 == 0;
    }
}
