package io.millrace.sql.settings;

import io.millrace.sql.settings.KnownSetting.Effect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * The settings of a query that the code reads, each with its name, type, default and description. To add one, declare it here and
 * read it with {@link SettingValues#get}; if {@code clickhouse.tsv} lists it, remove it there. The settings of formats are in
 * {@link io.millrace.values.text.FormatSetting}.
 */
public final class QuerySettings {
    /** Filled while the constants below are made, so it stands first. */
    private static final List<KnownSetting> DECLARED = new ArrayList<>();

    // Limits of a statement

    public static final SettingKey<String> DISTINCT_OVERFLOW_MODE = oneOf("distinct_overflow_mode",
            "throw", List.of("throw", "break"),
            "When exceeding max_rows_in_distinct and max_bytes_in_distinct: fail, or return a partial"
                    + " result.");
    public static final SettingKey<String> GROUP_BY_OVERFLOW_MODE = oneOf("group_by_overflow_mode",
            "throw", List.of("throw", "break", "any"),
            "When exceeding max_rows_to_group_by: fail, return a partial result, or continue without new"
                    + " groups.");
    public static final SettingKey<String> JOIN_OVERFLOW_MODE = oneOf("join_overflow_mode",
            "throw", List.of("throw", "break"),
            "When exceeding max_rows_in_join and max_bytes_in_join: fail, or return a partial result.");
    public static final SettingKey<Long> LIMIT = unsigned("limit", 0,
            "Rows that a query returns, in addition to its own LIMIT; 0 is no limit.");
    public static final SettingKey<Long> MAX_BACKUP_BANDWIDTH = unsigned("max_backup_bandwidth", 0,
            "Bytes a second that one BACKUP copies, on all nodes together; 0 is no limit.");
    public static final SettingKey<Long> MAX_BLOCK_SIZE = positive("max_block_size", 65_409,
            "Rows of a block while reading.");
    public static final SettingKey<Long> MAX_BYTES_BEFORE_EXTERNAL_GROUP_BY = unsigned(
            "max_bytes_before_external_group_by", 0,
            "Bytes that one GROUP BY or DISTINCT keeps in memory before it spills to disk; 0 leaves it to the ratio.");
    public static final SettingKey<Long> MAX_BYTES_BEFORE_EXTERNAL_JOIN = unsigned("max_bytes_before_external_join", 0,
            "Bytes that one JOIN keeps in memory before it spills to disk; 0 leaves it to the ratio.");
    public static final SettingKey<Long> MAX_BYTES_BEFORE_EXTERNAL_SORT = unsigned("max_bytes_before_external_sort", 0,
            "Bytes that one ORDER BY or window keeps in memory before it spills to disk; 0 leaves it to the ratio.");
    public static final SettingKey<Long> MAX_BYTES_IN_DISTINCT = unsigned("max_bytes_in_distinct", 0,
            "Bytes a query may hold for DISTINCT; 0 is no limit.");
    public static final SettingKey<Long> MAX_BYTES_IN_JOIN = unsigned("max_bytes_in_join", 0,
            "Bytes a query may keep of the right side of a JOIN; 0 is no limit.");
    public static final SettingKey<Long> MAX_BYTES_IN_SET = unsigned("max_bytes_in_set", 0,
            "Bytes a query may take from an IN subquery; 0 is no limit.");
    public static final SettingKey<Double> MAX_BYTES_RATIO_BEFORE_EXTERNAL_GROUP_BY = real(
            "max_bytes_ratio_before_external_group_by", "0.5",
            "The part of the available memory that one GROUP BY or DISTINCT keeps before it spills to disk; 0 leaves it to the bytes.");
    public static final SettingKey<Double> MAX_BYTES_RATIO_BEFORE_EXTERNAL_JOIN = real(
            "max_bytes_ratio_before_external_join", "0.5",
            "The part of the available memory that one JOIN keeps before it spills to disk; 0 leaves it to the bytes.");
    public static final SettingKey<Double> MAX_BYTES_RATIO_BEFORE_EXTERNAL_SORT = real(
            "max_bytes_ratio_before_external_sort", "0.5",
            "The part of the available memory that one ORDER BY or window keeps before it spills to disk; 0 leaves it to the bytes.");
    public static final SettingKey<Long> MAX_BYTES_TO_READ = unsigned("max_bytes_to_read", 0,
            "Bytes a query may read; 0 is no limit.");
    public static final SettingKey<Long> MAX_BYTES_TO_SORT = unsigned("max_bytes_to_sort", 0,
            "Bytes a query may keep for ORDER BY; 0 is no limit.");
    public static final SettingKey<Duration> MAX_EXECUTION_TIME = seconds("max_execution_time", 0,
            "Seconds a query may run; 0 is no limit.");
    public static final SettingKey<Long> MAX_MEMORY_USAGE = unsigned("max_memory_usage", 0,
            "Bytes of memory a query may use; 0 is as much as the node has for all queries.");
    public static final SettingKey<Long> MAX_MEMORY_USAGE_FOR_USER = unsigned("max_memory_usage_for_user", 0,
            "Bytes of memory that all queries of the user on this node may use; 0 is no limit.");
    public static final SettingKey<Long> MAX_QUERY_SIZE = unsigned("max_query_size", 262_144,
            "Bytes of a statement that are parsed.");
    public static final SettingKey<Long> MAX_RECURSIVE_CTE_EVALUATION_DEPTH = unsigned(
            "max_recursive_cte_evaluation_depth", 1000, "Steps that a recursive WITH may take.");
    public static final SettingKey<Long> MAX_RESULT_BYTES = unsigned("max_result_bytes", 0,
            "Bytes a query may return; 0 is no limit.");
    public static final SettingKey<Long> MAX_RESULT_ROWS = unsigned("max_result_rows", 0,
            "Rows a query may return; 0 is no limit.");
    public static final SettingKey<Long> MAX_ROWS_IN_DISTINCT = unsigned("max_rows_in_distinct", 0,
            "Rows a query may hold for DISTINCT; 0 is no limit.");
    public static final SettingKey<Long> MAX_ROWS_IN_JOIN = unsigned("max_rows_in_join", 0,
            "Rows a query may keep of the right side of a JOIN; 0 is no limit.");
    public static final SettingKey<Long> MAX_ROWS_IN_SET = unsigned("max_rows_in_set", 0,
            "Rows a query may take from an IN subquery; 0 is no limit.");
    public static final SettingKey<Long> MAX_ROWS_TO_GROUP_BY = unsigned("max_rows_to_group_by", 0,
            "Groups a query may create; 0 is no limit.");
    public static final SettingKey<Long> MAX_ROWS_TO_READ = unsigned("max_rows_to_read", 0,
            "Rows a query may read; 0 is no limit.");
    public static final SettingKey<Long> MAX_ROWS_TO_SORT = unsigned("max_rows_to_sort", 0,
            "Rows a query may keep for ORDER BY; 0 is no limit.");
    public static final SettingKey<Long> MAX_TEMPORARY_DATA_ON_DISK_SIZE_FOR_QUERY = unsigned(
            "max_temporary_data_on_disk_size_for_query", 0,
            "Bytes a query may have in temporary files; 0 is no limit.");
    public static final SettingKey<Long> MAX_TEMPORARY_DATA_ON_DISK_SIZE_FOR_USER = unsigned(
            "max_temporary_data_on_disk_size_for_user", 0,
            "Bytes that all queries of the user on this node may have in temporary files; 0 is no limit.");
    public static final SettingKey<OptionalLong> MAX_THREADS = auto("max_threads", "auto",
            "The most threads that work for a query; auto is one for each core. Results are the same with any number.");
    public static final SettingKey<Long> OFFSET = unsigned("offset", 0,
            "Rows that a query leaves out at the beginning of its answer.");
    public static final SettingKey<String> READ_OVERFLOW_MODE = oneOf("read_overflow_mode",
            "throw", List.of("throw", "break"),
            "When exceeding max_rows_to_read and max_bytes_to_read: fail, or return a partial result.");
    public static final SettingKey<Boolean> ALLOW_DDL = bool("allow_ddl", true,
            "0: reject statements that create, alter or drop databases, tables and functions. It cannot be switched on again.");
    public static final SettingKey<String> PROFILE = text("profile", "",
            "A settings profile whose settings the session or the statement takes.");
    public static final SettingKey<Long> READONLY = unsigned("readonly", 0, "1 or 2: reject all writes.");
    public static final SettingKey<String> RESULT_OVERFLOW_MODE = oneOf("result_overflow_mode",
            "throw", List.of("throw", "break"),
            "When exceeding max_result_rows and max_result_bytes: fail, or return a partial result.");
    public static final SettingKey<String> SET_OVERFLOW_MODE = oneOf("set_overflow_mode",
            "throw", List.of("throw", "break"),
            "When exceeding max_rows_in_set and max_bytes_in_set: fail, or return a partial result.");
    public static final SettingKey<String> SORT_OVERFLOW_MODE = oneOf("sort_overflow_mode",
            "throw", List.of("throw", "break"),
            "When exceeding max_rows_to_sort and max_bytes_to_sort: fail, or return a partial result.");
    public static final SettingKey<String> TIMEOUT_OVERFLOW_MODE = oneOf("timeout_overflow_mode",
            "throw", List.of("throw", "break"),
            "When exceeding max_execution_time: fail, or return a partial result.");
    public static final SettingKey<Boolean> USE_CONCURRENCY_CONTROL = bool("use_concurrency_control", true,
            "A query slows down while busy Kafka consumers need the cores.");

    // Guards, which hold only for what clients send: read them from QueryContext.guards

    public static final SettingKey<Boolean> FORCE_INDEX_BY_DATE = bool("force_index_by_date", false,
            "A query fails unless it restricts the partition key of each partitioned table.");
    public static final SettingKey<Boolean> FORCE_PRIMARY_KEY = bool("force_primary_key", false,
            "A query fails unless it restricts the primary key of each MergeTree table.");
    public static final SettingKey<Long> MAX_ANALYZE_DEPTH = unsigned("max_analyze_depth", 0,
            "Levels of an expression with its aliases and subqueries written out; 0 is no limit.");
    public static final SettingKey<Long> MAX_AST_DEPTH = unsigned("max_ast_depth", 0,
            "Levels of a statement's syntax tree; 0 is as many as the parser takes.");
    public static final SettingKey<Long> MAX_AST_ELEMENTS = unsigned("max_ast_elements", 0,
            "Nodes of a statement's syntax tree; 0 is no limit.");
    public static final SettingKey<Long> MAX_BYTES_TO_READ_LEAF = unsigned("max_bytes_to_read_leaf", 0,
            "As max_bytes_to_read, for each shard by itself.");
    public static final SettingKey<Long> MAX_COLUMNS_TO_READ = unsigned("max_columns_to_read", 0,
            "Columns a query may read from one table; 0 is no limit.");
    public static final SettingKey<Long> MAX_CONCURRENT_QUERIES_FOR_ALL_USERS = unsigned(
            "max_concurrent_queries_for_all_users", 0,
            "A statement other than KILL fails if the node runs this many already; 0 is no limit.");
    public static final SettingKey<Long> MAX_CONCURRENT_QUERIES_FOR_USER = unsigned("max_concurrent_queries_for_user",
            0,
            "A statement fails if the node runs this many of its user already; 0 is no limit.");
    public static final SettingKey<Long> MAX_SESSIONS_FOR_USER = unsigned("max_sessions_for_user", 0,
            "Native connections and running HTTP requests of one user on a node; 0 is no limit. Only the profile's value counts.");
    public static final SettingKey<Duration> MAX_ESTIMATED_EXECUTION_TIME = seconds("max_estimated_execution_time", 0,
            "Seconds that a query may need for its scans, judged by its speed so far; 0 is no limit.");
    public static final SettingKey<Duration> MAX_EXECUTION_TIME_LEAF = seconds("max_execution_time_leaf", 0,
            "Seconds after which a query may read no more; 0 is no limit.");
    public static final SettingKey<Long> MAX_EXPANDED_AST_ELEMENTS = unsigned("max_expanded_ast_elements", 0,
            "Parts of a query's expressions with aliases and views written out; 0 is no limit.");
    public static final SettingKey<Long> MAX_PARSER_DEPTH = unsigned("max_parser_depth", 0,
            "As max_ast_depth, with another error code.");
    public static final SettingKey<Long> MAX_PARTITIONS_TO_READ = signed("max_partitions_to_read", -1,
            "Table partitions a query may read from one table; 0 or less is no limit.");
    public static final SettingKey<Long> MAX_ROWS_TO_READ_LEAF = unsigned("max_rows_to_read_leaf", 0,
            "As max_rows_to_read, for each shard by itself.");
    public static final SettingKey<Long> MAX_SUBQUERY_DEPTH = unsigned("max_subquery_depth", 100,
            "Levels of subqueries and views. More than 100 are never possible.");
    public static final SettingKey<Long> MAX_TEMPORARY_COLUMNS = unsigned("max_temporary_columns", 0,
            "Columns, constants and intermediate results in one step of a query; 0 is no limit.");
    public static final SettingKey<Long> MAX_TEMPORARY_NON_CONST_COLUMNS = unsigned("max_temporary_non_const_columns",
            0, "As max_temporary_columns, without the constants.");
    public static final SettingKey<Long> MIN_EXECUTION_SPEED = unsigned("min_execution_speed", 0,
            "A query fails if it reads fewer rows per second.");
    public static final SettingKey<Long> MIN_EXECUTION_SPEED_BYTES = unsigned("min_execution_speed_bytes", 0,
            "A query fails if it reads fewer bytes per second.");
    public static final SettingKey<String> READ_OVERFLOW_MODE_LEAF = throwOrBreak("read_overflow_mode_leaf",
            "With break, exceeding max_rows_to_read_leaf or max_bytes_to_read_leaf returns a partial result.");
    public static final SettingKey<Duration> TIMEOUT_BEFORE_CHECKING_EXECUTION_SPEED = seconds(
            "timeout_before_checking_execution_speed", 10,
            "Seconds after which min_execution_speed, its twin for bytes and max_estimated_execution_time apply.");
    public static final SettingKey<String> TIMEOUT_OVERFLOW_MODE_LEAF = throwOrBreak("timeout_overflow_mode_leaf",
            "With break, exceeding max_execution_time_leaf returns a partial result.");

    // SELECT, DESCRIBE and CHECK

    public static final SettingKey<String> ADDITIONAL_TABLE_FILTERS = word("additional_table_filters", "{}", "Map",
            "A condition for each table that a query reads: {'table': 'condition'}.");
    public static final SettingKey<Boolean> APPLY_MUTATIONS_ON_FLY = bool("apply_mutations_on_fly", false,
            "Queries apply all unfinished mutations while they read.");
    public static final SettingKey<Boolean> APPLY_PREWHERE_AFTER_FINAL = bool("apply_prewhere_after_final", false,
            "PREWHERE filters after FINAL. With 0, it may use only columns and expressions of the sorting key.");
    public static final SettingKey<Boolean> CHECK_QUERY_SINGLE_VALUE_RESULT = bool("check_query_single_value_result",
            false, "CHECK TABLE gives one row for the whole table.");
    public static final SettingKey<Boolean> DEFER_PARTITION_PRUNING_AFTER_FINAL = bool(
            "defer_partition_pruning_after_final", true, "FINAL rejects 0 where it could change the result.");
    public static final SettingKey<Boolean> DESCRIBE_INCLUDE_SUBCOLUMNS = bool("describe_include_subcolumns", false,
            "Add is_subcolumn to DESCRIBE.");
    public static final SettingKey<Boolean> DO_NOT_MERGE_ACROSS_PARTITIONS_SELECT_FINAL = bool(
            "do_not_merge_across_partitions_select_final", false,
            "FINAL combines rows only within each table partition.");
    public static final SettingKey<String> EXCEPT_DEFAULT_MODE = oneOf("except_default_mode",
            "ALL", List.of("", "ALL", "DISTINCT"), "What a bare EXCEPT means.");
    public static final SettingKey<Boolean> EXTREMES = bool("extremes", false,
            "Also return minima and maxima of the result.");
    public static final SettingKey<Boolean> FINAL = bool("final", false,
            "Reads every table that supports FINAL with FINAL.");
    public static final SettingKey<String> FORCE_DATA_SKIPPING_INDICES = text("force_data_skipping_indices", "",
            "A query fails unless it uses each of these skip indexes.");
    public static final SettingKey<Long> GROUP_BY_TWO_LEVEL_THRESHOLD = unsigned("group_by_two_level_threshold",
            100_000,
            "Groups from which on GROUP BY and DISTINCT work by partitions; 0 keeps one table, in memory and on one thread.");
    public static final SettingKey<Boolean> GROUP_BY_USE_NULLS = bool("group_by_use_nulls", false,
            "ROLLUP, CUBE and GROUPING SETS give NULL for the keys that they leave out.");
    public static final SettingKey<String> IGNORE_DATA_SKIPPING_INDICES = text("ignore_data_skipping_indices", "",
            "Skip indexes that a query does not use.");
    public static final SettingKey<String> INTERSECT_DEFAULT_MODE = oneOf("intersect_default_mode",
            "ALL", List.of("", "ALL", "DISTINCT"), "What a bare INTERSECT means.");
    public static final SettingKey<String> JOIN_DEFAULT_STRICTNESS = oneOf("join_default_strictness",
            "ALL", List.of("ALL", "ANY"), "What a JOIN without ALL or ANY means.");
    public static final SettingKey<Boolean> JOIN_USE_NULLS = bool("join_use_nulls", false,
            "Fill absent sides of outer joins with NULL.");
    public static final SettingKey<Long> SELECT_SEQUENTIAL_CONSISTENCY = unsigned("select_sequential_consistency", 0,
            "Read only if this replica has all acknowledged quorum inserts.");
    public static final SettingKey<String> TOTALS_MODE = oneOf("totals_mode",
            "after_having_exclusive", List.of("after_having_exclusive", "before_having"),
            "With before_having, WITH TOTALS also counts the groups that HAVING drops.");
    public static final SettingKey<String> UNION_DEFAULT_MODE = oneOf("union_default_mode",
            "", List.of("", "ALL", "DISTINCT"), "What a bare UNION means.");
    public static final SettingKey<Boolean> USE_SKIP_INDEXES = bool("use_skip_indexes", true,
            "Scans use skip indexes.");
    public static final SettingKey<Boolean> USE_SKIP_INDEXES_IF_FINAL = bool("use_skip_indexes_if_final", true,
            "Scans with FINAL use skip indexes, where that cannot change the result.");
    public static final SettingKey<Boolean> USE_WITH_FILL_BY_SORTING_PREFIX = bool("use_with_fill_by_sorting_prefix",
            true, "WITH FILL fills each value of the ORDER BY keys before it separately.");

    // Reading from shards

    public static final SettingKey<Long> DISTRIBUTED_GROUP_BY_NO_MERGE = unsigned("distributed_group_by_no_merge", 0,
            "Give the answer of each shard, one after the other. With 2, ORDER BY and LIMIT apply to all of them.");
    public static final SettingKey<String> DISTRIBUTED_PRODUCT_MODE = word("distributed_product_mode", "deny",
            "DistributedProductMode",
            "With local, a Distributed table after JOIN or IN means each shard's own rows; otherwise all rows.");
    public static final SettingKey<Long> DISTRIBUTED_PUSH_DOWN_LIMIT = unsigned("distributed_push_down_limit", 1,
            "Each shard sends no more rows than LIMIT needs.");
    public static final SettingKey<Boolean> FALLBACK_TO_STALE_REPLICAS_FOR_DISTRIBUTED_QUERIES = bool(
            "fallback_to_stale_replicas_for_distributed_queries", true,
            "If no replica of a shard has all rows, answer with a notice instead of failing.");
    public static final SettingKey<Long> FORCE_OPTIMIZE_SKIP_UNUSED_SHARDS = unsigned(
            "force_optimize_skip_unused_shards", 0,
            "Fail if the key cannot choose the shards: 1 for tables with a sharding key, 2 for all.");
    public static final SettingKey<String> LOAD_BALANCING = word("load_balancing", "random", "LoadBalancing",
            "Which of a shard's equally healthy replicas is asked first.");
    public static final SettingKey<Long> LOAD_BALANCING_FIRST_OFFSET = unsigned("load_balancing_first_offset", 0,
            "The replica that first_or_random prefers, counted from 0.");
    public static final SettingKey<Long> MAX_DISTRIBUTED_DEPTH = unsigned("max_distributed_depth", 5,
            "How often a query may be passed on from node to node.");
    public static final SettingKey<Long> MAX_REPLICA_DELAY_FOR_DISTRIBUTED_QUERIES = unsigned(
            "max_replica_delay_for_distributed_queries", 300,
            "Seconds that a replica may have lacked a part and still be waited for; 0 is no limit.");
    public static final SettingKey<Long> MAX_SKIP_UNAVAILABLE_SHARDS_NUM = unsigned("max_skip_unavailable_shards_num",
            0, "Shards that skip_unavailable_shards may leave out; 0 is no limit.");
    public static final SettingKey<Double> MAX_SKIP_UNAVAILABLE_SHARDS_RATIO = real(
            "max_skip_unavailable_shards_ratio", "0",
            "The part of all shards that skip_unavailable_shards may leave out; 0 is no limit.");
    public static final SettingKey<Boolean> OPTIMIZE_DISTRIBUTED_GROUP_BY_SHARDING_KEY = bool(
            "optimize_distributed_group_by_sharding_key", true,
            "With optimize_skip_unused_shards, groups of the sharding key are finished on their shards.");
    public static final SettingKey<Boolean> OPTIMIZE_SKIP_UNUSED_SHARDS = bool("optimize_skip_unused_shards", false,
            "Ask only the shards that have the values to which WHERE binds the sharding key.");
    public static final SettingKey<Long> OPTIMIZE_SKIP_UNUSED_SHARDS_LIMIT = unsigned(
            "optimize_skip_unused_shards_limit", 1000, "With more values of the sharding key, all shards are asked.");
    public static final SettingKey<Boolean> PREFER_GLOBAL_IN_AND_JOIN = bool("prefer_global_in_and_join", false,
            "Every JOIN and IN after a Distributed table is GLOBAL.");
    public static final SettingKey<Boolean> PREFER_LOCALHOST_REPLICA = bool("prefer_localhost_replica", true,
            "Read the node's own shard on the node itself.");
    public static final SettingKey<Boolean> SKIP_UNAVAILABLE_PARTS = bool("skip_unavailable_parts", false,
            "If a part is damaged or lost, leave it out with a notice instead of failing.");
    public static final SettingKey<Boolean> SKIP_UNAVAILABLE_SHARDS = bool("skip_unavailable_shards", false,
            "If no replica of a shard answers, leave the shard out with a notice instead of failing.");

    // The rules that rewrite plans

    public static final SettingKey<Boolean> OPTIMIZE_ARITHMETIC_OPERATIONS_IN_AGGREGATE_FUNCTIONS = bool(
            "optimize_arithmetic_operations_in_aggregate_functions", true,
            "sum(x + 1) of integers is computed from sum(x) and count(x).");
    public static final SettingKey<Boolean> OPTIMIZE_TRIVIAL_GROUP_BY_LIMIT_QUERY = bool(
            "optimize_trivial_group_by_limit_query", true,
            "GROUP BY with LIMIT, and without ORDER BY and HAVING, keeps only the first groups.");
    public static final SettingKey<Boolean> OPTIMIZE_FUNCTIONS_TO_SUBCOLUMNS = bool("optimize_functions_to_subcolumns",
            true, "A query for some paths of a JSON column reads only these paths.");
    public static final SettingKey<Boolean> OPTIMIZE_GROUP_BY_FUNCTION_KEYS = bool("optimize_group_by_function_keys",
            true,
            "Keys of GROUP BY that follow from other keys are computed after grouping.");
    public static final SettingKey<Boolean> OPTIMIZE_MOVE_TO_PREWHERE = bool("optimize_move_to_prewhere", true,
            "The conditions of a filter are tried in the order of their cost.");
    public static final SettingKey<Boolean> USE_QUERY_CONDITION_CACHE = bool("use_query_condition_cache", true,
            "Parts remember in which granules a filter found no row, and later queries skip those.");
    public static final SettingKey<Boolean> OPTIMIZE_READ_IN_ORDER = bool("optimize_read_in_order", true,
            "ORDER BY the first columns of the sorting key merges the parts instead of sorting them.");
    public static final SettingKey<Boolean> OPTIMIZE_TRIVIAL_COUNT_QUERY = bool("optimize_trivial_count_query", true,
            "count() of a whole table reads no rows.");
    public static final SettingKey<Boolean> OPTIMIZE_USE_IMPLICIT_PROJECTIONS = bool(
            "optimize_use_implicit_projections", true,
            "min and max of a whole table come from the ranges of its granules.");
    public static final SettingKey<Boolean> OPTIMIZE_USE_PROJECTIONS = bool("optimize_use_projections", true,
            "A query reads a projection of its table if that has fewer rows to read.");
    public static final SettingKey<Boolean> FORCE_OPTIMIZE_PROJECTION = bool("force_optimize_projection", false,
            "A query that reads parts uses a projection whatever it costs, and fails if it cannot.");
    public static final SettingKey<String> FORCE_OPTIMIZE_PROJECTION_NAME = text("force_optimize_projection_name", "",
            "A query that reads parts fails unless it uses the projection of this name.");
    public static final SettingKey<String> PREFERRED_OPTIMIZE_PROJECTION_NAME = text(
            "preferred_optimize_projection_name", "",
            "Of several projections that fit a query, the one of this name is taken.");
    public static final SettingKey<Boolean> QUERY_PLAN_ENABLE_OPTIMIZATIONS = bool("query_plan_enable_optimizations",
            true,
            "Rules rewrite the plan of a query; 0 switches all of them off.");
    public static final SettingKey<Boolean> QUERY_PLAN_EXECUTE_FUNCTIONS_AFTER_SORTING = bool(
            "query_plan_execute_functions_after_sorting", true,
            "With ORDER BY and LIMIT, other columns are computed only for the rows that remain.");
    public static final SettingKey<Boolean> QUERY_PLAN_FILTER_PUSH_DOWN = bool("query_plan_filter_push_down", true,
            "Filters move into subqueries, views and joins, and reach the indexes of their tables.");
    public static final SettingKey<Boolean> QUERY_PLAN_MERGE_EXPRESSIONS = bool("query_plan_merge_expressions", true,
            "Adjacent steps that compute expressions become one.");
    public static final SettingKey<Boolean> QUERY_PLAN_PUSH_DOWN_LIMIT = bool("query_plan_push_down_limit", true,
            "LIMIT reaches the sorts of subqueries and views.");
    public static final SettingKey<Boolean> QUERY_PLAN_REMOVE_UNUSED_COLUMNS = bool("query_plan_remove_unused_columns",
            true,
            "Columns of subqueries and views that nothing uses are not read or computed.");
    /** True also for auto. */
    public static final SettingKey<Boolean> QUERY_PLAN_JOIN_SWAP_TABLE = declare("query_plan_join_swap_table",
            new SettingType.Text("BoolAuto"), "auto",
            "A join holds its left side instead of its right: auto if that is far smaller, 1 if it is smaller at all, 0 never.",
            text -> !text.equals("0") && !text.equalsIgnoreCase("false"));

    // Functions and types

    public static final SettingKey<Boolean> ALLOW_DEPRECATED_ERROR_PRONE_WINDOW_FUNCTIONS = bool(
            "allow_deprecated_error_prone_window_functions", false,
            "Allows runningDifference and neighbor, which see one block at a time.");
    public static final SettingKey<Boolean> CAST_IPV4_IPV6_DEFAULT_ON_CONVERSION_ERROR = bool(
            "cast_ipv4_ipv6_default_on_conversion_error", false,
            "A cast turns a text that is not an IP address into the zero address.");
    public static final SettingKey<Boolean> CAST_KEEP_NULLABLE = bool("cast_keep_nullable", false,
            "A cast of a Nullable, Dynamic or Variant value gives a Nullable type.");
    public static final SettingKey<Boolean> DYNAMIC_THROW_ON_TYPE_MISMATCH = bool("dynamic_throw_on_type_mismatch",
            true, "With 0, a function gives NULL for a Dynamic value of a type that it does not take.");
    public static final SettingKey<Boolean> ENABLE_NAMED_COLUMNS_IN_FUNCTION_TUPLE = bool(
            "enable_named_columns_in_function_tuple", false,
            "Name the elements of tuple() after their aliases and columns.");
    public static final SettingKey<Long> EXTRACT_KEY_VALUE_PAIRS_MAX_PAIRS_PER_ROW = unsigned(
            "extract_key_value_pairs_max_pairs_per_row", 1000,
            "The most pairs that extractKeyValuePairs may find in a row; 0 is no limit.");
    public static final SettingKey<Boolean> FUNCTION_JSON_VALUE_RETURN_TYPE_ALLOW_NULLABLE = bool(
            "function_json_value_return_type_allow_nullable", false, "JSON_VALUE gives NULL if it finds no value.");
    public static final SettingKey<Boolean> FUNCTION_JSON_VALUE_RETURN_TYPE_ALLOW_COMPLEX = bool(
            "function_json_value_return_type_allow_complex", false, "JSON_VALUE also gives objects and arrays.");
    public static final SettingKey<Boolean> PRINT_PRETTY_TYPE_NAMES = bool("print_pretty_type_names", true,
            "Show each element of a named tuple type on its own line.");
    public static final SettingKey<Boolean> USE_LEGACY_TO_TIME = bool("use_legacy_to_time", true,
            "toTime of a date or DateTime means toTimeWithFixedDate, and not the conversion to Time.");
    public static final SettingKey<Boolean> USE_VARIANT_AS_COMMON_TYPE = bool("use_variant_as_common_type", true,
            "Values without a common type make a Variant in if, multiIf, coalesce, array and map.");
    public static final SettingKey<Boolean> VARIANT_THROW_ON_TYPE_MISMATCH = bool("variant_throw_on_type_mismatch",
            true, "With 0, a function gives NULL for a Variant value of a type that it does not take.");

    // INSERT

    public static final SettingKey<Boolean> DEDUPLICATE_BLOCKS_IN_DEPENDENT_MATERIALIZED_VIEWS = bool(
            "deduplicate_blocks_in_dependent_materialized_views", true,
            "Deduplicate in targets of views by the source block.");
    public static final SettingKey<String> DEDUPLICATE_INSERT = oneOf("deduplicate_insert",
            "enable", List.of("backward_compatible_choice", "enable", "disable"),
            "With disable, INSERT blocks are not deduplicated.");
    public static final SettingKey<String> EXACTLY_ONCE = oneOf("exactly_once", "default", List.of("default", "strict"),
            "With strict, whatever could lose, double or leave out rows is refused, and blocks need a majority of replicas.");
    public static final SettingKey<Boolean> INSERT_DEDUPLICATE = bool("insert_deduplicate", true,
            "Deduplicate INSERT blocks into Replicated tables by their content.");
    public static final SettingKey<String> INSERT_DEDUPLICATION_TOKEN = text("insert_deduplication_token", "",
            "Deduplicate INSERT blocks by this name instead of their content.");
    public static final SettingKey<Boolean> INSERT_NULL_AS_DEFAULT = bool("insert_null_as_default", true,
            "NULL of an INSERT SELECT for a column that is not Nullable becomes its default.");
    public static final SettingKey<OptionalLong> INSERT_QUORUM = auto("insert_quorum", "0",
            "Replicas that must hold the rows before INSERT returns.");
    public static final SettingKey<Boolean> INSERT_QUORUM_PARALLEL = bool("insert_quorum_parallel", true,
            "With 0, a table takes one quorum INSERT at a time.");
    public static final SettingKey<Duration> INSERT_QUORUM_TIMEOUT = millis("insert_quorum_timeout", 600_000,
            "How long INSERT waits for its quorum.");
    public static final SettingKey<Boolean> INSERT_DISTRIBUTED_ONE_RANDOM_SHARD = bool(
            "insert_distributed_one_random_shard", false,
            "A Distributed table without a sharding key writes each block to a random shard.");
    public static final SettingKey<Long> INSERT_SHARD_ID = unsigned("insert_shard_id", 0,
            "The number of the shard that gets all rows inserted into a Distributed table; 0 goes by the key.");
    public static final SettingKey<Boolean> ENGINE_FILE_TRUNCATE_ON_INSERT = bool("engine_file_truncate_on_insert",
            false, "An INSERT into a file replaces it.");
    public static final SettingKey<Boolean> ENGINE_FILE_ALLOW_CREATE_MULTIPLE_FILES = bool(
            "engine_file_allow_create_multiple_files", false,
            "An INSERT that cannot append to a file writes another, with a number in its name.");
    public static final SettingKey<Boolean> ENGINE_FILE_EMPTY_IF_NOT_EXISTS = bool("engine_file_empty_if_not_exists",
            false, "A missing file has no rows, instead of being an error.");
    public static final SettingKey<Boolean> ENGINE_FILE_SKIP_EMPTY_FILES = bool("engine_file_skip_empty_files", false,
            "An empty Parquet, ORC or Arrow file has no rows, instead of being an error.");
    public static final SettingKey<String> S3_URI_STYLE = word("s3_uri_style", "auto", "S3UriStyle",
            "Where the URL of s3() or of a backup has its bucket: path, virtual_hosted, or auto to tell by the host.");
    public static final SettingKey<Long> S3_STRICT_UPLOAD_PART_SIZE = unsigned("s3_strict_upload_part_size", 0,
            "Bytes of each piece but the last that an INSERT into s3() uploads; 0 lets them grow in a very large object.");
    public static final SettingKey<Boolean> S3_CHECK_OBJECTS_AFTER_UPLOAD = bool("s3_check_objects_after_upload", false,
            "An INSERT into s3() looks up each object that it has written, and compares its size.");
    public static final SettingKey<Boolean> S3_VALIDATE_ETAG_ON_READ = bool("s3_validate_etag_on_read", true,
            "An object that changes while s3() reads it fails the query. With 0, the rows may mix its versions.");
    public static final SettingKey<Boolean> S3_TRUNCATE_ON_INSERT = bool("s3_truncate_on_insert", false,
            "An INSERT into s3() replaces an object that exists.");
    public static final SettingKey<Boolean> S3_CREATE_NEW_FILE_ON_INSERT = bool("s3_create_new_file_on_insert", false,
            "An INSERT into s3() whose object exists writes another, with a number in its name.");
    public static final SettingKey<Boolean> S3_THROW_ON_ZERO_FILES_MATCH = bool("s3_throw_on_zero_files_match", false,
            "It is an error if the wildcards of s3() match no object.");
    public static final SettingKey<Boolean> S3_IGNORE_FILE_DOESNT_EXIST = bool("s3_ignore_file_doesnt_exist", false,
            "An object that s3() names, and that does not exist, has no rows instead of being an error.");
    public static final SettingKey<Boolean> S3_SKIP_EMPTY_FILES = bool("s3_skip_empty_files", true,
            "An empty Parquet, ORC or Arrow object has no rows, instead of being an error.");
    public static final SettingKey<Long> USE_STRUCTURE_FROM_INSERTION_TABLE_IN_TABLE_FUNCTIONS = unsigned(
            "use_structure_from_insertion_table_in_table_functions", 2,
            "Unless it is 0, INSERT … SELECT * FROM file(), s3() or format() reads the data with the columns of the table.");
    public static final SettingKey<Boolean> KEEPER_MAP_STRICT_MODE = bool("keeper_map_strict_mode", false,
            "An INSERT into a KeeperMap table fails if a key exists.");
    public static final SettingKey<Boolean> LOAD_AGAIN = bool("load_again", false,
            "FORMAT Lenient: add the rows even if the same content was loaded before.");
    public static final SettingKey<Boolean> LOAD_DRY_RUN = bool("load_dry_run", false,
            "FORMAT Lenient: tell what the file is, and write nothing. The table need not exist.");
    public static final SettingKey<String> LOAD_FILE_NAME = text("load_file_name", "",
            "FORMAT Lenient: the file's name, for formats and compressions that only its ending tells.");
    public static final SettingKey<String> LOAD_FORMAT = text("load_format", "",
            "FORMAT Lenient: read the file strictly in this format, such as MsgPack or TSKV.");
    public static final SettingKey<String> LOAD_ENCODING = text("load_encoding", "",
            "FORMAT Lenient: the encoding of a text without a byte order mark, such as windows-1251.");
    public static final SettingKey<String> LOAD_SEPARATOR = text("load_separator", "",
            "FORMAT Lenient: a character, or comma, semicolon, tab, pipe, space or none.");
    public static final SettingKey<String> LOAD_QUOTE = oneOf("load_quote", "auto",
            List.of("auto", "double", "single", "none"),
            "FORMAT Lenient: the quotes around cells: double, single or none.");
    public static final SettingKey<String> LOAD_ESCAPES = oneOf("load_escapes", "auto",
            List.of("auto", "backslash", "none"),
            "FORMAT Lenient: backslash if a backslash begins an escape, else none.");
    public static final SettingKey<OptionalLong> LOAD_SKIP_LINES = auto("load_skip_lines", "auto",
            "FORMAT Lenient: the number of lines above the header, or above the first row.");
    public static final SettingKey<String> LOAD_HEADER = oneOf("load_header", "auto", List.of("auto", "yes", "no"),
            "FORMAT Lenient: whether a line names the columns.");
    public static final SettingKey<String> LOAD_LAST_ROW = oneOf("load_last_row", "auto",
            List.of("auto", "skip", "keep"),
            "FORMAT Lenient: skip if the last row is a footer or totals, keep if it is data.");
    public static final SettingKey<String> LOAD_SHORT_ROWS = oneOf("load_short_rows", "auto", List.of("auto", "fill"),
            "FORMAT Lenient: with fill, cells that are missing at the end of a row are empty.");
    public static final SettingKey<String> LOAD_DECIMAL = oneOf("load_decimal", "auto",
            List.of("auto", "point", "comma"),
            "FORMAT Lenient: the decimal mark, point or comma. With comma, 1.234 is 1234.");
    public static final SettingKey<String> LOAD_DATE_ORDER = oneOf("load_date_order", "auto",
            List.of("auto", "dmy", "mdy", "ymd"), "FORMAT Lenient: the order of day, month and year: dmy, mdy or ymd.");
    public static final SettingKey<String> LOAD_SERIAL_DATES = oneOf("load_serial_dates", "auto",
            List.of("auto", "yes", "no"), "FORMAT Lenient: whether numbers such as 45355 are dates of a spreadsheet.");
    public static final SettingKey<String> LOAD_NULL = text("load_null", "",
            "FORMAT Lenient: more words for no value, in any column, with commas between them.");
    public static final SettingKey<String> LOAD_TEXT = text("load_text", "",
            "FORMAT Lenient: columns that a new table keeps as text, with commas between them.");
    public static final SettingKey<Long> MAX_INSERT_BLOCK_SIZE = positive("max_insert_block_size", 1_048_449,
            "Rows of a block while inserting.");
    public static final SettingKey<Long> MAX_PARTITIONS_PER_INSERT_BLOCK = unsigned("max_partitions_per_insert_block",
            100, "Table partitions that one inserted block may touch; 0 is no limit.");
    public static final SettingKey<Long> MIN_FREE_DISK_BYTES_TO_PERFORM_INSERT = unsigned(
            "min_free_disk_bytes_to_perform_insert", 0, "Refuse inserts when fewer bytes are free.");
    public static final SettingKey<Double> MIN_FREE_DISK_RATIO_TO_PERFORM_INSERT = real(
            "min_free_disk_ratio_to_perform_insert", "0", "Refuse inserts when a smaller share of the disk is free.");
    public static final SettingKey<Long> MIN_INSERT_BLOCK_SIZE_BYTES = unsigned("min_insert_block_size_bytes",
            268_402_944, "INSERT gathers rows until a block has this many bytes.");
    public static final SettingKey<Long> MIN_INSERT_BLOCK_SIZE_ROWS = unsigned("min_insert_block_size_rows", 1_048_449,
            "INSERT gathers rows until a block has this many rows.");
    public static final SettingKey<Boolean> OPTIMIZE_ON_INSERT = bool("optimize_on_insert", true,
            "Applies the rule of ReplacingMergeTree and similar engines to each inserted block.");
    public static final SettingKey<Long> PARTS_TO_DELAY_INSERT = unsigned("parts_to_delay_insert", 0,
            "Replaces the table's setting of this name, unless it is 0.");
    public static final SettingKey<Long> PARTS_TO_THROW_INSERT = unsigned("parts_to_throw_insert", 0,
            "Replaces the table's setting of this name, unless it is 0.");

    // Asynchronous inserts

    public static final SettingKey<Boolean> ASYNC_INSERT = bool("async_insert", false,
            "Gathers small inserts into shared parts.");
    public static final SettingKey<Double> ASYNC_INSERT_BUSY_TIMEOUT_DECREASE_RATE = real(
            "async_insert_busy_timeout_decrease_rate", "0.2", "How fast the adaptive timeout shrinks.");
    public static final SettingKey<Double> ASYNC_INSERT_BUSY_TIMEOUT_INCREASE_RATE = real(
            "async_insert_busy_timeout_increase_rate", "0.2", "How fast the adaptive timeout grows.");
    public static final SettingKey<Duration> ASYNC_INSERT_BUSY_TIMEOUT_MAX_MS = millis(
            "async_insert_busy_timeout_max_ms", 200, "The longest time that a batch gathers inserts.");
    public static final SettingKey<Duration> ASYNC_INSERT_BUSY_TIMEOUT_MIN_MS = millis(
            "async_insert_busy_timeout_min_ms", 50,
            "The shortest adaptive timeout. Unless it is set, a batch ends sooner when all its clients"
                    + " wait.");
    public static final SettingKey<Duration> ASYNC_INSERT_BUSY_TIMEOUT_MS = millis("async_insert_busy_timeout_ms", 200,
            "Another name of async_insert_busy_timeout_max_ms.");
    public static final SettingKey<Boolean> ASYNC_INSERT_DEDUPLICATE = bool("async_insert_deduplicate", false,
            "If set, replaces insert_deduplicate for asynchronous inserts under deduplicate_insert ="
                    + " 'backward_compatible_choice'.");
    public static final SettingKey<Long> ASYNC_INSERT_MAX_DATA_SIZE = unsigned("async_insert_max_data_size", 10_485_760,
            "A batch is flushed when its parsed rows have this many bytes.");
    public static final SettingKey<Long> ASYNC_INSERT_MAX_QUERY_NUMBER = unsigned("async_insert_max_query_number", 450,
            "A batch is flushed when it has this many inserts.");
    public static final SettingKey<Boolean> ASYNC_INSERT_USE_ADAPTIVE_BUSY_TIMEOUT = bool(
            "async_insert_use_adaptive_busy_timeout", true, "Adapts the timeout of batches to the load.");
    public static final SettingKey<Boolean> WAIT_FOR_ASYNC_INSERT = bool("wait_for_async_insert", true,
            "With 0, an asynchronous insert is answered before it is stored.");
    public static final SettingKey<Duration> WAIT_FOR_ASYNC_INSERT_TIMEOUT = seconds("wait_for_async_insert_timeout",
            120, "How long a statement waits for the flush of a batch; 0 is no limit.");

    // Kafka tables and materialized views

    public static final SettingKey<Boolean> APPLY_SETTINGS_IN_VIEWS = bool("apply_settings_in_views", false,
            "Added to stored queries: materialized views apply the join and limit settings beside it.");
    public static final SettingKey<String> DEFAULT_MATERIALIZED_VIEW_SQL_SECURITY = word(
            "default_materialized_view_sql_security", "DEFINER", "SQLSecurityType",
            "The SQL SECURITY of a new materialized view that has no such clause: DEFINER or NONE.");
    public static final SettingKey<String> DEFAULT_NORMAL_VIEW_SQL_SECURITY = word("default_normal_view_sql_security",
            "INVOKER", "SQLSecurityType", "The SQL SECURITY of a new plain view that has no such clause.");
    public static final SettingKey<String> DEFAULT_VIEW_DEFINER = text("default_view_definer", "CURRENT_USER",
            "The definer of a new view or dictionary that names none.");
    public static final SettingKey<Boolean> KAFKA_DISABLE_NUM_CONSUMERS_LIMIT = bool(
            "kafka_disable_num_consumers_limit", false,
            "Lifts the limit on kafka_num_consumers. Nodes read it from the default profile at their start.");
    public static final SettingKey<Boolean> ALLOW_MATERIALIZED_VIEW_WITH_BAD_SELECT = bool(
            "allow_materialized_view_with_bad_select", false,
            "A materialized view may have columns that its target lacks. Their values are not stored.");
    public static final SettingKey<Boolean> MATERIALIZED_VIEWS_IGNORE_ERRORS = bool("materialized_views_ignore_errors",
            false,
            "A view that fails on a value goes without that block of an INSERT. In the default profile, it"
                    + " also makes views skip such Kafka messages.");
    public static final SettingKey<Boolean> STOP_REFRESHABLE_MATERIALIZED_VIEWS_ON_STARTUP = bool(
            "stop_refreshable_materialized_views_on_startup", false,
            "In the default profile: refreshable views are stopped when the node starts.");
    public static final SettingKey<Duration> STREAM_FLUSH_INTERVAL_MS = millis("stream_flush_interval_ms", 7500,
            "Time limit of a Kafka block; a Kafka table reads it from the default profile. If it is set there, no table flushes earlier.");
    public static final SettingKey<Boolean> STREAM_LIKE_ENGINE_ALLOW_DIRECT_SELECT = bool(
            "stream_like_engine_allow_direct_select", false, "Allow SELECT straight from a Kafka table.");
    public static final SettingKey<Duration> STREAM_POLL_TIMEOUT_MS = millis("stream_poll_timeout_ms", 500,
            "Timeout of one poll; a Kafka table reads it from the default profile.");
    public static final SettingKey<Boolean> WAIT_FOR_JOB = bool("wait_for_job", true,
            "A statement that starts a job, such as POPULATE, answers only when the job has ended.");
    public static final SettingKey<Long> MAX_JOB_ROWS_PER_SECOND = unsigned("max_job_rows_per_second", 0,
            "How fast a job reads the rows that each shard had at its start; 0 is no limit.");
    public static final SettingKey<Boolean> ALLOW_POPULATE_INTO_NON_EMPTY_TABLE = bool(
            "allow_populate_into_non_empty_table", false,
            "POPULATE with TO may add to a table that has rows. None of them may be rows that the view would give.");
    public static final SettingKey<Boolean> COMPARE_BEFORE_SWAP = bool("compare_before_swap", true,
            "REBUILD and REPROCESS fail if their result lacks rows or values that the table has.");
    public static final SettingKey<Long> KEEP_FORMER_TABLE_SECONDS = unsigned("keep_former_table_seconds", 3600,
            "How long the former table is still fed after REBUILD, so that ROLLBACK can bring it back.");
    public static final SettingKey<Long> MIN_ROWS_FOR_FINAL_MASKS = unsigned("min_rows_for_final_masks", 65_536,
            "FINAL on a ReplacingMergeTree uses masks if it reads at least this many rows. Below that, it merges them.");
    public static final SettingKey<Boolean> WAIT_FOR_KAFKA = bool("wait_for_kafka", false,
            "The query sees every message that the topics of its tables held when it began.");
    public static final SettingKey<Duration> WAIT_FOR_KAFKA_TIMEOUT_MS = millis("wait_for_kafka_timeout_ms", 30_000,
            "How long a query waits for those messages before it fails.");

    // Changing tables

    public static final SettingKey<Boolean> ALLOW_DROP_DETACHED = bool("allow_drop_detached", false,
            "Allows ALTER TABLE … DROP DETACHED.");
    public static final SettingKey<Boolean> ALLOW_EXPERIMENTAL_LIGHTWEIGHT_DELETE = bool(
            "allow_experimental_lightweight_delete", true, "The old name of enable_lightweight_delete.");
    public static final SettingKey<Boolean> ALLOW_NAMED_COLLECTION_OVERRIDE_BY_DEFAULT = bool(
            "allow_named_collection_override_by_default", true,
            "With 0, the arguments of a new table may set only the keys that its collection marks"
                    + " OVERRIDABLE.");
    public static final SettingKey<Boolean> ALLOW_REPLACE_PARTITION_FROM_EMPTY_SOURCE = bool(
            "allow_replace_partition_from_empty_source", false, "Allows REPLACE PARTITION to empty a partition.");
    public static final SettingKey<Boolean> ALTER_PARTITION_VERBOSE_RESULT = bool("alter_partition_verbose_result",
            false,
            "With 1, statements on partitions are refused, because they cannot list the parts that they"
                    + " change.");
    public static final SettingKey<Long> ALTER_SYNC = unsigned("alter_sync", 1,
            "With 2, drops and TRUNCATE wait for all live replicas. With 0, MODIFY TTL does not wait for"
                    + " rows to go. New definitions always wait for every live node.");
    public static final SettingKey<Boolean> DATABASE_ATOMIC_WAIT_FOR_DROP_AND_DETACH_SYNCHRONOUSLY = bool(
            "database_atomic_wait_for_drop_and_detach_synchronously", false,
            "Every DROP deletes the data at once, as with SYNC.");
    public static final SettingKey<String> DISTRIBUTED_DDL_OUTPUT_MODE = oneOf("distributed_ddl_output_mode", "throw",
            List.of("throw", "none", "null_status_on_timeout", "never_throw", "throw_only_active", "none_only_active",
                    "null_status_on_timeout_only_active"),
            "What a statement answers that ON CLUSTER sends to several shards or nodes. DDL answers no rows.");
    public static final SettingKey<Long> DISTRIBUTED_DDL_TASK_TIMEOUT = signed("distributed_ddl_task_timeout", 180,
            "Seconds that DDL waits for the other nodes.");
    public static final SettingKey<Boolean> ENABLE_LIGHTWEIGHT_DELETE = bool("enable_lightweight_delete", true,
            "With 0, DELETE FROM is refused.");
    public static final SettingKey<Boolean> FLATTEN_NESTED = bool("flatten_nested", true,
            "Create an array for each column of a Nested, in a table and in the structure of a table function.");
    public static final SettingKey<Long> LIGHTWEIGHT_DELETES_SYNC = unsigned("lightweight_deletes_sync", 2,
            "As mutations_sync, for DELETE FROM.");
    public static final SettingKey<Boolean> MATERIALIZE_TTL_AFTER_MODIFY = bool("materialize_ttl_after_modify", true,
            "MODIFY TTL applies the new rules before it answers; with 0 that is left to the background.");
    public static final SettingKey<Long> MAX_PARTITION_SIZE_TO_DROP = unsigned("max_partition_size_to_drop", 0,
            "A partition of more bytes cannot be dropped, detached or replaced. 0 is no limit.");
    public static final SettingKey<Long> MAX_TABLE_SIZE_TO_DROP = unsigned("max_table_size_to_drop", 0,
            "A table of more bytes cannot be dropped or truncated. 0 is no limit.");
    public static final SettingKey<Boolean> ICEBERG_DISCARD_UNSENT_ROWS = bool("iceberg_discard_unsent_rows", false,
            "1: DROP does not wait until an Iceberg table has sent its rows. Those that are not in the lake are lost.");
    public static final SettingKey<Boolean> ALLOW_DUPLICATES = bool("allow_duplicates", false,
            "1: SYSTEM FLUSH OUTBOX also sends rows that may have arrived already. RESTORE has its own setting of this name.");
    public static final SettingKey<Boolean> ICEBERG_ALLOW_REPEATED_ROWS = bool("iceberg_allow_repeated_rows", false,
            "1: a Kafka table may be connected to an Iceberg table that has rows of its topic from another consumer group.");
    public static final SettingKey<Long> MUTATIONS_SYNC = unsigned("mutations_sync", 0,
            "Which replicas a mutation waits for: 0 none, 1 this one, 2 all, 3 the live ones. MATERIALIZE"
                    + " TTL always waits for this one.");
    public static final SettingKey<Boolean> OPTIMIZE_SKIP_MERGED_PARTITIONS = bool("optimize_skip_merged_partitions",
            false, "OPTIMIZE FINAL skips a partition that is one merged part already.");
    public static final SettingKey<Boolean> OPTIMIZE_THROW_IF_NOOP = bool("optimize_throw_if_noop", false,
            "OPTIMIZE fails when there is nothing to do.");
    public static final SettingKey<Long> REPLICATION_ALTER_PARTITIONS_SYNC = unsigned(
            "replication_alter_partitions_sync", 1, "Another name for alter_sync.");

    // The query log, and running statements

    public static final SettingKey<String> LOG_COMMENT = text("log_comment", "",
            "A text that system.query_log keeps with the statement.");
    public static final SettingKey<Boolean> LOG_PROFILE_EVENTS = bool("log_profile_events", true,
            "Keeps the counters of the statement in system.query_log.");
    public static final SettingKey<Boolean> LOG_QUERIES = bool("log_queries", true,
            "Adds the statement to system.query_log.");
    public static final SettingKey<Long> LOG_QUERIES_CUT_TO_LENGTH = unsigned("log_queries_cut_to_length", 100_000,
            "Characters of the statement that system.query_log keeps.");
    public static final SettingKey<Duration> LOG_QUERIES_MIN_QUERY_DURATION_MS = millis(
            "log_queries_min_query_duration_ms", 0, "A statement that ends sooner is left out of system.query_log.");
    public static final SettingKey<String> SEND_LOGS_LEVEL = word("send_logs_level", "fatal", "LogsLevel",
            "With warning or a more detailed level, a client of the native protocol gets the statement's notices.");
    public static final SettingKey<String> LOG_QUERIES_MIN_TYPE = word("log_queries_min_type",
            "QUERY_START", "LogQueriesType",
            "The earliest kind of event that system.query_log keeps, such as QUERY_FINISH.");
    public static final SettingKey<Double> LOG_QUERIES_PROBABILITY = real("log_queries_probability", "1",
            "The share of statements that system.query_log keeps.");
    public static final SettingKey<Boolean> LOG_QUERY_SETTINGS = bool("log_query_settings", true,
            "Keeps the settings of the statement in system.query_log.");
    public static final SettingKey<Boolean> REPLACE_RUNNING_QUERY = bool("replace_running_query", false,
            "Lets a statement cancel the same user's running statement with its query_id.");
    public static final SettingKey<Duration> REPLACE_RUNNING_QUERY_MAX_WAIT_MS = millis(
            "replace_running_query_max_wait_ms", 5000,
            "How long a statement waits for the end of the one that it replaces.");

    // HTTP and the native protocol

    public static final SettingKey<Boolean> ENABLE_HTTP_COMPRESSION = bool("enable_http_compression", true,
            "Compress HTTP answers when the client's Accept-Encoding asks for it.");
    public static final SettingKey<Duration> HTTP_CONNECTION_TIMEOUT = seconds("http_connection_timeout", 1,
            "Seconds to connect to the HTTP source of a dictionary.");
    public static final SettingKey<Long> HTTP_HEADERS_PROGRESS_INTERVAL_MS = unsigned(
            "http_headers_progress_interval_ms", 100, "Milliseconds between two progress headers.");
    public static final SettingKey<Duration> HTTP_HEADERS_READ_TIMEOUT = seconds("http_headers_read_timeout", 30,
            "Seconds for the headers of an HTTP request; read from profiles.default at startup.");
    public static final SettingKey<Long> HTTP_MAX_REQUEST_HEADER_SIZE = unsigned("http_max_request_header_size",
            131_072, "Bytes of an HTTP request's header fields; read from profiles.default at startup.");
    public static final SettingKey<Long> HTTP_MAX_URI_SIZE = unsigned("http_max_uri_size", 1_048_576,
            "Bytes of an HTTP request's first line; read from profiles.default at startup.");
    public static final SettingKey<Duration> HTTP_RECEIVE_TIMEOUT = seconds("http_receive_timeout", 30,
            "Seconds between two bytes of an HTTP request's body; read from profiles.default at startup."
                    + " Also between two bytes from the HTTP source of a dictionary.");
    public static final SettingKey<Long> HTTP_RESPONSE_BUFFER_SIZE = unsigned("http_response_buffer_size", 0,
            "Bytes of a response to buffer, so that an error can still replace it.");
    public static final SettingKey<Duration> HTTP_SEND_TIMEOUT = seconds("http_send_timeout", 300,
            "Seconds that an HTTP client may stop reading the response; read from profiles.default at"
                    + " startup.");
    public static final SettingKey<Long> HTTP_ZLIB_COMPRESSION_LEVEL = signed("http_zlib_compression_level", 3,
            "Level of gzip in HTTP answers.");
    public static final SettingKey<Long> MAX_HTTP_GET_REDIRECTS = unsigned("max_http_get_redirects", 0,
            "Redirects that the HTTP source of a dictionary may follow.");
    public static final SettingKey<Long> IDLE_CONNECTION_TIMEOUT = unsigned("idle_connection_timeout", 3600,
            "Seconds after which an unused native connection is closed. Read from the profile or the"
                    + " session.");
    public static final SettingKey<String> NETWORK_COMPRESSION_METHOD = text("network_compression_method", "LZ4",
            "How the native protocol compresses results: LZ4, ZSTD or NONE.");
    public static final SettingKey<Long> NETWORK_ZSTD_COMPRESSION_LEVEL = signed("network_zstd_compression_level", 1,
            "The level of ZSTD in the native protocol.");
    public static final SettingKey<Duration> RECEIVE_TIMEOUT = seconds("receive_timeout", 300,
            "How long the native protocol waits for more of a request.");
    public static final SettingKey<Boolean> SEND_PROGRESS_IN_HTTP_HEADERS = bool("send_progress_in_http_headers", false,
            "Sends X-ClickHouse-Progress headers until the answer begins.");
    public static final SettingKey<Duration> SEND_TIMEOUT = seconds("send_timeout", 300,
            "How long the native protocol waits for a client to read.");
    public static final SettingKey<Boolean> WAIT_END_OF_QUERY = bool("wait_end_of_query", false,
            "Send an HTTP answer only when the query is done.");

    private QuerySettings() {}

    static List<KnownSetting> all() {
        return List.copyOf(DECLARED);
    }

    private static SettingKey<Boolean> bool(String name, boolean usual, String description) {
        return declare(name, SettingType.BOOL, usual ? "1" : "0", description, "1"::equals);
    }

    /** From 0. What a long cannot hold is read as the largest long. */
    private static SettingKey<Long> unsigned(String name, long usual, String description) {
        return whole(name, SettingType.UINT64, usual, description);
    }

    /** From 1. */
    private static SettingKey<Long> positive(String name, long usual, String description) {
        return whole(name, SettingType.NON_ZERO, usual, description);
    }

    private static SettingKey<Long> signed(String name, long usual, String description) {
        return whole(name, SettingType.INT64, usual, description);
    }

    private static SettingKey<Long> whole(String name, SettingType type, long usual, String description) {
        return declare(name, type, Long.toString(usual), description, SettingType.Whole::toLong);
    }

    /** Whole milliseconds. More than an int holds, which is 24 days, is read as that much. */
    private static SettingKey<Duration> millis(String name, long usualMs, String description) {
        return declare(name, SettingType.MILLISECONDS, Long.toString(usualMs), description,
                text -> Duration.ofMillis(Math.min(SettingType.Whole.toLong(text), Integer.MAX_VALUE)));
    }

    /** Seconds, which may have a fraction or be negative. */
    private static SettingKey<Duration> seconds(String name, long usualSeconds, String description) {
        return declare(name, new SettingType.Real("Seconds"), Long.toString(usualSeconds), description,
                text -> Duration.ofNanos(Math.round(Double.parseDouble(text) * 1e9)));
    }

    private static SettingKey<Double> real(String name, String usual, String description) {
        return declare(name, new SettingType.Real("Float"), usual, description, Double::valueOf);
    }

    /** A number from 0, or the word auto, which is read as empty. */
    private static SettingKey<OptionalLong> auto(String name, String usual, String description) {
        return declare(name, new SettingType.Auto(), usual, description,
                text -> text.equals("auto") ? OptionalLong.empty() : OptionalLong.of(SettingType.Whole.toLong(text)));
    }

    private static SettingKey<String> text(String name, String usual, String description) {
        return word(name, usual, "String", description);
    }

    /** Any text is taken; {@code typeName} is only what ClickHouse calls the type. */
    private static SettingKey<String> word(String name, String usual, String typeName, String description) {
        return declare(name, new SettingType.Text(typeName), usual, description, Function.identity());
    }

    /** Any other word means throw: profiles and stored queries may have one from when it was not read. */
    private static SettingKey<String> throwOrBreak(String name, String description) {
        return declare(name, new SettingType.Text("OverflowMode"), "throw", description,
                text -> text.equalsIgnoreCase("break") ? "break" : "throw");
    }

    private static SettingKey<String> oneOf(String name, String usual, List<String> words, String description) {
        return declare(name, new SettingType.OneOf(words), usual, description, Function.identity());
    }

    private static <T> SettingKey<T> declare(String name, SettingType type, String usual, String description,
            Function<String, T> reader) {
        return declare(new KnownSetting(name, type, usual, Effect.HONOURED, description), reader);
    }

    private static <T> SettingKey<T> declare(KnownSetting setting, Function<String, T> reader) {
        DECLARED.add(setting);
        return new SettingKey<>(setting, reader);
    }
}
