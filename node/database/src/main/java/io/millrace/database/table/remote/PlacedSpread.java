package io.millrace.database.table.remote;

import io.millrace.database.table.remote.ClusterSpread.KeyedTable;
import io.millrace.database.table.remote.FragmentReply.PlacementMark;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableSpread;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Optional;
import java.util.Set;

/** The shards, for a fragment that is right only while each row is on the shard of its key. Each answer must confirm that. Any thread. */
record PlacedSpread(ClusterSpread shards, KeyedTable keyed) implements TableSpread {
    /** Each move of a rebalance gives the placement some new versions. */
    private static final int MAX_ATTEMPTS = 20;

    @Override
    public String source() {
        return shards.source();
    }

    @Override
    public int shardCount() {
        return shards.shardCount();
    }

    @Override
    public boolean hasOlderNode() {
        return shards.hasOlderNode();
    }

    @Override
    public Optional<TableSpread> keepingTogether(Set<String> columns) {
        return columns.containsAll(keyed.key().columns()) ? Optional.of(this) : Optional.empty();
    }

    @Override
    public Answers open(byte[] fragment, Optional<ScanRequest> scan, QueryContext context) {
        return shards.open(fragment, scan, context, this::confirming);
    }

    private ShardAnswers.Round confirming(ShardAnswers.Round round, int attempt) {
        int version = shards.enforcedPlacement(keyed)
                .filter(_ -> attempt < MAX_ATTEMPTS)
                .orElseThrow(() -> new UserException(ErrorCode.UNABLE_TO_SKIP_UNUSED_SHARDS,
                        "The rows of " + keyed.storing().name()
                                + " are no longer known to be placed by " + keyed.key().text()
                                + ". Repeat the query, or set "
                                + QuerySettings.OPTIMIZE_DISTRIBUTED_GROUP_BY_SHARDING_KEY + " = 0"))
                .version();
        return new ShardAnswers.Round(round.shards(), round.replicas(), round.holds()
                .and(answers -> answers.stream()
                        .allMatch(answer -> answer.placements()
                                .getOrDefault(keyed.storing().uuid(), PlacementMark.NONE)
                                .version() == version)));
    }
}
