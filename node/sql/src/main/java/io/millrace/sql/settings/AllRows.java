package io.millrace.sql.settings;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The settings of a query whose answer decides what is stored, so that it must miss no row, whatever a profile says. */
public final class AllRows {
    /** For the end of the query. More settings may follow after a comma. */
    public static final String CLAUSE = " SETTINGS skip_unavailable_shards = 0, skip_unavailable_parts = 0,"
            + " fallback_to_stale_replicas_for_distributed_queries = 0, limit = 0, offset = 0, additional_table_filters = {}"
            + Stream.of(QuerySettings.READ_OVERFLOW_MODE, QuerySettings.READ_OVERFLOW_MODE_LEAF,
                    QuerySettings.TIMEOUT_OVERFLOW_MODE, QuerySettings.TIMEOUT_OVERFLOW_MODE_LEAF,
                    QuerySettings.RESULT_OVERFLOW_MODE, QuerySettings.SET_OVERFLOW_MODE,
                    QuerySettings.JOIN_OVERFLOW_MODE,
                    QuerySettings.GROUP_BY_OVERFLOW_MODE, QuerySettings.SORT_OVERFLOW_MODE,
                    QuerySettings.DISTINCT_OVERFLOW_MODE)
                    .map(mode -> ", " + mode.name() + " = 'throw'")
                    .collect(Collectors.joining());

    private AllRows() {}
}
