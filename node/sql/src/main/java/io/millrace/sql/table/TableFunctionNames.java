package io.millrace.sql.table;

import java.util.List;

/** The functions that may stand in FROM, for {@code system.table_functions}. */
public final class TableFunctionNames {
    public static final List<String> ALL = List.of("cluster", "clusterAllReplicas", "dictionary", "file", "format",
            "generateRandom", "generateSeries", "generate_series",
            "input", "kafkaMessages", "kafkaSample", "kafkaTopics", "merge", "mergeTreeTextIndex", "null", "numbers",
            "numbers_mt", "one",
            "proposePipeline", "remote", "remoteSecure", "s3", "values", "view",
            "zeros", "zeros_mt");

    private TableFunctionNames() {}
}
