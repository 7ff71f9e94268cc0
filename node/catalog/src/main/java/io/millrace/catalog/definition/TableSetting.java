package io.millrace.catalog.definition;

import io.millrace.sql.settings.Settings;
import io.millrace.storage.merge.MergeSettings;
import java.util.Locale;
import java.util.Optional;

/**
 * The settings of a MergeTree table that take effect, each with its type, default and description. A table may have been stored
 * without a check of its settings and must still open, so their readers take more than the types allow.
 */
public enum TableSetting {
    ADD_IMPLICIT_SIGN_COLUMN_CONSTRAINT_FOR_COLLAPSING_ENGINE("Bool", "0",
            "The Collapsing engines accept only the default; it has no effect on other engines."),
    ALLOW_COALESCING_COLUMNS_IN_PARTITION_OR_ORDER_KEY("Bool", "0",
            "Allows key columns in the list of a CoalescingMergeTree. They keep their first value."),
    ALLOW_DIMENSIONS_OUTSIDE_SORTING_KEY("Bool", "0",
            "Allows columns of an AggregatingMergeTree that are neither in a key nor aggregate states."),
    ALLOW_EXPERIMENTAL_REPLACING_MERGE_WITH_CLEANUP("Bool", "0",
            "Lets merges of a ReplacingMergeTree remove deleted rows, as OPTIMIZE with FINAL CLEANUP does."),
    ALLOW_NULLABLE_KEY("Bool", "0", "Lets the sorting key have NULL, which comes last."),
    ALLOW_SUMMING_COLUMNS_IN_PARTITION_OR_ORDER_KEY("Bool", "0",
            "Allows key columns in the list of a SummingMergeTree. They are not summed."),
    ALLOW_TUPLE_ELEMENT_AGGREGATION("Bool", "0",
            "The Summing, Aggregating and Coalescing engines accept only the default; it has no effect on other engines."),
    ASYNC_INSERT("Bool", "0", "Gathers small inserts, unless the query sets async_insert."),
    DEDUPLICATE_MERGE_PROJECTION_MODE("String", "throw",
            "Projections where merges combine rows: throw refuses them, drop leaves them out of merged parts, rebuild and ignore keep them."),
    DISK("String", "", "The one disk of the table's parts, instead of a storage policy."),
    ENABLE_REPLACING_MERGE_WITH_CLEANUP_FOR_MIN_AGE_TO_FORCE_MERGE("Bool", "0",
            "A background merge of a whole, old partition of a ReplacingMergeTree removes deleted rows."),
    FORCE_SELECT_FINAL("Bool", "0", "Queries read the table with FINAL, unless they set final = 0."),
    LIGHTWEIGHT_MUTATION_PROJECTION_MODE("String", "throw",
            "DELETE FROM in a table with projections: throw refuses it, drop leaves them out of the new parts, rebuild keeps them."),
    MATERIALIZE_PROJECTIONS_ON_INSERT("Bool", "1", "With 0, parts get their projections only when they are merged."),
    MAX_BYTES_TO_MERGE_AT_MAX_SPACE_IN_POOL("UInt64", String.valueOf(MergeSettings.DEFAULT.maxResultBytes()),
            "Largest background merge; 0 turns them off."),
    MAX_PARTITIONS_TO_READ("Int64", "-1",
            "Table partitions a query may read, unless it has this setting itself; 0 or less is no limit."),
    MAX_PARTS_TO_MERGE_AT_ONCE("UInt64", String.valueOf(MergeSettings.DEFAULT.maxSourceCount()),
            "Most sources of a background merge; 0 is no limit."),
    MAX_PROJECTIONS("UInt64", "25", "Most projections of the table."),
    MERGE_WITH_RECOMPRESSION_TTL_TIMEOUT("Int64", "14400", "Seconds between two recompressions of a table partition."),
    MERGE_WITH_TTL_TIMEOUT("Int64", "14400", "Seconds between background rewrites of one partition for its TTL."),
    MIN_AGE_TO_FORCE_MERGE_ON_PARTITION_ONLY("Bool", "0",
            "Needed for background merges that remove deleted rows; it has no other effect."),
    MIN_AGE_TO_FORCE_MERGE_SECONDS("UInt64", "0", "Parts this old are merged even if their sizes differ a lot."),
    MIN_FREE_DISK_BYTES_TO_PERFORM_INSERT("UInt64", "0", "Inserts are refused when less of the disk is free."),
    MIN_FREE_DISK_RATIO_TO_PERFORM_INSERT("Float", "0", "Inserts are refused when less of the disk is free."),
    NON_REPLICATED_DEDUPLICATION_WINDOW("UInt64", "0", "How many inserted blocks are remembered."),
    PARTS_TO_DELAY_INSERT("UInt64", String.valueOf(MergeSettings.DEFAULT.partsToDelayInsert()),
            "Inserts into a partition with this many parts are delayed."),
    PARTS_TO_THROW_INSERT("UInt64", String.valueOf(MergeSettings.DEFAULT.partsToThrowInsert()),
            "Inserts into a partition with this many parts are refused."),
    REPLICATED_DEDUPLICATION_WINDOW("UInt64", "10000", "How many inserted blocks are remembered."),
    REPLICATED_DEDUPLICATION_WINDOW_SECONDS("UInt64", "3600",
            "How long an inserted block is remembered; applies only if the table sets it."),
    STORAGE_POLICY("String", "default", "The policy of storage_configuration that says where the parts may lie."),
    TTL_ONLY_DROP_PARTS("Bool", "0",
            "No part is rewritten only for its TTL; it is dropped when all its rows have expired.");

    private final String type;
    private final String defaultText;
    private final String description;

    TableSetting(String type, String defaultText, String description) {
        this.type = type;
        this.defaultText = defaultText;
        this.description = description;
    }

    /** As ClickHouse spells it. */
    public String settingName() {
        return name().toLowerCase(Locale.ROOT);
    }

    public String defaultText() {
        return defaultText;
    }

    /** Empty if the table does not set it. */
    public Optional<String> writtenIn(TableEntry table) {
        return Optional.ofNullable(Settings.texts(table.storage().settings()).get(settingName()));
    }

    public String textIn(TableEntry table) {
        return writtenIn(table).orElse(defaultText);
    }

    public boolean isOnIn(TableEntry table) {
        String text = textIn(table);
        return text.equals("1") || text.equals("true");
    }

    public double numberIn(TableEntry table) {
        return Double.parseDouble(textIn(table));
    }

    MergeTreeSettings.Known known() {
        return new MergeTreeSettings.Known(settingName(), type, defaultText, "honoured", description);
    }
}
