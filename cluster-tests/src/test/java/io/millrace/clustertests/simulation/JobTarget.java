package io.millrace.clustertests.simulation;

import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * A table in a world with jobs, and the view that feeds it. Each key of a stream has the steps 0, 1, 2 and so on, and a view gives step
 * {@code s} the total {@code worth * (s + 1)}. Pure.
 *
 * @param source    the table that its view reads; empty for the table that clients insert into
 * @param isByKey   the view writes through the Distributed table, and not into the shard of its source
 * @param isOrdered the steps of a key arrive in one shard, and in order
 * @param isInserted its keys are those of the inserts, and not those of the topic
 */
record JobTarget(String name, Kind kind, String source, boolean isByKey, boolean isOrdered, boolean isInserted) {
    static final String QUEUE = "stream";
    static final JobTarget INSERTED = new JobTarget("inserted", Kind.PLAIN, "", true, true, true);

    enum Kind {
        PLAIN("MergeTree"), SUMMING("SummingMergeTree(total)"), AGGREGATING("AggregatingMergeTree"),
        VERSIONED("ReplacingMergeTree(step)"), REPLACING("ReplacingMergeTree"), COLLAPSING("CollapsingMergeTree(sign)");

        private final String engine;

        Kind(String engine) {
            this.engine = engine;
        }

        /** It keeps only the last step of a key. */
        boolean isKeyed() {
            return compareTo(VERSIONED) >= 0;
        }
    }

    /** @param plain the tables that it may read besides the topic */
    static JobTarget of(String name, Kind kind, List<JobTarget> plain, Dice dice) {
        List<JobTarget> sources = plain.stream().filter(each -> each.isOrdered() || !kind.isKeyed()).toList();
        int choice = dice.between(0, sources.size());
        if (choice == sources.size()) {
            boolean isByKey = kind.isKeyed() || !dice.oneIn(3);
            return new JobTarget(name, kind, QUEUE, isByKey, isByKey, false);
        }
        JobTarget source = sources.get(choice);
        return new JobTarget(name, kind, source.name(), dice.oneIn(2), source.isOrdered(), source.isInserted());
    }

    String view() {
        return name + "_mv";
    }

    String whole() {
        return name + "_all";
    }

    /** @param ids give the tables their UUIDs */
    List<String> tables(Supplier<UUID> ids) {
        String create = "CREATE TABLE IF NOT EXISTS %s UUID '%s' ";
        return List.of(create.formatted(name, ids.get()) + "(key UInt32, "
                + (kind == Kind.AGGREGATING ? "total AggregateFunction(sum, UInt64)"
                        : "step UInt32, sign Int8, total UInt64")
                + ") ENGINE = Replicated" + kind.engine + keys(0)
                + " SETTINGS min_age_to_force_merge_seconds = 1",
                create.formatted(whole(), ids.get()) + "AS " + name + " ENGINE = Distributed(default, default, " + name
                        + ", key)");
    }

    /** They tell the same rows apart in each turn. */
    private String keys(int turn) {
        return " PARTITION BY key % " + (1 + turn % 3) + " ORDER BY (key, " + (kind == Kind.PLAIN ? "step" : "key")
                + " + " + turn + ")";
    }

    String populate(int worth) {
        return "CREATE MATERIALIZED VIEW " + view() + " TO " + (isByKey ? whole() : name) + " POPULATE AS "
                + query(worth);
    }

    String rebuild(int turn) {
        return "REBUILD TABLE " + name + keys(turn);
    }

    String query(int worth) {
        return switch (kind) {
            case AGGREGATING ->
                "SELECT key, sumState(toUInt64(" + worth + " * (step + 1))) AS total FROM " + source + " GROUP BY key";
            // Each step cancels the one before.
            case COLLAPSING -> "SELECT key, step, s AS sign, toUInt64(" + worth
                    + " * (step + 1 + least(s, 0))) AS total FROM " + source
                    + " ARRAY JOIN [-1, 1]::Array(Int8) AS s WHERE step > 0 OR s > 0";
            case PLAIN, SUMMING, VERSIONED, REPLACING ->
                "SELECT key, step, toUInt64(" + worth + " * (step + 1)) AS total FROM " + source;
        };
    }

    /** The query that answers each key with its total. */
    String totals(String table) {
        return "SELECT key, " + (kind == Kind.AGGREGATING ? "sumMerge" : "sum") + "(total) FROM " + table
                + (kind == Kind.PLAIN ? "" : " FINAL") + " GROUP BY key";
    }

    /** The model of {@link #totals}. */
    long total(long stepCount, int worth) {
        return worth * (kind.isKeyed() ? stepCount : stepCount * (stepCount + 1) / 2);
    }
}
