package io.millrace.database.table.distributed;

import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;

/**
 * What a writer says about the shard of its rows.
 *
 * @param shardNumber {@code insert_shard_id}; 0 for none
 * @param isOneRandom {@code insert_distributed_one_random_shard}
 * @param mayStay     rows without a key stay in the writer's shard, so that ingestion goes on when a shard is added
 */
public record ShardChoice(long shardNumber, boolean isOneRandom, boolean mayStay) {
    public static final ShardChoice BY_KEY = new ShardChoice(0, false, false);
    /** Of consumers, and of other work that no client waits for. */
    public static final ShardChoice BY_KEY_OR_OWN = new ShardChoice(0, false, true);

    public static ShardChoice of(SettingValues settings) {
        return new ShardChoice(settings.get(QuerySettings.INSERT_SHARD_ID),
                settings.get(QuerySettings.INSERT_DISTRIBUTED_ONE_RANDOM_SHARD), false);
    }
}
