package io.millrace.rebalance.feature;

import io.millrace.database.feature.Feature;
import io.millrace.database.feature.FeatureContext;
import io.millrace.database.feature.FeatureRegistry;
import io.millrace.rebalance.move.LiveMoves;
import io.millrace.rebalance.run.RebalanceWork;
import io.millrace.rebalance.run.Rebalancer;
import io.millrace.sql.syntax.SystemAction;
import java.util.List;
import java.util.Set;

/** Moves rows between shards when shards are added or removed. */
public final class RebalanceFeature implements Feature {
    @Override
    public void register(FeatureContext node, FeatureRegistry registry) {
        LiveMoves moves = new LiveMoves(node.tables(), node.services());
        moves.serve();
        new RebalanceWork(node.tables(), node.services(), node.catalog(), node.resources(), moves).serve();
        Rebalancer rebalancer = new Rebalancer(node.services(), node.catalog(), node.meters());
        registry.provide(Rebalancer.class, rebalancer);
        registry.addSystemTables(List.of(RebalanceTable.of(rebalancer)));
        registry.whenOpen(open -> {
            RebalanceStatements statements = new RebalanceStatements(rebalancer);
            open.statements().add(Set.of(SystemAction.START_SHARD_REBALANCE), statements::start);
            open.statements().add(Set.of(SystemAction.STOP_SHARD_REBALANCE), (_, call) -> statements.stop(call));
            registry.keep(rebalancer).follow();
        });
    }
}
