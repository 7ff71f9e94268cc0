package io.millrace.rebalance.feature;

import io.millrace.database.feature.Feature;
import io.millrace.database.feature.FeatureContext;
import io.millrace.database.feature.FeatureRegistry;
import io.millrace.rebalance.job.Rebalancer;
import io.millrace.rebalance.move.LiveMoves;

/** Moves rows between shards when shards are added or removed. */
public final class RebalanceFeature implements Feature {
    @Override
    public void register(FeatureContext node, FeatureRegistry registry) {
        new LiveMoves(node.tables()).serve();
        Rebalancer rebalancer = new Rebalancer(node.tables(), node.catalog(), node.resources(), node.meters());
        registry.provide(Rebalancer.class, rebalancer);
        registry.whenOpen(_ -> registry.keep(rebalancer).follow());
    }
}
