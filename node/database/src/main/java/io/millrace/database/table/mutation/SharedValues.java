package io.millrace.database.table.mutation;

import io.millrace.coordination.codec.Fields;
import io.millrace.sql.syntax.Query;
import io.millrace.values.type.Block;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The results of subqueries and of functions like {@code now()} that all shards use for one mutation. The node that got the statement
 * computes them; they are known by the order in which the mutation asks for them. Owned by the statement's thread.
 */
public final class SharedValues {

    private final Predicate<Query> isShared;
    private final Map<String, String> texts;
    private int asked;

    private SharedValues(Predicate<Query> isShared, Map<String, String> texts) {
        this.isShared = isShared;
        this.texts = new TreeMap<>(texts);
    }

    /** Keeps the results of the queries that pass the test. */
    public static SharedValues collecting(Predicate<Query> isShared) {
        return new SharedValues(isShared, Map.of());
    }

    /** From {@link #texts}. Whatever they lack is computed here. */
    public static SharedValues of(Map<String, String> texts) {
        return new SharedValues(_ -> false, texts);
    }

    public Map<String, String> texts() {
        return Map.copyOf(texts);
    }

    /** Whether some result is left to each shard. */
    public boolean isPartial() {
        return texts.size() < asked;
    }

    Block resultOf(Query query, Supplier<Block> compute) {
        String key = Integer.toString(asked++);
        String given = texts.get(key);
        if (given != null) {
            return FixedTables.block(Fields.ofJson(given));
        }
        boolean isKept = isShared.test(query);
        Block result = compute.get();
        if (isKept) {
            texts.put(key, FixedTables.fields(result).toJson());
        }
        return result;
    }
}
