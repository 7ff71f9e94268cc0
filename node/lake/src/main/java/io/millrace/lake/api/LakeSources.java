package io.millrace.lake.api;

import java.util.Map;

/**
 * What a table says about the origin of its rows.
 *
 * @param groups the consumer group that was last connected to it, by topic or pattern of topics
 */
public record LakeSources(boolean hasRows, Map<String, String> groups) {
    public LakeSources {
        groups = Map.copyOf(groups);
    }
}
