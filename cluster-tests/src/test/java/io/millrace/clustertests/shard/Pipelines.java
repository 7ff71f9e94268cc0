package io.millrace.clustertests.shard;

import io.millrace.clustertests.oracle.ChangeProducer;
import io.millrace.clustertests.process.Setup;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.util.List;

/** The tables of the cells, before and after the user has named their keys. Each has a Distributed table {@code <name>_all}. */
final class Pipelines {
    static final String QUEUE = "changes";
    private static final String KEY = "cityHash64(key)";

    /** @param isKeyed whether it keeps the last row of each key, and not all rows */
    record Target(String name, String engine, String shardingKey, boolean isKeyed) {
        boolean isPlaced() {
            return !shardingKey.equals("rand()");
        }

        String whole() {
            return name + "_all";
        }
    }

    static final List<Target> TARGETS = List.of(
            new Target("events", "MergeTree PARTITION BY partition % 2 ORDER BY (key, offset)", KEY, false),
            new Target("scattered", "MergeTree ORDER BY offset", "rand()", false),
            new Target("versioned", "ReplacingMergeTree(offset, deleted) ORDER BY key", KEY, true),
            // Without a version the order of the parts decides, which a move must keep.
            new Target("ordered", "ReplacingMergeTree ORDER BY key", "key", true));

    private Pipelines() {}

    /** As a user of one shard writes them: the views write to the shard's own tables. */
    static void create(SqlClient sql, Setup setup) throws IOException, InterruptedException {
        sql.run("CREATE TABLE " + QUEUE + " (key UInt32, deleted UInt8) ENGINE = Kafka('{broker}', '"
                + ChangeProducer.TOPIC
                + "', 'changes', 'JSONEachRow')" + setup.kafkaSettings(1_500));
        for (Target target : TARGETS) {
            sql.run("CREATE TABLE " + target.name()
                    + " (key UInt32, deleted UInt8, partition UInt8, offset UInt64) ENGINE = " + target.engine());
            sql.run("CREATE " + view(target, target.name()));
        }
    }

    static void distribute(SqlClient sql) throws IOException, InterruptedException {
        for (Target target : TARGETS) {
            sql.run("CREATE TABLE " + target.whole() + " AS " + target.name()
                    + " ENGINE = Distributed(default, default, " + target.name() + ", " + target.shardingKey() + ")");
        }
    }

    static void routeViews(SqlClient sql) throws IOException, InterruptedException {
        for (Target target : TARGETS) {
            sql.run("CREATE OR REPLACE " + view(target, target.whole()));
        }
    }

    private static String view(Target target, String destination) {
        return "MATERIALIZED VIEW " + target.name() + "_mv TO " + destination
                + " AS SELECT key, deleted, _partition AS partition, _offset AS offset FROM " + QUEUE;
    }
}
