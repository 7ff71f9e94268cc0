package io.millrace.clustertests.simulation;

import java.util.EnumSet;
import java.util.Set;

/** What the users of a world of statements send. A batch in which one of them never succeeded has proved less than it says. */
enum StatementKind {
    // Clients send these all the time. REFUSED_TOKEN counts a strict INSERT that fails after other rows have used its token.
    INSERT, INSERT_WITH_TOKEN, REPEATED_INSERT, QUORUM_INSERT, STRICT_INSERT, REFUSED_TOKEN,
    READ_OWN_SHARD, READ_ALL_SHARDS, READ_SEVERAL_TARGETS, STRICT_READ,
    // These are later steps of what an operator has drawn.
    CREATE_TABLE, ATTACH_VIEW, ATTACH_TABLE, DROP_COLUMN, ROLLBACK, COMMIT, CANCEL_JOB, ON_CLUSTER,
    STOP_REBALANCE,
    // Operators draw from here on.
    CREATE_VIEW, DROP_VIEW, DETACH_VIEW, UNDROP_VIEW, RENAME_VIEW, MODIFY_QUERY,
    DROP_TABLE, REUSE_UUID, DETACH_TABLE, UNDROP_TABLE, RENAME_TABLE, EXCHANGE_TABLES, ADD_COLUMN,
    POPULATE, REBUILD, REBUILD_WITH_WIDER_TYPE, REPROCESS,
    ALTER_DELETE, DELETE_FROM, ALTER_UPDATE, MODIFY_TTL, TRUNCATE, OPTIMIZE,
    DROP_PARTITION, MOVE_PARTITION, REPLACE_PARTITION,
    SEEK, CREATE_PIPELINE, REPLAY_DEAD_LETTERS, CREATE_OUTPUT, FLUSH_OUTBOX, DROP_OUTPUT,
    ADD_REPLICA, ADD_SHARD, DROP_REPLICA, DROP_SHARD_THAT_RETURNS, GIVE_UP_SHARD, REBALANCE, REBALANCE_REMOVE_SHARD;

    static Set<StatementKind> drawn() {
        return EnumSet.range(CREATE_VIEW, REBALANCE_REMOVE_SHARD);
    }
}
