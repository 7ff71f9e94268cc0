package io.millrace.database.table.dictionary;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What may stand in LAYOUT(…), without the prefix COMPLEX_KEY_. */
enum DictionaryLayout {
    FLAT("Flat"),
    HASHED("Hashed"),
    SPARSE_HASHED("SparseHashed"),
    HASHED_ARRAY("HashedArray"),
    RANGE_HASHED("RangeHashed"),
    IP_TRIE("Trie"),
    CACHE("Cache"),
    DIRECT("Direct");

    static final String RANGE_STRATEGY = "RANGE_LOOKUP_STRATEGY";
    static final String NULL_IS_OPEN = "CONVERT_NULL_RANGE_BOUND_TO_OPEN";
    static final String KEY_IS_ATTRIBUTE = "ACCESS_TO_KEY_FROM_ATTRIBUTES";
    static final String CELLS = "SIZE_IN_CELLS";

    /** They size ClickHouse's tables and change no result. */
    private static final Set<String> TABLE_HINTS = Set.of("INITIAL_ARRAY_SIZE", "MAX_ARRAY_SIZE", "PREALLOCATE",
            "SHARDS", "SHARD_LOAD_QUEUE_BACKLOG", "MAX_LOAD_FACTOR");
    /** They are about ClickHouse's threads that fill a cache. Here the query that misses a key reads it. */
    private static final Set<String> QUEUE_HINTS = Set.of("ALLOW_READ_EXPIRED_KEYS", "MAX_UPDATE_QUEUE_SIZE",
            "UPDATE_QUEUE_PUSH_TIMEOUT_MILLISECONDS", "QUERY_WAIT_TIMEOUT_MILLISECONDS", "MAX_THREADS_FOR_UPDATES");

    private final String typeName;

    DictionaryLayout(String typeName) {
        this.typeName = typeName;
    }

    static Optional<DictionaryLayout> find(String name) {
        return Stream.of(values())
                .filter(layout -> name.equals(layout.name())
                        || (layout != IP_TRIE && name.equals("COMPLEX_KEY_" + layout)))
                .findFirst();
    }

    /** As {@code system.dictionaries} names it. */
    String typeName() {
        return typeName;
    }

    boolean takes(String option) {
        return switch (this) {
            case FLAT, HASHED, SPARSE_HASHED, HASHED_ARRAY -> TABLE_HINTS.contains(option);
            case RANGE_HASHED -> option.equals(RANGE_STRATEGY) || option.equals(NULL_IS_OPEN);
            case IP_TRIE -> option.equals(KEY_IS_ATTRIBUTE);
            case CACHE -> option.equals(CELLS) || QUEUE_HINTS.contains(option);
            case DIRECT -> false;
        };
    }

    /** Whether it asks its source for single keys, and never holds all rows. */
    boolean fetchesKeys() {
        return this == CACHE || this == DIRECT;
    }
}
